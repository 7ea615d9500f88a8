using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the result that a check has refused, from the trace alone.</summary>
internal static class WrongAnswer
{
    /// <summary>Returns the sentences about it; none if the failure is not about a result.</summary>
    public static IReadOnlyList<StallClue> In(RunResult run)
    {
        if (run is not { Failure.Kind: FailureKind.Safety or FailureKind.Liveness, Trace.Count: > 0 })
            return [];
        var index = RunIndex.Of(run);
        var clues = new AnswerClues(index);
        if (RefusedResult.OperationIn(run) is { End: not null } wrong)
            return Describe(index, wrong, clues);
        if (RefusedResult.EventIn(run) is { Event: EventKind.Call, Source: not null } cause)
            return [clues.OfUpcall(cause)];
        // The suite has recorded no return. A result is known to be the checked one only if it is the only one at this instant.
        var failure = run.Failure.Kind == FailureKind.Safety ? index.Last(EventKind.Failure) : null;
        var exits = index.Events.Where(exit => exit.Event == EventKind.Exit && exit.At == failure?.At).ToList();
        if (exits is not [{ Value: not null } only] || only.Cause != failure!.Cause)
            return [];
        var entry = index.Events
            .LastOrDefault(one => one.Event == EventKind.Enter && one.Activity == only.Activity && one.Type == only.Type);
        return entry is null ? [] : [.. clues.Of(new TracedOperation(entry) { End = only })];
    }

    // A read is often wrong only because an earlier change has gone wrong.
    private static List<StallClue> Describe(RunIndex index, TracedOperation wrong, AnswerClues clues)
    {
        if (wrong.Begin.Event == EventKind.Called)
        {
            List<StallClue> change = [.. clues.OfCallBefore(wrong.Begin)];
            List<StallClue> own = [.. clues.Of(wrong)];
            bool isRead = own is [{ Event.Value: not null }, ..];
            return isRead && change.Count > 0 ? [own[0] with { IsAside = true }, .. change] : own;
        }

        var others = index.Operations.Where(other => other != wrong && other.End?.Id < wrong.End!.Id).ToList();
        var write = others.FindLast(other => other.IsWrong);
        if (wrong.Begin.Operation?.Kind == nameof(OperationKind.Get))
            write ??= others.FindLast(other => other.Begin.Type == wrong.Begin.Type && MayHaveWritten(other));
        return [.. clues.Of(wrong), .. write is null ? [] : clues.OfEarlierWrite(write)];
    }

    private static bool MayHaveWritten(TracedOperation operation) => operation.End?.Operation is
    {
        Kind: nameof(OperationKind.Put) or nameof(OperationKind.Append),
        Result: nameof(OperationResult.Ok) or nameof(OperationResult.Maybe),
    };
}
