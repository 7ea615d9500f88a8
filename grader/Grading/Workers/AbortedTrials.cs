using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Recognizes the result of a trial that never finished, because the grader killed its worker process at a limit of time or
/// memory, or because the process died.</summary>
/// <remarks>The grader makes up such a result in the worker's place, so it has no trace hash, virtual time or counts. It also depends on
/// the machine, and a rerun may end differently. A trial that didn't run because the <see cref="TimeBudget"/> was spent is reported as a
/// hang, so it also counts as aborted.</remarks>
internal static class AbortedTrials
{
    /// <summary>The failure's reason if the operating system or another program killed the process, usually for lack of memory.</summary>
    /// <remarks>No <see cref="FailureKind"/> sets this case apart, so <see cref="IsSystemKill"/> recognizes it by this text.</remarks>
    public const string BySystemReason = "the system killed the process that ran the trial";

    /// <summary>The kinds of failure of such a trial: out of time, out of memory, or any other death of the process.</summary>
    public static readonly FailureKind[] Kinds = [FailureKind.Hang, FailureKind.Memory, FailureKind.Worker];

    /// <summary>Whether this trial's worker was killed or died.</summary>
    public static bool IsAborted(TrialResult result) => result.Run.Failure is { } failure && Kinds.Contains(failure.Kind);

    /// <summary>Whether the system killed the trial's process, in which case the result says nothing about the submission.</summary>
    public static bool IsSystemKill(TrialResult result) => result.Run.Failure is { Kind: FailureKind.Worker, Reason: BySystemReason };
}
