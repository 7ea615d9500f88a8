using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Adds rows to a failure report that show where a wrong result came from: the line that returned it, the calls that led to it,
/// and the server that answered.</summary>
/// <remarks>
/// <para>For example, a get misses an earlier put. <see cref="ResultRows"/> shows that <c>GetAsync returns ""</c>, that the server
/// <c>answers Get with GetReply(Value=""), without asking another server</c>, and the get's <i>actions</i>: its remote calls and file
/// accesses. <see cref="EarlierWriteRows"/> then shows how the put was answered.</para>
/// <para>The delicate part is whom to blame. The report may mark a row as the likely bug if it has the kind <see cref="FactKind.Result"/>
/// and is not demoted to <c>Background</c>. So only code that decided the result may get such a row, and not code that forwarded it.
/// <c>IsCited</c> assigns no blame, and only makes the report quote the row's source code. Run <c>WrongAnswerTests</c> after a
/// change.</para>
/// <para>A method call is traced with one of three pairs of events:</para>
/// <code>
/// Invoke, Return     a client's recorded operation, such as a get
/// Called, Returned   a call that the scenario made directly on a node, and whose result proved wrong
/// Enter, Exit        any call of a method of the lab's interfaces; such a pair can also occur inside the other two
/// </code>
/// </remarks>
internal sealed class ResultOriginFinder(FailureScene scene)
{
    private const int OtherOperationsMax = 3;

    private readonly RunIndex _index = scene.Index;
    private readonly ActionExtractor _actions = new(scene.Index);
    private readonly CallTree _tree = new(scene.Index, scene.Formatter);
    private readonly ReplyRows _replies = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // FollowedOperation is the work whose calls the report should list. After a timeout, the chain of waits may list them already.
        if (scene.FollowedOperation is not { } operation || operation == scene.Chain?.Operation)
            return [];
        // scene.Operation is set if a result is wrong or missing, and is then the same as operation. It has an End if the result is wrong.
        // For other failures, such as an exception, just list the calls.
        bool hasWrongResult = scene.IsFailedCheck && scene.Operation?.End is not null;
        if (!hasWrongResult)
            return [.. Title(operation), .. _tree.Rows(_actions.OfOperation(operation))];

        List<Evidence> resultRows = [.. ResultRows(operation)];
        // For a client's operation, the recorded history of reads and writes identifies the earlier write. A method that the scenario
        // called directly on a node has no such history, so the write is inferred from the earlier calls.
        bool isDirectCall = operation.Begin.Event == EventKind.Called;
        var earlierRows = isDirectCall ? EarlierDirectCallRows(operation, resultRows) : EarlierWriteRows(operation);
        // A check can object to several operations, such as two puts of which only one may succeed.
        var others = _index.Operations.Where(other => other.Conflict is not null && other != operation).TakeLast(OtherOperationsMax);
        return [.. resultRows, .. earlierRows, .. others.SelectMany(OutcomeRow)];
    }

    // Shows how an operation ended, without blame. An operation that has not returned is shown by its beginning.
    private IEnumerable<Evidence> OutcomeRow(TracedOperation operation) =>
        operation.End is not null && _actions.ReturnsOf(operation) is [_, ..] exits
            ? exits.Select(exit => new Evidence($"{exit.Type} {scene.Formatter.DescribeReturn(exit)}", exit))
            : Title(operation);

    // For example: begins its put of "k", which takes 2 s. A direct call of the scenario or a worker's task gets no title.
    private IEnumerable<Evidence> Title(TracedOperation operation)
    {
        string time = operation.End is { Event: EventKind.Return or EventKind.Exit } end
            ? $", which takes {FormatDuration(end.At - operation.Begin.At)}"
            : "";
        bool getsTitle = operation.Begin.Event is EventKind.Invoke or EventKind.Enter;
        return getsTitle ? [new($"begins {scene.Formatter.NameOperation(operation)}{time}", operation.Begin)] : [];
    }

    // The rows for the operation's return, for the last reply that it got, and for its calls. If it sent nothing, the result of its last
    // call into the test suite is shown instead.
    private IEnumerable<Evidence> ResultRows(TracedOperation operation)
    {
        var actions = _actions.OfOperation(operation);
        var events = _actions.EventsOf(operation);
        var lastCall = LastAnswered(actions);
        var rows = _actions.ReturnsOf(operation).ConvertAll(exit => ReturnRow(operation, exit, hasReply: lastCall is not null));
        if (actions.Count == 0)
            return [.. rows, .. events.Where(IsExitOfSuite).TakeLast(1).Select(SuiteReturnRow)];
        if (lastCall is not null)
            rows.Add(ReplyRow(operation, lastCall));
        return [.. rows, .. _tree.Rows(WithoutReplyOf(lastCall, actions))];
    }

    private Evidence ReturnRow(TracedOperation operation, TraceEvent exit, bool hasReply)
    {
        // The client's own code can decide the result of a write, as when it returns Maybe after a resend. So quote that line.
        var row = new Evidence($"{exit.Type} {scene.Formatter.DescribeReturn(exit)}", exit)
        {
            Kind = FactKind.Result,
            IsCited = !operation.IsRead,
        };
        // In a read, the client merely forwards the server's reply. Background keeps the row from being blamed, in spite of its kind.
        return operation.IsRead && hasReply ? row with { Relevance = Relevance.Background, Source = null } : row;
    }

    private Evidence ReplyRow(TracedOperation operation, TracedCall call)
    {
        var row = _replies.RowOf(call, call.Send.Type!);
        // The reply to a read may be blamed if the server didn't first confirm with its peers. Any other reply is quoted without blame.
        bool isSuspect = operation.IsRead && !_replies.IsConfirmed(call);
        return isSuspect ? row with { Kind = FactKind.Result } : row with { IsCited = true };
    }

    private Evidence SuiteReturnRow(TraceEvent exit) => new($"its call of {exit.Type} {scene.Formatter.DescribeReturn(exit)}", exit);

    // The rows for the earlier write that the wrong result should have reflected: the reply to that write, and its calls. WriteBefore
    // prefers an earlier operation that the check also marked as wrong, and otherwise takes the last write of the key that was read.
    private IEnumerable<Evidence> EarlierWriteRows(TracedOperation wrong)
    {
        if (OperationLocator.WriteBefore(_index, wrong) is not { } write)
            return [];
        var actions = _actions.OfOperation(write);
        if (LastAnswered(actions) is not { } lastCall)
            return [];
        // Count how often the write may have been executed: the arrivals of the answered request, which the network may have duplicated,
        // plus those of all unanswered attempts. A file access has no Call, and counts as 0.
        int arrivals = actions.Where(action => action.Call?.Send == lastCall.Send || action.Fate != CallFate.Answered)
            .Sum(action => action.Call?.Events.Count(arrival => arrival.Event == EventKind.Receive) ?? 0);
        // One background row is enough if the write arrived once, the check didn't object to it, and the server waited for its peers.
        bool isOrdinary = arrivals == 1 && !write.IsWrong && _replies.IsConfirmed(lastCall);
        if (isOrdinary)
            return [_replies.RowOf(lastCall, $"an earlier {FormatMessage(lastCall.Send)}") with { Relevance = Relevance.Background }];
        var reply = _replies.RowOf(lastCall, $"an earlier {lastCall.Send.Type} of {scene.Formatter.NameNode(lastCall.Caller)}");
        return [reply, .. _tree.Rows(WithoutReplyOf(lastCall, actions))];
    }

    // A method that returns a value is taken to be a read. A method without a result can only have been called to change something, so the
    // node's last such call is taken to be the write that the wrong call should have seen.
    private IEnumerable<Evidence> EarlierDirectCallRows(TracedOperation wrong, List<Evidence> shownRows)
    {
        bool hasResult = _actions.EventsOf(wrong).FindLast(IsExitOfStudent)?.Value is not null;
        if (!hasResult)
            return [];
        var earlier = _index.Events.Where(happened => happened.Id < wrong.Begin.Id && happened.Node == wrong.Begin.Node);
        if (earlier.LastOrDefault(happened => IsExitOfStudent(happened) && happened.Value is null) is not { } exit)
            return [];
        // The trace has no operation for that call, so build one that begins with the first event of the call's activity (logical thread).
        var write = new TracedOperation(_index.ActivityEventsOf(exit.Activity, exit.Node).First()) { End = exit };
        var rows = _tree.Rows(_actions.OfOperation(write)).Where(row => shownRows.TrueForAll(shown => shown.Event != row.Event));
        return rows.Prepend(new Evidence($"{exit.Type} returns", exit) { IsCited = true });
    }

    // Returns the call that was answered last; null if there is none, or if the student's code never saw its reply.
    private TracedCall? LastAnswered(List<OperationAction> actions)
    {
        var last = actions.Where(action => action.Fate == CallFate.Answered).MaxBy(action => action.Call!.ReplyArrival!.Id);
        // SuiteResult is set if a method of the test suite made the call, and passed on only its own result. AsAnswered drops the events of
        // duplicates of the request.
        return last is { SuiteResult: null } ? last.Call!.AsAnswered(_index) : null;
    }

    // A call's row normally ends with its fate, such as the reply that it got. The reply to "call" has a row of its own, so clear its fate.
    private static List<OperationAction> WithoutReplyOf(TracedCall? call, List<OperationAction> actions) =>
        actions.ConvertAll(action => action.Event == call?.Send ? action with { Fate = CallFate.None } : action);

    private static bool IsExitOfStudent(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.None };

    private static bool IsExitOfSuite(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.FromSuite };
}
