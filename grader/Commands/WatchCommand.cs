using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs watch LAB</c>, which compiles and tests a student's code after every save, until Ctrl-C.</summary>
/// <remarks>This class only turns the options into a <see cref="WatchSession"/>, which runs the loop. Usually the session runs the lab's
/// scenarios that <c>--part</c> and <c>--scenario</c> select, and all tests that the student has written. With <c>--mine</c>, it runs only
/// the student's tests, and the two options select among those.</remarks>
internal sealed class WatchCommand(CommandContext context)
    : LabsCommand(context, "watch", "Compiles and runs your code each time you save, and shows what to look at next.")
{
    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<string[]> _scenario = Inputs.ScenarioPatterns();
    private readonly Option<bool> _mine = Inputs.Mine();
    private readonly Option<int?> _jobs = Inputs.Jobs();

    protected override Symbol[] Symbols => [LabArgument, _part, _scenario, SubmissionOption, ReferenceOption, ModelOption, _mine, _jobs];

    protected override int Run(ParseResult parsed)
    {
        // The choice says which code to test: --submission, --with-reference and --with-model.
        var (suite, choice) = (OpenLab(parsed), ChoiceOf(parsed));
        var (parts, patterns, onlyOwnTests) = (parsed.GetValue(_part), parsed.GetValue(_scenario), parsed.GetValue(_mine));
        var scenarios = onlyOwnTests ? [] : ScenarioChoice.ChooseOfLab(Catalog, suite.Suite, parts, patterns);
        var report = new WatchReport(Screen.Open(Context), Catalog, suite.Suite.Lab.Name)
        {
            // A reminder on each screen, if the options leave out some of the lab's scenarios.
            FilterLine = new WatchFilter(parts, patterns ?? [], onlyOwnTests)
                .Describe(chosen: scenarios.Count, all: suite.Suite.Scenarios.Count),
        };
        using var session = new WatchSession(suite, choice, scenarios, report, Inputs.JobsIn(parsed, _jobs))
        {
            // The student's tests can change with any save, so they are selected from each new build of them. build.Suite holds only those
            // tests. Require returns the same suite, but throws if it is empty.
            ChooseOwnTests = build => onlyOwnTests ? ScenarioChoice.Choose(build.Require(), parts, patterns) : build.Suite.Scenarios,
            // Store results for 'labs status' only if they are the student's own: without --submission and --with-reference. Each record
            // also names the earlier labs whose solutions were replaced by fakes (models).
            Records = choice.IsOwnWork
                ? new WatchRecords(Catalog, suite.Suite.Lab.Name) { Models = choice.ModelsOf(suite.Suite.Lab) }
                : null,
        };
        try
        {
            session.Run(Context.Cancel);
        }
        catch (OperationCanceledException) when (Context.Cancel.IsCancellationRequested)
        {
            // Ctrl-C is the normal way to end this command.
        }

        return ExitStatus.Passed;
    }
}
