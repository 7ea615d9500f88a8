using Labs.Grader.Submissions;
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

    /// <summary>The parts that are due, separated by commas, if only these are graded; otherwise null.</summary>
    public string? DueParts { get; init; }

    /// <summary>The release that ran the trials, if the commands may be run on another machine or much later; otherwise null.</summary>
    public string? NamedRelease { get; init; } = Release.Current;

    /// <summary>The lower labs that the suite's models replaced.</summary>
    public IReadOnlyList<string> Models { get; private init; } = [];

    // The lower labs that have a model, but ran as the student has written them.
    private IReadOnlyList<string> UnusedModels { get; init; } = [];

    // Whether the course would use a model unless the command says otherwise.
    private bool NeedsNoModel { get; init; }

    private string Launcher { get; init; } = ShellWord.Launcher;

    /// <summary>Returns a writer of commands that choose the same submission, models and references.</summary>
    public static ReplayLine Of(Lab lab, SubmissionChoice choice) =>
        new ReplayLine(lab.Name, choice.Given?.Shown, choice.WithReference).On(lab, choice.ModelsOf(lab));

    /// <summary>Returns a writer of commands for report files, which are the same on each system and for each folder.</summary>
    public static ReplayLine InFiles(Lab lab, IReadOnlyList<string> models, IReadOnlyList<string> references) =>
        new ReplayLine(lab.Name, Submission: null, references) { Launcher = "./lab" }.On(lab, models);

    /// <summary>Returns a writer of commands that use these models of a lab.</summary>
    public ReplayLine On(Lab lab, IReadOnlyList<string> models) => this with
    {
        Models = models,
        UnusedModels = [.. lab.Models.Except(models).Except(WithReference)],
        NeedsNoModel = models is [] && lab.WithModel.Except(WithReference).Any(),
    };

    /// <summary>Returns a writer of commands for the user's terminal, whose paths begin at the working directory.</summary>
    public ReplayLine InTerminal(LabCatalog catalog)
    {
        bool isElsewhere = catalog.Here != catalog.Root && File.Exists(Path.Combine(catalog.Root, "lab"));
        if (!isElsewhere) return this with { NamedRelease = null };
        string script = SourcePaths.FromHere(catalog, "lab");
        return this with
        {
            NamedRelease = null,
            // The usual launcher has the separator of the user's shell.
            Launcher = ShellWord.Quote(Launcher.Contains('\\') ? script.Replace('/', '\\') : script),
            Plans = [.. Plans.Select(plan => plan with { Path = SourcePaths.FromHere(catalog, plan.Path) })],
        };
    }

    /// <summary>Returns the advice to grade a scenario on the models that were not used; null if there are none.</summary>
    public ModelAdvice? ModelAdvice(Scenario scenario)
    {
        if (UnusedModels is []) return null;
        var onModels = this with { Models = [.. Models, .. UnusedModels], NeedsNoModel = false };
        string command = onModels.Grade(ShellWord.Quote(scenario.Name));
        return new(UnusedModels, scenario.IsMine ? $"{command} --mine" : command);
    }

    /// <summary>Writes the command that repeats a trial.</summary>
    /// <param name="scenario">The scenario's name.</param>
    /// <param name="seed">The trial's seed.</param>
    /// <param name="schedule">The file with the trial's schedule; null for all deviations.</param>
    public string For(string scenario, ulong seed, string? schedule = null) =>
        Command("replay", scenario, seed) + (schedule is null ? "" : $" --schedule {ShellWord.Quote(schedule)}");

    /// <summary>Writes the command that runs a plan.</summary>
    public string Plan(string path) => Complete($"replay {Lab} --plan {ShellWord.Quote(path)}");

    /// <summary>Writes the command that replays or shrinks the trial that was shown last.</summary>
    public string ForLast(string verb) => Complete($"{verb} {Lab}");

    /// <summary>Writes the command that grades a scenario.</summary>
    public string Grade(string scenario) => Complete(ReplayCommand.Arguments("grade", Lab, scenario, seed: null));

    /// <summary>Writes the command that grades the whole lab.</summary>
    public string Grade() => Complete($"grade {Lab}");

    /// <summary>Writes the command that runs the submission whenever a file is saved.</summary>
    public string Watch() => Complete(DueParts is null ? $"watch {Lab}" : $"watch {Lab} --part {DueParts}");

    /// <summary>Writes the command that lists all errors and warnings.</summary>
    public string Check() => Complete($"check {Lab}");

    private string Command(string verb, string scenario, ulong seed) =>
        Complete(Plans.FirstOrDefault(plan => plan.Name == scenario) is { } own
            ? $"{verb} {Lab} --plan {ShellWord.Quote(own.Path)}"
            : ReplayCommand.Arguments(verb, Lab, scenario, seed, NamedRelease));

    private string Complete(string arguments)
    {
        string command = $"{Launcher} {arguments}";
        if (Submission is not null) command += $" --submission {ShellWord.Quote(Submission)}";
        command += string.Concat((NeedsNoModel ? [Testing.Lab.NoModel] : Models).Select(lab => $" --with-model {ShellWord.Quote(lab)}"));
        return command + string.Concat(WithReference.Select(lab => $" --with-reference {ShellWord.Quote(lab)}"));
    }
}
