namespace Labs.Simulation;

/// <summary>Tells the kinds of failure that grading may tolerate from those that prove a bug.</summary>
internal static class FailureKinds
{
    /// <summary>Whether a correct solution can fail in this way by bad luck, by being too slow or using too much of a resource. A single
    /// failure of any other kind proves a bug.</summary>
    public static bool IsTolerable(this FailureKind kind) => kind is FailureKind.Liveness or FailureKind.Budget;
}
