using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>Runs trials in a worker process, and makes sure that the stack traces that a student will see have the right lines.</summary>
/// <remarks>
/// <para>Trials normally run on optimized code, whose stack traces may name a wrong line or omit inlined methods. So if a trial's stack
/// traces are needed, it runs a second time on an unoptimized copy of the submission. <see cref="ExactLines.Merge"/> takes only the stack
/// traces from that run. The verdict must remain that of the first run.</para>
/// <para>An <i>image</i> is a compiled assembly in memory, and may carry its unoptimized copy with it. A <i>traced</i> run
/// (<c>KeepTrace</c>) records its events for a report.</para>
/// </remarks>
internal sealed class ExactExecutor(WorkerJob job)
{
    private readonly TrialExecutor _optimized = new(job);

    // The code that is currently loaded, from which _unoptimized is created on first use.
    private WorkerJob _job = job;
    private TrialExecutor? _unoptimized;

    public TrialReport Answer(TrialRequest request)
    {
        // A request may bring a new build of the submission (Images and Models) or of the student's own tests (MyTests). Load switches the
        // optimized executor to that build. The unoptimized executor is discarded, and created again when it is needed.
        _optimized.Load(request);
        if (request.Images is { } images) _job = _job with { Images = images, Models = request.Models };
        if (request.MyTests is { } tests) _job = _job with { MyTests = tests };
        if (request is not { Images: null, MyTests: null }) _unoptimized = null;
        if (request.IsUnoptimized) return Unoptimized().Answer(request);

        var report = _optimized.Answer(request);
        // The first image is the lab's own assembly. Not every way of compiling it makes an unoptimized copy.
        if (_job.Images[0].Unoptimized is null || report.Result is not { } first) return report;
        // A traced run is shown to the student, so it always wants exact lines. An untraced run must ask for them.
        bool wantsExactLines = request.KeepTrace || (request.NeedsExactLines && first.Run.Failure?.Kind == FailureKind.Exception);
        // AreNeeded is false if the result has no stack trace to correct.
        if (!wantsExactLines || !ExactLines.AreNeeded(first)) return report;
        // Recording events is costly. The rerun needs them only if the first run's events include an exception, with its stack trace.
        var rerun = Unoptimized().Answer(request with { KeepTrace = ExactLines.HasThrown(first) }).Result;
        return rerun is null ? report : new TrialReport(ExactLines.Merge(first, rerun));
    }

    private TrialExecutor Unoptimized() => _unoptimized ??= _optimized.WithCodeOf(_job with
    {
        Images = [.. _job.Images.Select(image => image.Unoptimized ?? image)],
        MyTests = _job.MyTests is { Image.Unoptimized: { } copy } tests ? tests with { Image = copy } : _job.MyTests,
    });
}
