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
        var steps = run.Trace.Where(step => step.Node == thrown.Node && step.Iteration == thrown.Iteration && step.Id < thrown.Id).ToList();
        var input = steps.FindLast(step => step.Event is EventKind.Enter or EventKind.Receive or EventKind.Answer && !HasReturned(step));
        if (input is null)
            return "";
        if (input.Event == EventKind.Enter)
            return $"{(input.Variant == EventVariant.FromOtherLab ? input.Node : "The tests")} had just called {input.Value}.";
        string age = RunIndex.Of(run).CallOf(input) is { } call ? $" The request was sent at {Wording.When(call.Send)}." : "";
        return $"{input.Node} had just received {Wording.Message(input)} from {input.Peer}.{age}";

        bool HasReturned(TraceEvent call) =>
            steps.Exists(step => step.Event == EventKind.Exit && step.Type == call.Type && step.Id > call.Id);
    }
}
