using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>Chooses between the optimized and the unoptimized copy of a submission in a worker. A traced run always gets
/// <see cref="ExactLines"/>.</summary>
internal sealed class ExactExecutor(WorkerJob job)
{
    private readonly TrialExecutor _optimized = new(job);
    private WorkerJob _job = job;
    private TrialExecutor? _unoptimized;

    public TrialReport Answer(TrialRequest request)
    {
        _optimized.Load(request);
        if (request.Images is { } images) _job = _job with { Images = images, Models = request.Models };
        if (request.MyTests is { } tests) _job = _job with { MyTests = tests };
        if (request is not { Images: null, MyTests: null }) _unoptimized = null;
        if (request.IsUnoptimized) return Unoptimized().Answer(request);

        var report = _optimized.Answer(request);
        if (_job.Images[0].Unoptimized is null || report.Result is not { } first) return report;
        bool isWanted = request.KeepTrace || (request.NeedsExactLines && first.Run.Failure?.Kind == FailureKind.Exception);
        if (!isWanted || !ExactLines.AreNeeded(first)) return report;
        // Tracing is the costly part, and only the events of exceptions have stack traces.
        var again = Unoptimized().Answer(request with { KeepTrace = ExactLines.HasThrown(first) }).Result;
        return again is null ? report : new TrialReport(ExactLines.Merge(first, again));
    }

    private TrialExecutor Unoptimized() => _unoptimized ??= _optimized.WithCodeOf(_job with
    {
        Images = [.. _job.Images.Select(image => image.Unoptimized ?? image)],
        MyTests = _job.MyTests is { Image.Unoptimized: { } copy } tests ? tests with { Image = copy } : _job.MyTests,
    });
}
