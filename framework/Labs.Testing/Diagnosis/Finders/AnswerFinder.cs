using Labs.Checking;
using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Finds where a wrong result came from: the line that returned it, the calls before it, and the server that answered.</summary>
internal sealed class AnswerFinder(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly OperationSteps _steps = new(scene.Index);
    private readonly CallTree _tree = new(scene.Index, scene.Words);
    private readonly ReplyText _replies = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // The chain of a stall tells an operation that has not returned.
        if (scene.Followed is not { } wrong || wrong == scene.Chain?.Operation)
            return [];
        if (!scene.IsJudged || scene.Operation?.End is null)
            return [.. Title(wrong), .. _tree.Rows(_steps.Of(wrong))];
        List<Evidence> own = [.. OfResult(wrong)];
        if (wrong.Begin.Event == EventKind.Called)
        {
            bool isRead = _steps.EventsOf(wrong).FindLast(IsOwnExit)?.Value is not null;
            return isRead ? [.. own, .. OfCallBefore(wrong.Begin, own)] : own;
        }

        return EarlierWrite(scene) is { } write ? [.. own, .. OfEarlierWrite(write)] : own;
    }

    /// <summary>Returns the write that the wrong result contradicts, or the last one before a wrong read; null if there is none.</summary>
    public static TracedOperation? EarlierWrite(FailureScene scene)
    {
        var wrong = scene.Operation!;
        var others = scene.Index.Operations.Where(other => other != wrong && other.End?.Id < wrong.End?.Id).ToList();
        var marked = others.FindLast(other => other.IsWrong);
        if (marked is not null || !IsRead(wrong))
            return marked;
        return others.FindLast(other => other.Begin.Type == wrong.Begin.Type && HasWritten(other, wrong));
    }

    public static bool IsRead(TracedOperation operation) => operation.Begin.Operation?.Kind == nameof(OperationKind.Get);

    private IEnumerable<Evidence> Title(TracedOperation operation)
    {
        string time = operation.End is { Event: EventKind.Return or EventKind.Exit } end
            ? $", which takes {Span(end.At - operation.Begin.At)}"
            : "";
        bool isCalled = operation.Begin.Event is EventKind.Invoke or EventKind.Enter;
        return isCalled ? [new($"begins {scene.Words.Operation(operation)}{time}", operation.Begin)] : [];
    }

    private IEnumerable<Evidence> OfResult(TracedOperation operation)
    {
        var steps = _steps.Of(operation);
        var last = LastAnswered(steps);
        List<Evidence> rows = [];
        var events = _steps.EventsOf(operation);
        if (events.FindLast(IsOwnExit) is { } exit)
        {
            string returns = $"{exit.Type} {scene.Words.Returns(exit)}";
            var result = new Evidence(returns, exit) { Kind = FactKind.Result, IsCited = !IsRead(operation) };
            // A clerk only passes on the value that it reads.
            rows.Add(IsRead(operation) && last is not null ? result with { Relevance = Relevance.Background, Source = null } : result);
        }

        if (steps.Count == 0)
            return [.. rows, .. events.Where(IsSuiteExit).TakeLast(1).Select(OfSuiteExit)];
        if (last is not null)
        {
            var reply = _replies.Of(last, last.Send.Type!);
            // A server that has asked the others only passes on its state.
            bool isSuspect = IsRead(operation) && !_replies.IsConfirmed(last);
            rows.Add(isSuspect ? reply with { Kind = FactKind.Result } : reply with { IsCited = true });
        }

        return [.. rows, .. _tree.Rows(WithoutReplyOf(last, steps))];
    }

    // A write is of little interest if it was sent once, and its server waited for the others.
    private IEnumerable<Evidence> OfEarlierWrite(TracedOperation write)
    {
        var steps = _steps.Of(write);
        if (LastAnswered(steps) is not { } last)
            return [];
        int arrivals = steps.Where(step => step.Call?.Send == last.Send || step.Fate != CallFate.Answered)
            .Sum(step => step.Call?.Events.Count(arrival => arrival.Event == EventKind.Receive) ?? 0);
        bool isOrdinary = arrivals == 1 && !write.IsWrong && _replies.IsConfirmed(last);
        if (isOrdinary)
            return [_replies.Of(last, $"an earlier {Message(last.Send)}") with { Relevance = Relevance.Background }];
        var reply = _replies.Of(last, $"an earlier {last.Send.Type} of {scene.Words.Name(last.Caller)}");
        return [reply, .. _tree.Rows(WithoutReplyOf(last, steps))];
    }

    // A call without a result can only have made a change, which the wrong call has then read.
    private IEnumerable<Evidence> OfCallBefore(TraceEvent call, List<Evidence> told)
    {
        var exit = _index.Events.LastOrDefault(one => one.Id < call.Id && IsOwnExit(one) && one.Value is null && one.Node == call.Node);
        if (exit is null)
            return [];
        var change = new TracedOperation(_index.ActivityOf(exit.Activity, exit.Node).First()) { End = exit };
        var rows = _tree.Rows(_steps.Of(change)).Where(row => told.TrueForAll(other => other.Event != row.Event));
        return rows.Prepend(new Evidence($"{exit.Type} returns", exit) { IsCited = true });
    }

    // The student knows the suite's own servers only by the results of its methods.
    private TracedCall? LastAnswered(List<OperationStep> steps)
    {
        var last = steps.Where(step => step.Fate == CallFate.Answered).MaxBy(step => step.Call!.Answer!.Id);
        return last is { Result: null } ? last.Call!.AsAnswered(_index) : null;
    }

    private static List<OperationStep> WithoutReplyOf(TracedCall? told, List<OperationStep> steps) =>
        steps.ConvertAll(step => step.Event == told?.Send ? step with { Fate = CallFate.None } : step);

    private static bool IsOwnExit(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.None };

    private static bool IsSuiteExit(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.FromSuite };

    private Evidence OfSuiteExit(TraceEvent exit) => new($"its call of {exit.Type} {scene.Words.Returns(exit)}", exit);

    // A write with an unknown result need not have happened, unless the read has got its value.
    private static bool HasWritten(TracedOperation operation, TracedOperation read)
    {
        if (operation.End?.Operation is not { Kind: nameof(OperationKind.Put) or nameof(OperationKind.Append) } write)
            return false;
        bool isSeen = write.Value is { } value && read.End?.Operation?.Value?.Contains(value, StringComparison.Ordinal) == true;
        return write.Result == nameof(OperationResult.Ok) || (write.Result == nameof(OperationResult.Maybe) && isSeen);
    }
}
