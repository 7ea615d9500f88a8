using System.Diagnostics;

namespace Labs.Grader.Processes;

/// <summary>Waits for the reports of a child process within limits. Processor time counts from the creation of this object.</summary>
internal sealed class ReportWaiter<TReport>(ChildProcess<TReport> process, ProcessLimits limits)
    where TReport : class
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _processorTimeAtStart = process.ProcessorTime;
    private readonly Stopwatch _sinceProcessorCheck = Stopwatch.StartNew();

    /// <summary>Waits for the next report, which is set only if the wait ends with <see cref="WaitEnd.Report"/>.</summary>
    public (WaitEnd End, TReport? Report) Await(CancellationToken cancel)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            // Reports can come much more often than the processor time needs checking.
            if (_sinceProcessorCheck.Elapsed >= PollPeriod)
            {
                _sinceProcessorCheck.Restart();
                if (process.ProcessorTime - _processorTimeAtStart > limits.Processor) return (WaitEnd.ProcessorLimit, null);
            }

            if (waited.Elapsed > limits.Wall) return (WaitEnd.WallLimit, null);
            if (process.TryTake(out var report, PollPeriod, cancel)) return (WaitEnd.Report, report);
            if (process.HasClosed) return (WaitEnd.Death, null);
        }
    }
}

/// <summary>What has ended a wait for a report.</summary>
internal enum WaitEnd
{
    Report,
    Death,
    ProcessorLimit,
    WallLimit,
}
