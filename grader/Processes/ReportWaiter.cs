using System.Diagnostics;

namespace Labs.Grader.Processes;

/// <summary>Waits for the messages (<i>reports</i>) of a child process during one job, and notices if the child dies or exceeds a time
/// limit.</summary>
/// <remarks>Create one instance per job. The limit on processor time covers everything since this object was created, whereas the
/// wall-clock limit applies to each wait separately. If a limit is exceeded, it is up to the caller to kill the process.</remarks>
internal sealed class ReportWaiter<TReport>(ChildProcess<TReport> process, ProcessLimits limits)
    where TReport : class
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _processorTimeAtStart = process.ProcessorTime;
    private readonly Stopwatch _sinceProcessorCheck = Stopwatch.StartNew();

    /// <summary>Waits for the next report. The returned report is null unless the wait ends with <see cref="WaitEnd.Report"/>.</summary>
    public (WaitEnd End, TReport? Report) Await(CancellationToken cancel)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            // Reports may arrive in quick succession, so query the processor time at most once per poll period.
            if (_sinceProcessorCheck.Elapsed >= PollPeriod)
            {
                _sinceProcessorCheck.Restart();
                if (process.ProcessorTime - _processorTimeAtStart > limits.Processor) return (WaitEnd.ProcessorLimit, null);
            }

            if (waited.Elapsed > limits.Wall) return (WaitEnd.WallLimit, null);
            // TryTake blocks for up to one poll period. HasClosed becomes true only after the last report has been taken, so none is lost.
            if (process.TryTake(out var report, PollPeriod, cancel)) return (WaitEnd.Report, report);
            if (process.HasClosed) return (WaitEnd.Death, null);
        }
    }
}

/// <summary>Why a wait for a report ended.</summary>
internal enum WaitEnd
{
    Report,

    /// <summary>The child's pipe has closed, or has carried an invalid message.</summary>
    Death,

    ProcessorLimit,
    WallLimit,
}
