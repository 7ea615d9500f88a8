using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A trial that the host ended.</summary>
/// <remarks>It has no figures, because they would differ in another run.</remarks>
internal static class HostEnded
{
    /// <summary>The reason if neither the submission nor the grader ended the process.</summary>
    public const string Killed = "the system killed the process that ran the trial";

    /// <summary>Whether the host ended this trial.</summary>
    public static bool Is(TrialResult result) =>
        result.Run.Failure?.Kind is FailureKind.Hang or FailureKind.Memory or FailureKind.Worker;

    /// <summary>Whether the system ended this trial, so that it says nothing about the submission.</summary>
    public static bool IsBySystem(TrialResult result) => result.Run.Failure is { Kind: FailureKind.Worker, Reason: Killed };
}
