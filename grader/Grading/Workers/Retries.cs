using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Decides whether a trial whose process was killed gets a second run, and which of the two results counts.</summary>
/// <remarks>
/// <para>The grader kills the process of a trial that exceeds its limit of processor time or memory. A busy machine can cause that even for
/// correct code. So the trial gets one <i>retry</i>, in a new process with twice the limits. For example, with a limit of 10 s, a trial
/// that needs 12 s is killed, and then passes in its retry. A trial that hangs is killed again after 20 s, and fails.</para>
/// <para>A process can also die by itself, or be killed by the operating system. <see cref="AbortedTrials.IsAborted"/> includes both cases,
/// so they get a retry, too. <see cref="AbortedTrials.IsSystemKill"/> is true only if the operating system did it.</para>
/// <para>A change must preserve this: a kill by the operating system must not cost points. If such a kill ends the last run, this class
/// throws, and there is no grade. However, if the first run exceeded its own limit of memory, that result stands.</para>
/// <para>Threads: the class has no mutable state, and any thread may call it.</para>
/// </remarks>
/// <param name="supervisor">Starts the processes, and keeps the time budget that all trials share.</param>
/// <param name="limits">The limits of a first run.</param>
internal sealed class Retries(WorkerSupervisor supervisor, WorkerLimits limits)
{
    /// <summary>Returns the final result of a trial: that of its first run or, if that run was killed, that of a retry.</summary>
    /// <exception cref="GraderException">The operating system has killed the last run, which says nothing about the submission.</exception>
    public TrialResult RetryIfKilled(TrialResult first, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        // With a spent budget, a retry would only return "not run", which tells the student less than the first result.
        bool needsRetry = AbortedTrials.IsAborted(first) && !supervisor.Budget.IsSpent;
        var last = needsRetry ? supervisor.RunInNewProcess(job, request, limits.Twice, cancel) : first;
        if (!AbortedTrials.IsSystemKill(last)) return last;

        // A small machine may lack the memory for the retry. Then the first result stands, because that run did exceed its own limit.
        if (first.Run.Failure?.Kind == FailureKind.Memory) return first;
        throw new GraderException($"{AbortedTrials.BySystemReason}, probably because the machine ran out of memory; use fewer --jobs");
    }

    /// <summary>Returns the final result of a run that records its events for a report.</summary>
    /// <remarks>Such a run decides no points, so it never gets higher limits. But the recording may be what exceeded a limit, so a second
    /// run records less.</remarks>
    public TrialResult RecordLessIfOverLimit(TrialResult first, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        // This is narrower than AbortedTrials.IsAborted, because recording less is a remedy only for a lack of time or memory.
        bool hasExceededLimit = first.Run.Failure?.Kind is FailureKind.Memory or FailureKind.Hang;
        if (!hasExceededLimit || !request.KeepFields) return first;

        // The second run keeps fewer events, and doesn't record the values of the fields of the submission's objects.
        var cheaper = request with { KeepFields = false, HasShortTrace = true };
        return supervisor.RunInNewProcess(job, cheaper, limits, cancel);
    }
}
