using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Builds the command lines that reports suggest, such as <c>./lab replay raft --scenario ...</c>, so that pasting one into a
/// shell runs the same code as the run that the report is about.</summary>
/// <remarks>
/// <para>A lab can build on <i>lower labs</i>, as a key/value service builds on Raft. A run may replace the student's solution of a lower
/// lab with the reference solution, or with a <i>model</i>, a stand-in that is part of the test suite. A command must repeat these choices
/// and name the same submission, so every command goes through <see cref="WithOptions"/>.</para>
/// <para>A command without <c>--with-model</c> gets the course's default models, and naming any model replaces all of these defaults. So if
/// a run used no model, its commands may have to switch the defaults off explicitly.</para>
/// </remarks>
/// <param name="Submission">The submission's folder as given by the user; null for the default.</param>
/// <param name="WithReference">The lower labs for which the reference solution replaced the submission.</param>
internal sealed record SuggestedCommands(string Lab, string? Submission, IReadOnlyList<string> WithReference)
{
    /// <summary>The tests that are saved lists of steps (<i>plans</i>), which are replayed by naming their file instead of a scenario and a
    /// seed.</summary>
    /// <remarks>In spite of the type's name, these include the instructor's hidden plans as well as the student's own.</remarks>
    public IReadOnlyList<MyPlan> Plans { get; init; } = [];

    /// <summary>The lab's parts that are due, as in <c>A,B</c>, to which <see cref="Watch"/> limits its command; null for all
    /// parts.</summary>
    public string? DueParts { get; init; }

    /// <summary>The release of Labs that a replay command names; null for commands that will be run here and now.</summary>
    /// <remarks>The same seed may give a different trial in another release, and <c>replay</c> can then warn about that.</remarks>
    public string? NamedRelease { get; init; } = Release.Current;

    /// <summary>The lower labs that the suite's models replaced.</summary>
    public IReadOnlyList<string> Models { get; private init; } = [];

    // The lower labs that have a model, but ran as the student has written them.
    private IReadOnlyList<string> UnusedModels { get; init; } = [];

    // Whether the course would use a model unless the command says otherwise.
    private bool MustSwitchOffModels { get; init; }

    // The first word of each command, such as ./lab, or .\lab in a Windows shell.
    private string Launcher { get; init; } = ShellWord.Launcher;

    /// <summary>Creates the commands for a run with the given submission, models and references.</summary>
    public static SuggestedCommands Create(Lab lab, SubmissionChoice choice) =>
        new SuggestedCommands(lab.Name, Submission: choice.Given?.Shown, choice.WithReference).WithModels(lab, choice.ModelsOf(lab));

    /// <summary>Creates the commands for report files, whose text must depend neither on the operating system nor on the submission's
    /// folder.</summary>
    public static SuggestedCommands InFiles(Lab lab, IReadOnlyList<string> models, IReadOnlyList<string> references) =>
        new SuggestedCommands(lab.Name, Submission: null, references) { Launcher = "./lab" }.WithModels(lab, models);

    /// <summary>Returns a copy whose commands replace the given lower labs with their models.</summary>
    public SuggestedCommands WithModels(Lab lab, IReadOnlyList<string> models) => this with
    {
        Models = models,
        // lab.Models lists all models that the suite has. lab.WithModel lists those that the course uses by default.
        UnusedModels = [.. lab.Models.Except(models).Except(WithReference)],
        MustSwitchOffModels = models is [] && lab.WithModel.Except(WithReference).Any(),
    };

    /// <summary>Returns a copy for the user's terminal, whose commands name no release, and whose paths work from the working
    /// directory.</summary>
    public SuggestedCommands InTerminal(LabCatalog catalog)
    {
        // The launcher is the script "lab" in the repository's root, so a command in any other folder must give its path.
        bool needsPathToLauncher = catalog.WorkingFolder != catalog.Root && File.Exists(Path.Combine(catalog.Root, "lab"));
        if (!needsPathToLauncher) return this with { NamedRelease = null };
        string script = SourcePaths.FromHere(catalog, "lab");
        return this with
        {
            NamedRelease = null,
            // Keep the directory separator of the default launcher, which suits the user's shell.
            Launcher = ShellWord.Quote(Launcher.Contains('\\') ? script.Replace('/', '\\') : script),
            Plans = [.. Plans.Select(plan => plan with { Path = SourcePaths.FromHere(catalog, plan.Path) })],
        };
    }

    /// <summary>Returns the advice to grade a scenario again on the models that this run didn't use; null if there are none.</summary>
    /// <remarks>That run shows whether the bug is in the student's solution of a lower lab.</remarks>
    public ModelAdvice? ModelAdvice(Scenario scenario)
    {
        if (UnusedModels is []) return null;
        var onModels = this with { Models = [.. Models, .. UnusedModels], MustSwitchOffModels = false };
        string command = onModels.Grade(ShellWord.Quote(scenario.Name));
        // A test that the student has written (IsMine) is graded only with --mine.
        return new(UnusedModels, scenario.IsMine ? $"{command} --mine" : command);
    }

    /// <summary>Returns the command that replays a trial.</summary>
    /// <param name="scenario">The scenario's plain name. Only a plan's name can need quotes, and a plan is replayed by its path.</param>
    /// <param name="schedule">A file that lists the only faults and delays to inject; null to inject all that the seed gives.</param>
    public string ReplayTrial(string scenario, ulong seed, string? schedule = null) =>
        WithOptions(ReplayArguments(scenario, seed)) + (schedule is null ? "" : $" --schedule {ShellWord.Quote(schedule)}");

    /// <summary>Returns the command that runs the plan in a file.</summary>
    public string ReplayPlan(string path) => WithOptions($"replay {Lab} --plan {ShellWord.Quote(path)}");

    /// <summary>Returns the command that replays or shrinks the trial that was shown last.</summary>
    /// <param name="verb"><c>replay</c> or <c>shrink</c>.</param>
    public string ForLastTrial(string verb) => WithOptions($"{verb} {Lab}");

    /// <summary>Returns the command that grades one scenario.</summary>
    /// <param name="scenario">The scenario's name. The caller must quote it if it may contain characters that are special to the
    /// shell.</param>
    public string Grade(string scenario) => WithOptions(ReplayCommand.Arguments("grade", Lab, scenario, seed: null));

    public string Grade() => WithOptions($"grade {Lab}");

    /// <summary>Returns the command that tests the submission whenever a file is saved.</summary>
    public string Watch() => WithOptions(DueParts is null ? $"watch {Lab}" : $"watch {Lab} --part {DueParts}");

    /// <summary>Returns the command that lists all of the submission's errors and warnings.</summary>
    public string Check() => WithOptions($"check {Lab}");

    // ReplayCommand.Arguments (in Labs.Reporting) formats "VERB LAB --scenario NAME", followed by --seed and --release if they are given.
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
