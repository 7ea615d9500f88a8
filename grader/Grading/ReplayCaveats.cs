using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Warns a user who replays a trial that it may run differently today, because another release recorded it.</summary>
/// <remarks>
/// <para>If the simulator or the scenario has changed since the recording, a failure may vanish although the bug is still there. The user
/// then gets a <i>caveat</i>: a text that names the cause, and says what to do. A trial can be recorded in three forms:</para>
/// <list type="bullet">
/// <item>a <i>replay line</i>: a command with a scenario, a seed and <c>--release</c>;</item>
/// <item>a <i>schedule</i>: a file that also lists the run's faults and delays (its <i>deviations</i>), and a hash of its events;</item>
/// <item>a <i>plan</i>: a file with the steps that a <i>search</i>, which is a scenario with random steps, once generated.</item>
/// </list>
/// <para>Releases before 1.2.0 didn't record their version. Unless the user names such a release, it can only be recognized by a scenario
/// name that has since been retired, or by the deviations of a schedule.</para>
/// </remarks>
/// <param name="recordedName">The scenario's name in the line or the schedule.</param>
/// <param name="release">The release that the plan or the command line names; null if there is none.</param>
/// <param name="schedule">The schedule; null for a line without one.</param>
internal sealed partial class ReplayCaveats(Scenario scenario, string recordedName, string? release, ScheduleFile? schedule = null)
{
    private readonly string? _statedRelease = schedule?.Release ?? release;

    /// <summary>Whether the steps come from a saved plan, so that it doesn't matter if the scenario generates other steps today.</summary>
    public bool IsPlan { get; init; }

    /// <summary>Returns the caveat that is known without a run; null if there is none.</summary>
    public string? CaveatBeforeRun()
    {
        // Reports print a scenario's name with spaces in place of underscores, so the user may have typed either form.
        var retired = scenario.RetiredNames
            .FirstOrDefault(old => string.Equals(old.Name, recordedName.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase));
        // Without a stated release, a retired name reveals the release that used it.
        if ((_statedRelease ?? retired?.Release) is not { } recorded) return null;
        if (WhySeedGivesOtherRun(recorded) is not { } cause) return null;
        string evidence = _statedRelease is null
            ? $"Only release {recorded} called this scenario {retired!.Name}"
            : $"Release {recorded} recorded this trial";
        return $"{evidence}. {cause}\nTo see the recorded run, use release {recorded}, without --release. "
            + $"To look for the bug with this release, grade the scenario {scenario.Name} again.";
    }

    /// <summary>Returns the caveat for a finished run; null if no change between releases explains a difference.</summary>
    /// <remarks>If several causes are possible, the one from <see cref="CaveatBeforeRun"/> is named.</remarks>
    /// <param name="courseRelease">The current version of the instructor's course, which is separate from that of Labs; null if it has
    /// none.</param>
    public string? CaveatAfterRun(TrialResult result, string? courseRelease)
    {
        // This caveat applies with or without a schedule, and even if the schedule's hash matches.
        if (LinkRepairCaveat(result) is { } linkRepair) return CaveatBeforeRun() ?? linkRepair;
        // Only a schedule has a hash that shows whether the run really differed from the recorded one.
        if (schedule is null) return CaveatBeforeRun();
        bool isRecordedRun = result.Run.TraceHash == schedule.TraceHash;
        if (isRecordedRun) return null;
        return CaveatBeforeRun() ?? CourseCaveat(schedule.CourseRelease, courseRelease) ?? FirstReleaseCaveat(schedule, result);
    }

    // Returns null if the seed gives the same run today as in the recorded release.
    private string? WhySeedGivesOtherRun(string recorded)
    {
        // HasSameTrials is false for a release with an incompatible simulator, and for any later release, whose changes are unknown.
        if (Release.HasSameTrials(recorded))
        {
            // The simulator is compatible, but this scenario may have changed. That doesn't matter if the steps are given: by a plan, or by
            // the schedule of a search, whose deviations include the steps.
            bool hasGivenSteps = IsPlan || (scenario.IsSearch && schedule is not null);
            // DrawnSince is the release in which the scenario's trials last changed, or null if they never have.
            bool hasScenarioChanged = Release.IsBefore(recorded, scenario.DrawnSince);
            if (hasGivenSteps || !hasScenarioChanged) return null;
            // A changed search falls through, and gets the same message as a changed simulator.
            if (!scenario.IsSearch) return $"The scenario has changed in release {scenario.DrawnSince}, so the same seed may give a different run.";
        }

        return Release.IsNewerThanCurrent(recorded)
            ? $"This is the older release {Release.Current}, in which the same seed may give a different run."
            : $"This is release {Release.Current}, in which the same seed gives a different run.";
    }

    // A stress test repairs its faulty network links ahead of time if the nodes do much work without answering a client. Older releases
    // repaired the links later. Only the finished run shows whether this trial had such a repair.
    private string? LinkRepairCaveat(TrialResult result)
    {
        bool hadLaterRepairs = _statedRelease is not null && Release.IsBefore(_statedRelease, Release.SameLinkRepairsSince);
        if (!hadLaterRepairs || result.Run.Search is not { HasRepairedLinksEarly: true }) return null;
        return $"Release {_statedRelease} recorded this trial, and repaired its bad links later. To see the recorded run, use that release.";
    }

    // Another version of the instructor's course may have had another scenario. The recorded version is untrusted text from a file.
    private static string? CourseCaveat(string? recorded, string? current)
    {
        if (recorded is null || current is null || recorded == current) return null;
        return $"Release {PlainText.Line(recorded, most: 100)} of the course recorded this run, and this is release {current}. "
            + "If the scenario has changed since, the same seed gives a different run; grade the scenario again to find a new one.";
    }

    // A schedule that names no release comes from 1.0.0 or 1.1.0, and this guesses which. A deviation's key says what it applies
    // to, such as "crash server/1 #2" or "delay request client/0>server/0 4105463dd0177f6f". A message's key ends with a hash that 1.0.0
    // calculated differently, so no such key of 1.0.0 matches a message today. Hence 1.0.0 is suspected if both of these hold:
    // - Some of the schedule's keys matched nothing in today's run (UnusedKeys).
    // - None of the keys that did match is a message's key.
    private string? FirstReleaseCaveat(ScheduleFile file, TrialResult result)
    {
        if (_statedRelease is not null || result.Run.UnusedKeys.Count == 0) return null;
        var usedKeys = file.Deviations.Select(deviation => deviation.Key).Except(result.Run.UnusedKeys);
        if (usedKeys.Any(MessageKey().IsMatch)) return null;
        return "The schedule doesn't name its release, so it is older than 1.2.0. If release 1.0.0 wrote it, that explains the difference: "
            + $"the same seed gives a different run in {Release.Current}.\nIf release 1.1.0 wrote it, the submission has changed; add --release 1.1.0.";
    }

    // Matches the key of a message: the word "request" or "reply", some text, and a hash of 16 hexadecimal digits.
    [GeneratedRegex(" (request|reply) .+ [0-9a-f]{16}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MessageKey();
}
