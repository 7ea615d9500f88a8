using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Writes the commands that reports suggest, such as <c>replay</c> or <c>grade</c>, to paste into a shell.</summary>
/// <remarks>Each command gets the options that choose the same code again: the submission, the models and the references. For example, a
/// course may replace a lower lab with its model by default. If a run has used no model, its commands must switch that default off, and
/// <see cref="ModelAdvice"/> suggests the model that was not used.</remarks>
/// <param name="Submission">The submission's folder as given by the user; null for the default.</param>
/// <param name="WithReference">The lower labs for which the reference solution replaced the submission.</param>
internal sealed record SuggestedCommands(string Lab, string? Submission, IReadOnlyList<string> WithReference)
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
    private bool MustSwitchOffModels { get; init; }

    private string Launcher { get; init; } = ShellWord.Launcher;

    /// <summary>Returns a writer of commands that choose the same submission, models and references.</summary>
    public static SuggestedCommands Of(Lab lab, SubmissionChoice choice) =>
        new SuggestedCommands(lab.Name, choice.Given?.Shown, choice.WithReference).WithModels(lab, choice.ModelsOf(lab));

    /// <summary>Returns a writer of commands for report files, which are the same on each system and for each folder.</summary>
    public static SuggestedCommands InFiles(Lab lab, IReadOnlyList<string> models, IReadOnlyList<string> references) =>
        new SuggestedCommands(lab.Name, Submission: null, references) { Launcher = "./lab" }.WithModels(lab, models);

    /// <summary>Returns a writer of commands that use these models of a lab.</summary>
    public SuggestedCommands WithModels(Lab lab, IReadOnlyList<string> models) => this with
    {
        Models = models,
        UnusedModels = [.. lab.Models.Except(models).Except(WithReference)],
        MustSwitchOffModels = models is [] && lab.WithModel.Except(WithReference).Any(),
    };

    /// <summary>Returns a writer of commands for the user's terminal, whose paths begin at the working directory.</summary>
    public SuggestedCommands InTerminal(LabCatalog catalog)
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
        var onModels = this with { Models = [.. Models, .. UnusedModels], MustSwitchOffModels = false };
        string command = onModels.Grade(ShellWord.Quote(scenario.Name));
        return new(UnusedModels, scenario.IsMine ? $"{command} --mine" : command);
    }

    /// <summary>Writes the command that repeats a trial.</summary>
    /// <param name="schedule">The file with the trial's schedule; null for all deviations.</param>
    public string For(string scenario, ulong seed, string? schedule = null) =>
        WithOptions(ReplayArguments(scenario, seed)) + (schedule is null ? "" : $" --schedule {ShellWord.Quote(schedule)}");

    /// <summary>Writes the command that runs a plan.</summary>
    public string Plan(string path) => WithOptions($"replay {Lab} --plan {ShellWord.Quote(path)}");

    /// <summary>Writes the command that replays or shrinks the trial that was shown last.</summary>
    public string ForLast(string verb) => WithOptions($"{verb} {Lab}");

    public string Grade(string scenario) => WithOptions(ReplayCommand.Arguments("grade", Lab, scenario, seed: null));

    public string Grade() => WithOptions($"grade {Lab}");

    /// <summary>Writes the command that runs the submission whenever a file is saved.</summary>
    public string Watch() => WithOptions(DueParts is null ? $"watch {Lab}" : $"watch {Lab} --part {DueParts}");

    /// <summary>Writes the command that lists all errors and warnings.</summary>
    public string Check() => WithOptions($"check {Lab}");

    // ReplayCommand is the class of Labs.Reporting, not the grader's command.
    private string ReplayArguments(string scenario, ulong seed) => Plans.FirstOrDefault(plan => plan.Name == scenario) is { } found
        ? $"replay {Lab} --plan {ShellWord.Quote(found.Path)}"
        : ReplayCommand.Arguments("replay", Lab, scenario, seed, NamedRelease);

    private string WithOptions(string arguments)
    {
        string command = $"{Launcher} {arguments}";
        if (Submission is not null) command += $" --submission {ShellWord.Quote(Submission)}";
        var models = MustSwitchOffModels ? [Testing.Lab.NoModel] : Models;
        command += string.Concat(models.Select(lab => $" --with-model {ShellWord.Quote(lab)}"));
        return command + string.Concat(WithReference.Select(lab => $" --with-reference {ShellWord.Quote(lab)}"));
    }
}
