using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Finds where a wrong result came from: the line that returned it, the calls before it, and the server that answered.</summary>
/// <remarks>For example, the rows <c>GetAsync returns ""</c> of a client, and <c>answers Get with GetReply(Value=""), without asking
/// another server</c> of a server. If the failure is not about a result, it only lists the calls of the followed operation.</remarks>
internal sealed class AnswerFinder(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly OperationActions _actions = new(scene.Index);
    private readonly CallTree _tree = new(scene.Index, scene.Words);
    private readonly ReplyText _replies = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // The chain of a stall already lists the calls of its operation.
        if (scene.Followed is not { } operation || operation == scene.Chain?.Operation)
            return [];
        bool hasWrongResult = scene.IsFailedCheck && scene.Operation?.End is not null;
        if (!hasWrongResult)
            return [.. Title(operation), .. _tree.Rows(_actions.Of(operation))];

        List<Evidence> ofResult = [.. OfResult(operation)];
        // A client's operation has a history of reads and writes. A direct call of the scenario has only the calls before it.
        bool isDirectCall = operation.Begin.Event == EventKind.Called;
        return [.. ofResult, .. isDirectCall ? OfEarlierDirectCall(operation, ofResult) : OfEarlierWrite(operation)];
    }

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
        var actions = _actions.Of(operation);
        var events = _actions.EventsOf(operation);
        var lastCall = LastAnswered(actions);
        List<Evidence> rows = [];
        if (events.FindLast(IsExitOfStudent) is { } exit)
            rows.Add(OfReturn(operation, exit, hasReply: lastCall is not null));
        if (actions.Count == 0)
            return [.. rows, .. events.Where(IsExitOfSuite).TakeLast(1).Select(OfExitOfSuite)];
        if (lastCall is not null)
            rows.Add(OfReply(operation, lastCall));
        return [.. rows, .. _tree.Rows(WithoutReplyOf(lastCall, actions))];
    }

    private Evidence OfReturn(TracedOperation operation, TraceEvent exit, bool hasReply)
    {
        var row = new Evidence($"{exit.Type} {scene.Words.Returns(exit)}", exit) { Kind = FactKind.Result, IsCited = !operation.IsRead };
        // A clerk only passes on the value that it reads.
        return operation.IsRead && hasReply ? row with { Relevance = Relevance.Background, Source = null } : row;
    }

    private Evidence OfReply(TracedOperation operation, TracedCall call)
    {
        var row = _replies.Of(call, call.Send.Type!);
        // A server that has asked the others only passes on its state.
        bool isSuspect = operation.IsRead && !_replies.IsConfirmed(call);
        return isSuspect ? row with { Kind = FactKind.Result } : row with { IsCited = true };
    }

    private Evidence OfExitOfSuite(TraceEvent exit) => new($"its call of {exit.Type} {scene.Words.Returns(exit)}", exit);

    // The reply to the write that the wrong result should have reflected, and that write's calls.
    private IEnumerable<Evidence> OfEarlierWrite(TracedOperation wrong)
    {
        if (FailedOperation.WriteBefore(_index, wrong) is not { } write)
            return [];
        var actions = _actions.Of(write);
        if (LastAnswered(actions) is not { } lastCall)
            return [];
        // A write is of little interest if it has arrived once, and its server waited for the others.
        int arrivals = actions.Where(action => action.Call?.Send == lastCall.Send || action.Fate != CallFate.Answered)
            .Sum(action => action.Call?.Events.Count(arrival => arrival.Event == EventKind.Receive) ?? 0);
        bool isOrdinary = arrivals == 1 && !write.IsWrong && _replies.IsConfirmed(lastCall);
        if (isOrdinary)
            return [_replies.Of(lastCall, $"an earlier {Message(lastCall.Send)}") with { Relevance = Relevance.Background }];
        var reply = _replies.Of(lastCall, $"an earlier {lastCall.Send.Type} of {scene.Words.Name(lastCall.Caller)}");
        return [reply, .. _tree.Rows(WithoutReplyOf(lastCall, actions))];
    }

    // A call with a result reads. The node's last call without a result can only have made a change, which the wrong call has then read.
    private IEnumerable<Evidence> OfEarlierDirectCall(TracedOperation wrong, List<Evidence> shownRows)
    {
        bool hasResult = _actions.EventsOf(wrong).FindLast(IsExitOfStudent)?.Value is not null;
        if (!hasResult)
            return [];
        var earlier = _index.Events.Where(happened => happened.Id < wrong.Begin.Id && happened.Node == wrong.Begin.Node);
        if (earlier.LastOrDefault(happened => IsExitOfStudent(happened) && happened.Value is null) is not { } exit)
            return [];
        var change = new TracedOperation(_index.ActivityOf(exit.Activity, exit.Node).First()) { End = exit };
        var rows = _tree.Rows(_actions.Of(change)).Where(row => shownRows.TrueForAll(shown => shown.Event != row.Event));
        return rows.Prepend(new Evidence($"{exit.Type} returns", exit) { IsCited = true });
    }

    // The call that was answered last. Null also if the suite has made it: the student knows only the result of the suite's method.
    private TracedCall? LastAnswered(List<OperationAction> actions)
    {
        var last = actions.Where(action => action.Fate == CallFate.Answered).MaxBy(action => action.Call!.Answer!.Id);
        return last is { SuiteResult: null } ? last.Call!.AsAnswered(_index) : null;
    }

    // The reply to this call has a separate row, so the row of the call leaves it out.
    private static List<OperationAction> WithoutReplyOf(TracedCall? call, List<OperationAction> actions) =>
        actions.ConvertAll(action => action.Event == call?.Send ? action with { Fate = CallFate.None } : action);

    private static bool IsExitOfStudent(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.None };

    private static bool IsExitOfSuite(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.FromSuite };
}
