namespace Labs.Simulation;

/// <summary>What follows from the kind of a failure.</summary>
internal static class FailureKinds
{
    /// <summary>Whether a right solution can fail in this way by bad luck. One failure of any other kind proves a bug.</summary>
    public static bool IsTolerable(this FailureKind kind) => kind is FailureKind.Liveness or FailureKind.Budget;
}
