using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds what a node's code was given in the turn in which it threw an exception.</summary>
internal static class LastInput
{
    /// <summary>Describes the call or the message; empty for other failures, and if something else began the turn.</summary>
    public static string Of(RunResult run)
    {
        if (run.Failure is not { Kind: FailureKind.Exception, Place: { } place } failure || failure.Violation.IsUnwritten())
            return "";
        var line = new SourceLine(place.File, place.Line);
        if (run.Trace.LastOrDefault(happened => happened.Event == EventKind.Throw && happened.Source == line) is not { } thrown)
            return "";
        var input = run.Trace.Where(happened => happened.Node == thrown.Node && happened.Iteration == thrown.Iteration)
            .LastOrDefault(step => step.Id < thrown.Id && step.Event is EventKind.Enter or EventKind.Receive or EventKind.Answer);
        if (input is null)
            return "";
        if (input.Event == EventKind.Enter)
            return $"The tests had just called {input.Value}.";
        string age = RunIndex.Of(run).CallOf(input) is { } call ? $" The request was sent at {Wording.When(call.Send)}." : "";
        return $"{input.Node} had just received {Wording.Message(input)} from {input.Peer}.{age}";
    }
}
