using Labs.Checking;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Performs and records the clients' calls to a service during one trial, and checks at the end that a single copy of the service
/// could have given the same answers (linearizability).</summary>
/// <remarks>
/// <para>A call of <c>get(k)</c> goes through these stages:</para>
/// <list type="number">
/// <item><see cref="Begin"/> records its start time, and runs it on the client's node. The call is now <i>open</i>.</item>
/// <item><see cref="PerformAsync"/> records the answer and the return time. If the client crashes first, the call may or may not have taken
/// effect, so it stays open forever. An open call whose client hasn't crashed is <i>waiting</i>.</item>
/// <item>When the trial ends, <see cref="Check"/> compares all calls with the <i>model</i>, the lab's sequential specification. It runs
/// even after a timeout, so that a wrong answer can't hide behind a milder failure.</item>
/// </list>
/// <para>Each call must be recorded before it starts, and must never be removed. Otherwise a correct answer that shows its effect would
/// look wrong. Check a change with <c>ServiceTests</c> and <c>ServiceVerdictTests</c>.</para>
/// </remarks>
internal sealed class ServiceHistory
{
    // When the check fails, the checker reports the longest order of operations that the model allows. The trace shows only this many
    // operations from the end of that order.
    private const int TracedOrderLengthMax = 20;

    private readonly ServiceDeclaration _service;
    private readonly World _world;
    private readonly List<ServiceCall> _calls = [];
    private readonly List<ServiceCall> _openCalls = [];

    public ServiceHistory(ServiceDeclaration service)
    {
        (_service, _world, Known) = (service, service.Cluster.World, new KnownResults(service.Operations));
        Budget = new HistoryBudget((CustomSearchModel)service.Model.SearchModel!, _calls);
        _world.AtAnyEnd(Check);
    }

    public IReadOnlyList<ServiceCall> Calls => _calls;

    /// <summary>The returned values, such as versions, that later calls can take as input.</summary>
    public KnownResults Known { get; }

    /// <summary>Says whether the history can grow further without becoming too expensive to check.</summary>
    public HistoryBudget Budget { get; }

    /// <summary>The calls that have not returned, and whose clients are still waiting for them.</summary>
    public IEnumerable<ServiceCall> WaitingCalls => _openCalls.Where(call => !call.Ended.IsCompleted);

    /// <summary>Makes a call and waits for its answer. If the cluster has an operation timeout (<c>Patience</c>), exceeding it fails the
    /// trial.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public async Task<ServiceAnswer> CallWithPatienceAsync(NodeHandle client, ServiceOperation operation, object?[] input)
    {
        var call = Begin(client, operation, input);
        if (_service.Cluster.Patience is { } patience)
        {
            // The rule supplies the time limit and the wording of the failure. If the scenario has set only a time, borrow the wording of
            // the rule for answers after the faults.
            var rule = _service.Cluster.PatienceRule ?? _service.Rules.AfterFaults with { Limit = patience };
            await _service.Cluster.WithinAsync(rule, "an operation to return", $"{call}", call.Ended);
        }

        await call.Ended;
        return call.Answer ?? throw new NodeDownException(client.Node.Address);
    }

    /// <summary>Starts a call and records it, without waiting for its answer.</summary>
    /// <exception cref="InvalidOperationException">The client is still busy with another call.</exception>
    public ServiceCall Begin(NodeHandle client, ServiceOperation operation, object?[] input)
    {
        // A call from before the client's last crash doesn't make the client busy.
        if (WaitingCalls.FirstOrDefault(other =>
            other.Client == client && other.Incarnation == client.Node.Incarnation && client.IsUp) is { } busy)
            throw new InvalidOperationException($"{busy}, and has no answer yet; a client does one operation at a time");
        // Fill in the client's number for any parameter that stands for the caller.
        input = operation.WithCaller(client.Id, input);
        // NextMoment never returns the same time twice, so calls and returns at the same virtual instant keep their order.
        var call = new ServiceCall(client, operation, input, operation.CreateEntry(client.Id, input, _world.NextMoment().Ticks));
        Budget.ChargeCall(operation.Role, _openCalls.Count(other => !other.Entry.IsRead));
        _calls.Add(call);
        _openCalls.Add(call);
        call.CallEventNumber = Note(call, EventKind.Invoke);
        call.Ended = PerformAsync(call);
        return call;
    }

    /// <summary>Fails the trial if the calls are not linearizable.</summary>
    private void Check() =>
        // If the check fails, "found" gets the evidence. It is the overload Note(Contradiction).
        Expect.Linearizable(_world, _service.Model, _calls.Select(call => call.Entry), _service.Rules.Linearizable.Describe, found: Note);

    /// <summary>Decides whether all waiting calls may be legitimately blocked, like <c>take()</c> on an empty queue.</summary>
    /// <remarks>The real state of the service is unknown, so the question is put to the linearizability checker. The waiting calls are
    /// replaced by an artificial read at the end of the history, which is legal only in a state that blocks them all. For <c>take()</c>,
    /// that read means "the queue is empty". After a completed <c>push(x)</c> and nothing else, no order allows it, so the call must
    /// return.</remarks>
    /// <param name="plannedCall">A call that has not begun yet, but should be treated as waiting too; or null.</param>
    public BlockVerdict JudgeBlocking(Operation? plannedCall = null)
    {
        var waiting = WaitingCalls.ToList();
        // Only updates, which have a result and may change the state, can block. The model always allows a plain read or write.
        if (waiting.Exists(call => call.Operation.Role != OperationRole.Update))
            return BlockVerdict.OneMustReturn;
        // A ModelCall is the model's view of a call. Its Outcomes function lists the allowed pairs of result and next state for a given
        // state. An empty list means that the call blocks there.
        var modelCalls = waiting.Select(call => call.Entry).Append(plannedCall).OfType<Operation>()
            .Select(entry => entry.ModelCall!).ToList();
        if (modelCalls is not [var first, ..])
            return BlockVerdict.AllMayWait;
        // Recorded times can be slightly ahead of the clock, and the artificial read must come after all of them.
        long now = Math.Max(_world.Now.Ticks, _calls.Select(call => call.Entry.Return ?? call.Entry.Call).DefaultIfEmpty().Max()) + 1;
        // The artificial read touches the keys of all waiting calls. An empty list of keys stands for the whole state.
        var readInModel = first with
        {
            IsRead = true,
            Keys = modelCalls.Exists(call => call.Keys.Length == 0) ? [] : [.. modelCalls.SelectMany(call => call.Keys)],
            Outcomes = state => modelCalls.Exists(call => call.Outcomes(state).Any()) ? [] : [("", state)],
        };
        // It belongs to no client (-1), begins and returns at the same time, and has the empty result that its Outcomes allow.
        var artificialRead =
            new Operation(-1, OperationKind.Defined, readInModel.Keys.FirstOrDefault(""), now, now) { Value = "", ModelCall = readInModel };
        // Split divides a history into groups that can't affect each other, because they share no keys. Check only the artificial read's
        // group.
        var relatedOperations =
            _service.Model.SearchModel!.Split(new History([.. _calls.Except(waiting).Select(call => call.Entry), artificialRead]))
            .First(group => group.Any(entry => ReferenceEquals(entry, artificialRead)));
        // Budget stops the workload when a check costs about OrdersMax states, but the final checks add more calls. The factor is a
        // heuristic: a larger one gives fewer Undecided verdicts, but each question can take longer.
        var limit = new CheckLimit { StatesMax = 100 * HistoryBudget.OrdersMax };
        var verdict = new LinearizabilityChecker(_service.Model).Check(new History(relatedOperations), limit).Verdict;
        return verdict switch
        {
            CheckVerdict.Ok => BlockVerdict.AllMayWait,
            CheckVerdict.Unknown => BlockVerdict.Undecided,
            _ => BlockVerdict.OneMustReturn,
        };
    }

    private async Task PerformAsync(ServiceCall call)
    {
        ServiceAnswer? answer = null;
        try
        {
            // The clerk is the student's client object. CallAsync turns the result into text while still on the client's node, so the
            // student's code can't alter it afterwards.
            await call.Client.Node.InvokeAsync(async (object clerk) => { answer = await call.Operation.CallAsync(clerk, call.Input); });
        }
        catch (NodeDownException)
        {
            // The client has crashed. The operation may or may not have taken effect, so the call stays open.
            return;
        }

        call.Answer = answer;
        call.Entry = call.Entry with { Return = _world.NextMoment().Ticks, Value = answer!.Text };
        _openCalls.Remove(call);
        // Learn runs a function of the lab's author, which may throw. This task may never be awaited, so the exception could get lost.
        // SuiteCode.Run ends the trial with it instead.
        _world.SuiteCode.Run(() => Learn(call, answer));
        call.ReturnEventNumber = Note(call, EventKind.Return);
    }

    private void Learn(ServiceCall call, ServiceAnswer answer)
    {
        try
        {
            Known.Learn(call.Client.Id, call.Operation, call.Input, answer);
        }
        catch (Exception error)
        {
            SuiteErrors.AttachContext(error, $"ResultOf, after the operation '{call.Operation.Name}' returned {Shortening.InMiddle(answer.Text)}");
            throw;
        }
    }

    // Adds the evidence for a failed check to the trace: the end of the longest legal order, and the operation that can't follow it.
    private void Note(Contradiction found)
    {
        for (int i = Math.Max(0, found.Prefix.Count - TracedOrderLengthMax); i < found.Prefix.Count; i++)
            Note(CallOf(found.Prefix[i]), EventKind.Order, $"{i + 1} of {found.Prefix.Count} in the longest legal order: ", i + 1);
        Note(CallOf(found.Blocked), EventKind.Conflict, "doesn't fit into any legal order: ");

        ServiceCall CallOf(Operation entry) => _calls.First(call => ReferenceEquals(call.Entry, entry));
    }

    // Adds an event about a call to the trace, and returns the event's number, or 0 if the run isn't traced. 'finding' is a prefix for the
    // text. 'place' is the call's position in the longest legal order, counted from 1, or 0 for other kinds of event.
    private int Note(ServiceCall call, EventKind kind, string finding = "", int place = 0)
    {
        if (!_world.Tester.IsLogging)
            return 0;
        string told = call.Answer is null ? "" : Shortening.InMiddle(call.Answer.Text);
        string text = $"{finding}{call}{(call.Answer is null ? "" : $", and is told {told}")}";
        // An operation's event reuses fields that are named for messages: Type holds the key, and Call and Cause link to the events of the
        // call's start and return.
        return _world.NoteOperation(TraceEvent.Of(_world.Now, call.Client.Node.Address, kind, text) with
        {
            Type = call.Entry.Key,
            Call = call.CallEventNumber,
            Cause = call.ReturnEventNumber,
            Operation = new OperationDetail { Told = told, Place = place },
        });
    }
}

/// <summary>Whether the model allows the waiting calls to stay unanswered.</summary>
internal enum BlockVerdict
{
    /// <summary>The history allows no state in which all of the calls would block.</summary>
    OneMustReturn,

    /// <summary>The history allows a state in which all of the calls would block.</summary>
    AllMayWait,

    /// <summary>The checker reached its limit before it could tell.</summary>
    Undecided,
}

/// <summary>One call of an operation by a client.</summary>
internal sealed class ServiceCall(NodeHandle client, ServiceOperation operation, object?[] input, Operation entry)
{
    public NodeHandle Client => client;

    /// <summary>What was called, such as <c>get</c>. The type named <c>Operation</c> is something else: see <see cref="Entry"/>.</summary>
    public ServiceOperation Operation => operation;

    public object?[] Input => input;

    /// <summary>The client's incarnation at the time of the call.</summary>
    public int Incarnation { get; } = client.Node.Incarnation;

    /// <summary>The call as the linearizability checker sees it. On return, it is replaced by a copy that has the return time and the
    /// result.</summary>
    public Operation Entry { get; set; } = entry;

    /// <summary>The answer; null until the call has returned.</summary>
    public ServiceAnswer? Answer { get; set; }

    /// <summary>A task that completes when the call returns, or its client crashes.</summary>
    public Task Ended { get; set; } = Task.CompletedTask;

    /// <summary>The number of the trace event for the start of the call, or 0 if there is none.</summary>
    public int CallEventNumber { get; set; }

    /// <summary>The number of the trace event for the return, or 0 if there is none.</summary>
    public int ReturnEventNumber { get; set; }

    public override string ToString() => $"{client} calls {OperationText.Call(Entry)}";
}
