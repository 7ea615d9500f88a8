using Labs.Checking;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets the clients of a declared service call its operations, records them, and checks them at any end of the trial.</summary>
internal sealed class ServiceHistory
{
    private const int PlacesMax = 20;

    private readonly ServiceDeclaration _service;
    private readonly World _world;
    private readonly List<ServiceCall> _calls = [];
    private readonly List<ServiceCall> _open = [];

    public ServiceHistory(ServiceDeclaration service)
    {
        (_service, _world, Known) = (service, service.Cluster.World, new KnownResults(service.Operations));
        Room = new HistoryRoom((CustomSearchModel)service.Model.Orders!, _calls);
        _world.AtAnyEnd(Check);
    }

    public IReadOnlyList<ServiceCall> Calls => _calls;

    public KnownResults Known { get; }

    public HistoryRoom Room { get; }

    /// <summary>The calls whose clients wait for an answer.</summary>
    public IEnumerable<ServiceCall> Waiting => _open.Where(call => !call.Ended.IsCompleted);

    /// <summary>Lets a client call an operation within the cluster's patience, if that is set.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public async Task<ServiceAnswer> CallWithPatienceAsync(NodeHandle client, ServiceOperation operation, object?[] input)
    {
        var call = Begin(client, operation, input);
        if (_service.Cluster.Patience is { } patience)
        {
            var rule = _service.Cluster.PatienceRule ?? _service.Rules.AfterFaults with { Limit = patience };
            await _service.Cluster.WithinAsync(rule, "an operation to return", $"{call}", call.Ended);
        }

        await call.Ended;
        return call.Answer ?? throw new NodeDownException(client.Node.Address);
    }

    public ServiceCall Begin(NodeHandle client, ServiceOperation operation, object?[] input)
    {
        if (Waiting.FirstOrDefault(other => other.Client == client && other.Life == client.Node.Incarnation && client.IsUp) is { } busy)
            throw new InvalidOperationException($"{busy}, and has no answer yet; a client does one operation at a time");
        input = operation.CalledBy(client.Id, input);
        var call = new ServiceCall(client, operation, input, operation.Begin(client.Id, input, _world.NextMoment().Ticks));
        Room.NoteCall(operation.Role, _open.Count(other => !other.Entry.IsRead));
        _calls.Add(call);
        _open.Add(call);
        call.Began = Note(call, EventKind.Invoke);
        call.Ended = PerformAsync(call);
        return call;
    }

    /// <summary>Fails the run if the operations are not linearizable.</summary>
    private void Check() =>
        Expect.Linearizable(_world, _service.Model, _calls.Select(call => call.Entry), _service.Rules.Linearizable.Describe, found: Note);

    /// <summary>Decides whether the service may be in a state in which the model lets none of the waiting calls return.</summary>
    /// <param name="more">A further call that is about to begin, if any.</param>
    public BlockVerdict JudgeBlocking(Operation? more = null)
    {
        var waiting = Waiting.ToList();
        if (waiting.Exists(call => call.Operation.Role != OperationRole.Update))
            return BlockVerdict.OneMustReturn;
        var calls = waiting.Select(call => call.Entry).Append(more).OfType<Operation>().Select(entry => entry.Meaning!).ToList();
        if (calls is not [var first, ..])
            return BlockVerdict.AllMayWait;
        long now = Math.Max(_world.Now.Ticks, _calls.Select(call => call.Entry.Return ?? call.Entry.Call).DefaultIfEmpty().Max()) + 1;
        // The question becomes one more read, which is legal only in such a state.
        var blocked = first with
        {
            IsRead = true,
            Keys = calls.Exists(call => call.Keys.Length == 0) ? [] : [.. calls.SelectMany(call => call.Keys)],
            Outcomes = state => calls.Exists(call => call.Outcomes(state).Any()) ? [] : [("", state)],
        };
        var question =
            new Operation(-1, OperationKind.Defined, blocked.Keys.FirstOrDefault(""), now, now) { Value = "", Meaning = blocked };
        var related = _service.Model.Orders!.Split(new History([.. _calls.Except(waiting).Select(call => call.Entry), question]))
            .First(group => group.Any(entry => ReferenceEquals(entry, question)));
        var limit = new CheckLimit { StatesMax = 100 * HistoryRoom.OrdersMax };
        var verdict = new LinearizabilityChecker(_service.Model).Check(new History(related), limit).Verdict;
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
            // The text is written on the client's node, so the student's code can't change the result afterwards.
            await call.Client.Node.InvokeAsync(async (object clerk) => { answer = await call.Operation.CallAsync(clerk, call.Input); });
        }
        catch (NodeDownException)
        {
            // The operation may have had its effect, or not.
            return;
        }

        call.Answer = answer;
        call.Entry = call.Entry with { Return = _world.NextMoment().Ticks, Value = answer!.Text };
        _open.Remove(call);
        // The lab's function may throw, and this task may never be awaited.
        _world.SuiteCode.Run(() => Learn(call, answer));
        call.Returned = Note(call, EventKind.Return);
    }

    private void Learn(ServiceCall call, ServiceAnswer answer)
    {
        try
        {
            Known.Learn(call.Client.Id, call.Operation, call.Input, answer);
        }
        catch (Exception error)
        {
            SuiteErrors.NotePlace(error, $"ResultOf, after the operation '{call.Operation.Name}' returned {Shortening.InMiddle(answer.Text)}");
            throw;
        }
    }

    // Shows the evidence in the trace: the place of each operation in the longest legal order, and the operation that doesn't fit.
    private void Note(Contradiction found)
    {
        for (int i = Math.Max(0, found.Prefix.Count - PlacesMax); i < found.Prefix.Count; i++)
            Note(CallOf(found.Prefix[i]), EventKind.Order, $"{i + 1} of {found.Prefix.Count} in the longest legal order: ", i + 1);
        Note(CallOf(found.Blocked), EventKind.Conflict, "doesn't fit into any legal order: ");

        ServiceCall CallOf(Operation entry) => _calls.First(call => ReferenceEquals(call.Entry, entry));
    }

    private int Note(ServiceCall call, EventKind kind, string finding = "", int place = 0)
    {
        if (!_world.Tester.IsLogging)
            return 0;
        string told = call.Answer is null ? "" : Shortening.InMiddle(call.Answer.Text);
        string text = $"{finding}{call}{(call.Answer is null ? "" : $", and is told {told}")}";
        return _world.NoteOperation(TraceEvent.Of(_world.Now, call.Client.Node.Address, kind, text) with
        {
            Type = call.Entry.Key,
            Call = call.Began,
            Cause = call.Returned,
            Operation = new OperationDetail { Told = told, Place = place },
        });
    }
}

/// <summary>What the model says about the calls that wait for an answer.</summary>
internal enum BlockVerdict
{
    OneMustReturn,
    AllMayWait,
    Undecided,
}

/// <summary>One call of an operation by a client.</summary>
internal sealed class ServiceCall(NodeHandle client, ServiceOperation operation, object?[] input, Operation entry)
{
    public NodeHandle Client => client;

    public ServiceOperation Operation => operation;

    public object?[] Input => input;

    /// <summary>The client's incarnation at the time of the call.</summary>
    public int Life { get; } = client.Node.Incarnation;

    /// <summary>The call as the checker sees it.</summary>
    public Operation Entry { get; set; } = entry;

    /// <summary>The answer; null until the call has returned.</summary>
    public ServiceAnswer? Answer { get; set; }

    /// <summary>A task that completes when the call returns, or its client crashes.</summary>
    public Task Ended { get; set; } = Task.CompletedTask;

    /// <summary>The trace event of the call; 0 if there is none.</summary>
    public int Began { get; set; }

    /// <summary>The trace event of the return; 0 if there is none.</summary>
    public int Returned { get; set; }

    public override string ToString() => $"{client} calls {OperationText.Call(Entry)}";
}
