using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Supplies the text of failures and advice to the writers of report files, so that the files use the same wording as the
/// terminal.</summary>
/// <remarks>The writers, in <c>Labs.Reporting</c>, get that text through <see cref="IReportWording"/>. This class rebuilds a report from
/// each stored failure, and formats it with the terminal's <see cref="ReportLayout"/>. It must use only what a result file stores, so that
/// a resumed grading of a class writes the same reports as a fresh one.</remarks>
/// <param name="references">The lower labs (those that this lab builds on) for which the reference solution replaced the
/// submission.</param>
internal sealed class FailureTextFormatter(GradeSettings settings, LabResult result, IReadOnlyList<string> references) : IReportWording
{
    private readonly Suite _suite = settings.Suite.Suite;

    /// <summary>Returns the pieces of text that describe a failure, without replaying its trial.</summary>
    public FailureWording Of(TestResult test, TrialFailure failure)
    {
        var report = FailureExplainer.ReportOn(_suite, test, failure) with
        {
            // Handout is the lab's README, and Source is the scenario's code. Places are the student's stack frames.
            Handout = ReportDestination.ReadmePathOf(failure.MissingLab ?? _suite.Lab.Name),
            Places = FailureCause.PlacesOf(failure),
            Source = test.IsHidden ? null : TestSource.Of(_suite.Lab.Name, _suite.Find(test.Name)),
            // The phase that the scenario was in, and its line in the test. Only the few failures that were replayed have Evidence.
            During = failure.Evidence?.During,
            TestPlace = failure.Evidence?.Test,
        };
        // A report recognizes unwritten code by the violation's topic, which a result file doesn't store. The stored reason is already
        // fully worded, so choose MissingClass: the layout would add its own words to MissingMethod.
        if (failure.IsUnwritten) report = report with { Violation = report.Violation with { Topic = ViolationTopic.MissingClass } };
        var layout = new ReportLayout(report);
        return new FailureWording(report.Headline)
        {
            During = [.. layout.During().SelectMany(line => line.Wrap(FailureEvidence.Width))],
            Rule = Texts(layout.Rule()),
            // The pointers to the scenario's code and to the documentation.
            ToRead = Texts([.. layout.Test(), .. layout.Page()]),
            Model = ModelAdviceFor(report),
        };
    }

    /// <summary>Returns the text of the findings that cost no points.</summary>
    public IEnumerable<AdviceWording> AdviceIn(IReadOnlyList<TestResult> tests) =>
        new AdviceFormatter(_suite, settings.SeedOf).BlocksFor(tests)
        .Select(block => new AdviceWording(Texts(block.Lines), block.Advice.Scenario.Name, block.Advice.Seed));

    private static string[] Texts(IEnumerable<ReportLine> lines) => [.. lines.Select(line => line.ToString())];

    // Returns the suggestion to rerun the scenario with the suite's stand-ins (models) for the student's solutions of lower labs, because
    // the bug may be in those. It is null if no unused model could help.
    private (string Purpose, string Command)? ModelAdviceFor(FailureReport report)
    {
        if (_suite.Find(report.Scenario) is not { } scenario) return null;
        var advice = SuggestedCommands.InFiles(_suite.Lab, result.Models, references).ModelAdvice(scenario);
        return advice?.PurposeFor(report) is { } purpose ? (purpose, advice.Command) : null;
    }
}
