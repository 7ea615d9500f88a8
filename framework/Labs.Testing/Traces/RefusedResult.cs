using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds what a failed check has looked at.</summary>
internal static class RefusedResult
{
    /// <summary>Returns the event just after which a rule of safety was broken; null if there is none.</summary>
    public static TraceEvent? EventIn(RunResult run)
    {
        var index = RunIndex.Of(run);
        // The event before a timeout is a coincidence.
        if (run.Failure?.Kind != FailureKind.Safety || index.Last(EventKind.Failure) is not { } failure)
            return null;
        var cause = index.CauseOf(failure);
        return cause?.At == failure.At ? cause : null;
    }

    /// <summary>Returns the operation whose result is wrong; null if there is none.</summary>
    public static TracedOperation? OperationIn(RunResult run)
    {
        var index = RunIndex.Of(run);
        var mark = index.Last(EventKind.Conflict) ?? index.Last(EventKind.Returned);
        if (mark is null && EventIn(run) is { Event: EventKind.Return } returned)
            mark = returned;
        return index.Operations.FirstOrDefault(operation => operation.Begin.Id == mark?.Call);
    }
}
