using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs debug</c>: says which trial a debugger runs, chooses an event to stop at, and builds the program to debug.</summary>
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
        var shown = new ShownTrials(Catalog.Root);
        var last = shown.Last() ?? throw new InputException(
            $"no failure was shown yet, so there is no trial to debug; first run {ShellWord.Launcher} watch LAB");
        // A stop also applies to a test that is debugged with another submission.
        bool onlySetsStop = parsed.GetValue(_event) is not null && !parsed.GetValue(_build);
        if (LastFailure.OptionsUnknownToDebugger(last, Catalog) is { } options)
        {
            string other = $"the last failure was found with {options}, but a debugger runs this repository's code";
            if (!onlySetsStop) throw new InputException($"{other}; put that code into labs/LAB/src of a handout, and grade it without options");
            Context.Print($"Note: {other}.");
        }

        if (parsed.GetValue(_event) is { } chosen) shown.StartWith(last, Check(last, chosen));
        var (trial, stop) = shown.ToDebug(last.Lab, last.Scenario) ?? (last, 0);
        Context.Print($"The debugger runs {trial.Describe()}.");
        if (trial.Picture is { } picture) Context.Print($"  picture  {SourcePaths.FromHere(Catalog, picture)}");
        if (trial.StopBefore(stop) is { } point)
            Context.Print($"  stop     before event {stop}, in {point.Node ?? "any node"} at {TraceText.Time(point.At)}");
        string tests = $"labs/{Catalog.Require(trial.Lab)}/{(trial.IsMine ? MyTests.Folder : "tests")}";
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

        if (Catalog.IsBuiltIn) throw new InputException("a debugger needs the projects of a repository; run this command in a handout");
        Context.Print($"Building {tests} ...");
        string[] models = Catalog.LabOf(trial.Lab).Models is []
            ? []
            : [$"-p:WithModel={string.Join('+', trial.Models.DefaultIfEmpty(Lab.NoModel))}"];
        string project = SuiteProject.FileIn(Path.Combine(Catalog.Root, tests));
        return Dotnet.Run(Catalog.Root, ["build", project, "-t:BuildForDebugger", .. models], Context.Cancel) is { } errors
            ? throw new InputException($"{tests} can't be built:\n{errors}")
            : ExitStatus.Passed;
    }

    private static int Check(ShownTrial trial, int number) =>
        number == 0 || trial.StopBefore(number) is not null ? number
        : trial.LastEvent == 0 ? throw new InputException($"{trial.Describe()} has no picture, and so no events; set a breakpoint instead")
        : number > trial.LastEvent ? throw new InputException(
            $"the last event of {trial.Picture ?? trial.Describe()} has the number {trial.LastEvent}; take the number from that run")
        : throw new InputException($"event {number} has no code to stop at; choose a later event");
}
