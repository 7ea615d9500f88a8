using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs debug</c>, which prepares a student's last failed trial for a debugger.</summary>
/// <remarks>
/// <para>The command starts no debugger. A debugging session has three steps:</para>
/// <list type="number">
/// <item>A command such as <c>labs grade</c> shows a failure, and saves its trial in a file (<see cref="ShownTrialStore"/>).</item>
/// <item>This command prints which trial will be debugged. With <c>--event</c>, it also saves a <i>stop</i>: an event before which to
/// break, by its number in the run's <i>picture</i> (its HTML diagram). With <c>--build</c>, it builds the program to debug.</item>
/// <item>The student's IDE starts that program or one of the lab's tests, which reads the saved trial and runs it.</item>
/// </list>
/// </remarks>
internal sealed class DebugCommand(CommandContext context)
    : LabsCommand(context, "debug", "Shows how to run your last failed trial in a debugger.")
{
    private readonly Option<int?> _event = Inputs.Count(
        "--event", "Stop before the event that has this number in the last failure's picture; 0 for no stop", int.MaxValue, min: 0);

    private readonly Option<bool> _build = Inputs.Flag(
        "--build", "Build .labs/debug/trial.dll, which runs the trial; F5 in VS Code does this");

    protected override Symbol[] Symbols => [_event, _build];

    protected override int Run(ParseResult parsed)
    {
        var store = new ShownTrialStore(Catalog.Root);
        var last = store.Last() ?? throw new InputException(
            $"no failure was shown yet, so there is no trial to debug; first run {ShellWord.Launcher} watch LAB");
        // A debugger runs this repository's code, so it can't reproduce a failure that was found in other code. OptionsUnknownToDebugger
        // returns the options that chose such code, such as '--submission PATH', or null. Merely saving a stop is still allowed then,
        // because the stop also applies when a test is debugged with that other submission.
        bool onlySetsStop = parsed.GetValue(_event) is not null && !parsed.GetValue(_build);
        if (LastFailure.OptionsUnknownToDebugger(last, Catalog) is { } options)
        {
            string mismatch = $"the last failure was found with {options}, but a debugger runs this repository's code";
            if (!onlySetsStop)
                throw new InputException($"{mismatch}; put that code into labs/LAB/src of a handout, and grade it without options");
            Context.Print($"Note: {mismatch}.");
        }

        if (parsed.GetValue(_event) is { } chosen) store.MarkAsLatest(last, stop: Check(last, chosen));
        // Unless a stop is set, the store prefers a shrunk run, a simplified version of the same failure. A stop of 0 means none.
        var (trial, stop) = store.FindTrialToDebug(last.Lab, last.Scenario) ?? (last, 0);
        Context.Print($"The debugger runs {trial.Describe()}.");
        if (trial.Picture is { } picture) Context.Print($"  picture  {SourcePaths.FromHere(Catalog, picture)}");
        // StopBefore gives the node and the virtual time at which the debugger will break; null if there is no such point.
        if (trial.StopBefore(stop) is { } point)
            Context.Print($"  stop     before event {stop}, in {point.Node ?? "any node"} at {TraceText.Time(point.At)}");
        // IsMine means that the scenario is one of the student's own tests.
        string tests = $"labs/{Catalog.Require(trial.Lab)}/{(trial.IsMine ? MyTests.Folder : "tests")}";
        // Only an instructor's repository has this file.
        if (File.Exists(Path.Combine(Catalog.Root, "Instructor.props")))
        {
            Context.Print("In this repository, a debugger runs the reference solution, and F5 is not set up.");
            Context.Print($"To solve the labs yourself, make your own repository, and work there: {ShellWord.Launcher} handout ../my-labs");
        }

        if (!parsed.GetValue(_build))
        {
            Context.Print($"  next     press F5 in VS Code; in Visual Studio or Rider, debug the test {trial.Scenario} of {tests}");
            return ExitStatus.Passed;
        }

        // Outside a repository, the tool uses its built-in labs, which have no projects to build.
        if (Catalog.IsBuiltIn) throw new InputException("a debugger needs the projects of a repository; run this command in a handout");
        Context.Print($"Building {tests} ...");
        // A lab's tests may offer a model: a fake that can replace the student's solution of an earlier lab. Build with exactly the models
        // that the trial used. If it used none, pass NoModel, or else the lab's default would apply.
        string[] models = Catalog.LabOf(trial.Lab).Models is []
            ? []
            : [$"-p:WithModel={string.Join('+', trial.Models.DefaultIfEmpty(Lab.NoModel))}"];
        string project = SuiteProject.FileIn(Path.Combine(Catalog.Root, tests));
        // BuildForDebugger copies the program to .labs/debug/, so that F5 has one path for all labs. Run returns null on success.
        return Dotnet.Run(Catalog.Root, ["build", project, "-t:BuildForDebugger", .. models], Context.Cancel) is { } errors
            ? throw new InputException($"{tests} can't be built:\n{errors}")
            : ExitStatus.Passed;
    }

    // Returns the event's number if a debugger can stop before that event, or if the number is 0, for no stop. Otherwise throws.
    private static int Check(ShownTrial trial, int number) =>
        number == 0 || trial.StopBefore(number) is not null ? number
        : trial.LastEvent == 0 ? throw new InputException($"{trial.Describe()} has no picture, and so no events; set a breakpoint instead")
        : number > trial.LastEvent ? throw new InputException(
            $"the last event of {trial.Picture ?? trial.Describe()} has the number {trial.LastEvent}; take the number from that run")
        : throw new InputException($"event {number} has no code to stop at; choose a later event");
}
