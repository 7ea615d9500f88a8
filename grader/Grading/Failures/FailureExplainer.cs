using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns a failure that a result stores, which is little more than a seed and a reason, into a full explanation for report
/// files.</summary>
/// <remarks>That takes a traced replay of the trial and an analysis of its events. A failure's timeline and its <i>picture</i> (an HTML
/// diagram of the run) both need the explanation, so it is cached. The class is not thread-safe.</remarks>
/// <param name="replay">Runs a trial again with tracing.</param>
internal sealed class FailureExplainer(GradeRequest request, Func<TrialRequest, TrialResult> replay)
{
    private readonly Dictionary<(string Scenario, ulong Seed), ShownFailure> _shown = [];

    /// <summary>Creates a failure's report without replaying the trial, and so without a timeline.</summary>
    /// <remarks>A result stores only the id of the broken rule, so the rule's sentence (<c>Demand</c>) is looked up in the suite.</remarks>
    public static FailureReport ReportOn(Suite suite, TestResult test, TrialFailure failure) => new(
        test.Part,
        test.Name,
        failure.Kind,
        FailureCause.ViolationOf(failure) with { Demand = suite.Rules.FirstOrDefault(rule => rule.Id == failure.Rule)?.Sentence })
    {
        Seed = failure.Seed,
        Details = failure.Details,
        At = failure.At,
        TraceHash = failure.TraceHash,
    };

    /// <summary>Replays a failed trial and explains it, or returns the cached explanation.</summary>
    public ShownFailure Explain(TestResult test, TrialFailure failure)
    {
        if (_shown.TryGetValue((test.Name, failure.Seed), out var cached)) return cached;
        var scenario = request.Scenarios.First(scenario => scenario.Name == test.Name);
        // A picture shows the replay command, which contains the seed. So if the seeds are secret, offer no command.
        string[] commands = request.Secret is null ? [failure.Replay] : [];
        // InFiles gives the settings for a reader on another machine: paths are relative to the repository, and nothing is saved.
        var destination = request.Submission.InFiles() with { CommandsFor = (_, _) => commands };
        var graded = ReportOn(request.Suite.Suite, test, failure);
        // ShownFailure.Of skips the replay if its events could explain nothing, as after a hang.
        var shown = ShownFailure.Of(scenario, graded, () => replay(TrialRequest.ForReport(test.Name, failure.Seed)), destination);
        _shown[(test.Name, failure.Seed)] = shown;
        return shown;
    }
}
