using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Recognizes a trial whose worker was killed at a limit of time or memory, or died for another reason.</summary>
/// <remarks>Such a result has no figures, because they would differ in another run. A trial that the <see cref="TimeBudget"/> has refused
/// counts as one, too.</remarks>
internal static class KilledOrDied
{
    /// <summary>The reason if neither the submission nor the grader ended the process.</summary>
    public const string BySystemReason = "the system killed the process that ran the trial";

    /// <summary>The kinds of failure of such a trial.</summary>
    public static readonly FailureKind[] Kinds = [FailureKind.Hang, FailureKind.Memory, FailureKind.Worker];

    /// <summary>Whether this trial's worker was killed or died.</summary>
    public static bool Is(TrialResult result) => result.Run.Failure is { } failure && Kinds.Contains(failure.Kind);

    /// <summary>Whether the system ended this trial, so that it says nothing about the submission.</summary>
    public static bool IsBySystem(TrialResult result) => result.Run.Failure is { Kind: FailureKind.Worker, Reason: BySystemReason };
}
