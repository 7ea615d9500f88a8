using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Gives the report files of a result the words that a terminal has.</summary>
/// <remarks>It uses only what a result file stores, so a resumed batch writes the same reports as a fresh one.</remarks>
/// <param name="references">The lower labs for which the reference solution replaced the submission.</param>
internal sealed class StoredWords(GradeSettings settings, LabResult result, IReadOnlyList<string> references) : IReportWords
{
    private readonly Suite _suite = settings.Suite.Suite;

    public FailureWords Of(TestResult test, TrialFailure failure)
    {
        var report = StoredFailures.ReportOn(_suite, test, failure) with
        {
            Handout = ReportPlace.HandoutOf(_suite.Lab.Name),
            Places = FailureCause.PlacesOf(failure),
            Source = test.IsHidden ? null : TestSource.Of(_suite.Lab.Name, _suite.Find(test.Name)),
            During = failure.Evidence?.During,
            TestPlace = failure.Evidence?.Test,
        };
        // A file stores that code is missing, and the words for it, but not what kind of code.
        if (failure.IsUnwritten) report = report with { Violation = report.Violation with { Topic = ViolationTopic.MissingClass } };
        var layout = new ReportLayout(report);
        return new FailureWords(report.Headline)
        {
            During = [.. layout.During().SelectMany(line => line.Wrap(FailureEvidence.Width))],
            Rule = Texts(layout.Rule()),
            ToRead = Texts([.. layout.Test(), .. layout.Page()]),
            Model = ModelFor(report),
        };
    }

    public IEnumerable<AdviceWords> AdviceIn(IReadOnlyList<TestResult> tests) => new StoredAdvice(_suite, settings.SeedOf).In(tests)
        .Select(block => new AdviceWords(Texts(block.Lines), block.Advice.Scenario.Name, block.Advice.Seed));

    private static string[] Texts(IEnumerable<ReportLine> lines) => [.. lines.Select(line => line.ToString())];

    private (string Purpose, string Command)? ModelFor(FailureReport report)
    {
        if (_suite.Find(report.Scenario) is not { } scenario) return null;
        var advice = SuggestedCommands.InFiles(_suite.Lab, result.Models, references).ModelAdvice(scenario);
        return advice?.PurposeFor(report) is { } purpose ? (purpose, advice.Command) : null;
    }
}
