namespace Labs.Testing.Tests;

/// <summary>Repeats trials as a report does.</summary>
internal static class Replays
{
    /// <summary>Runs a trial again as a traced run. If the two runs differ, the result fails as nondeterministic.</summary>
    public static TrialResult Traced(Scenario scenario, Subject subject, TrialResult untraced) =>
        TracedReplay.Run(scenario, subject, untraced, savesMemory: false, CancellationToken.None);
}
