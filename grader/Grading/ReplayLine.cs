using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Writes commands that repeat a trial, to paste into a shell in the repository.</summary>
/// <param name="Lab">The lab's name.</param>
/// <param name="Submission">The submission's folder as given by the user; null for the default.</param>
/// <param name="WithReference">The lower labs for which the reference solution replaced the submission.</param>
internal sealed record ReplayLine(string Lab, string? Submission, IReadOnlyList<string> WithReference)
{
    /// <summary>The hidden plans and the student's own, which commands name by their files.</summary>
    public IReadOnlyList<MyPlan> Plans { get; init; } = [];

    /// <summary>Whether commands name the release of Labs, because they may be run on another machine or much later.</summary>
    public bool NamesRelease { get; init; } = true;

    /// <summary>Writes the command that repeats a trial.</summary>
    /// <param name="scenario">The scenario's name.</param>
    /// <param name="seed">The trial's seed.</param>
    /// <param name="schedule">The file with the trial's schedule; null for all deviations.</param>
    public string For(string scenario, ulong seed, string? schedule = null) =>
        Command("replay", scenario, seed) + (schedule is null ? "" : $" --schedule {ShellWord.Quote(schedule)}");

    /// <summary>Writes the command that runs a plan.</summary>
    public string Plan(string path) => Complete($"replay {Lab} --plan {ShellWord.Quote(path)}");

    /// <summary>Writes the command that shrinks a trial.</summary>
    public string Shrink(string scenario, ulong seed) => Command("shrink", scenario, seed);

    /// <summary>Writes the command that grades a scenario.</summary>
    public string Grade(string scenario) => Complete(ReplayCommand.Arguments("grade", Lab, scenario, seed: null));

    /// <summary>Writes the command that runs the submission whenever a file is saved.</summary>
    public string Watch() => Complete($"watch {Lab}");

    /// <summary>Writes the command that lists all warnings.</summary>
    public string Check() => Complete($"check {Lab}");

    private string Command(string verb, string scenario, ulong seed) =>
        Complete(Plans.FirstOrDefault(plan => plan.Name == scenario) is { } own
            ? $"{verb} {Lab} --plan {ShellWord.Quote(own.Path)}"
            : ReplayCommand.Arguments(verb, Lab, scenario, seed, NamesRelease ? Release.Current : null));

    private string Complete(string arguments)
    {
        string command = $"{ShellWord.Launcher} {arguments}";
        if (Submission is not null) command += $" --submission {ShellWord.Quote(Submission)}";
        return command + string.Concat(WithReference.Select(lab => $" --with-reference {ShellWord.Quote(lab)}"));
    }
}
