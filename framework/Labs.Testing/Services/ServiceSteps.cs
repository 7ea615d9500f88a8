using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps in which the clients of a declared service call its operations, and the way to draw them.</summary>
internal sealed class ServiceSteps : ICallDraw
{
    private const int AttemptsMax = 5;

    private readonly Dice _dice;
    private readonly ServiceDeclaration _service;
    private readonly ServiceHistory _history;
    private readonly Func<NodeHandle, bool> _isReady;
    private readonly Dictionary<ServiceOperation, Action<object?[]>> _steps = [];

    // The operations that are drawn to see the state, and to change it. An observer, such as pop(), may change the state, too.
    private readonly List<ServiceOperation> _observers;
    private readonly List<ServiceOperation> _changers;

    private readonly List<(ServiceOperation Operation, object?[] Values)> _drawn = [];
    private readonly Dictionary<SimulatedNode, SimulatedNode> _lastRepliers = [];
    private IReadOnlyList<ServiceOperation> _changersOfRound;
    private int _observerPercent;
    private int _againPercent;
    private bool _followsKey;

    public ServiceSteps(
        SearchParts search,
        Dice dice,
        ServiceDeclaration service,
        ModelFacts facts,
        IReadOnlyList<NodeHandle> clients,
        Func<NodeHandle, bool> isReady,
        Action<NodeHandle, Func<Task>> operate)
    {
        (_dice, _service, _history, Clients, _isReady) = (dice, service, service.History, clients, isReady);
        Inputs = new InputDraw(dice, service.Timeout);
        var word = StepWord.OneOf(clients);
        foreach (var operation in service.Operations)
        {
            string sentence = $"{{}} calls {operation.Name}({string.Join(", ", operation.Words.Select(_ => "{}"))})";
            _steps[operation] = search.Steps.Define(sentence, [word, .. operation.PlanWords], values =>
            {
                var client = (NodeHandle)values[0]!;
                if (isReady(client))
                    search.Faults.Timeline?.Add(TimelineEntry.OfCall(client.Node, search.World.Now, values));
                operate(client, () => _history.Begin(client, operation, _history.Known.Resolve(client.Id, operation, values[1..])).Ended);
            });
        }

        Await = search.Time.DefineAwait(word, isReady);
        _observers = Preferring(operation => operation.IsObserver, operation => operation.Role == OperationRole.Update);
        _changersOfRound = _changers = Preferring(
            operation => !operation.IsObserver && facts.Changing.Contains(operation.Name),
            operation => operation.Role != OperationRole.Read);

        List<ServiceOperation> Preferring(Func<ServiceOperation, bool> best, Func<ServiceOperation, bool> otherwise) =>
            [.. service.Operations.Where(service.Operations.Any(best) ? best : otherwise)];
    }

    public IReadOnlyList<NodeHandle> Clients { get; }

    public InputDraw Inputs { get; }

    /// <summary>Whether the last ready client should avoid a call that the model lets wait, because that would end the work.</summary>
    public bool MayBlock { get; init; }

    public Action<NodeHandle, TimeSpan> Await { get; }

    public List<NodeHandle> Reserved { get; } = [];

    public bool HasCalls => true;

    public bool HasTexts => _service.Operations.Any(operation => operation.Words.Any(word => word.HasTexts));

    public int Drawn => _drawn.Count;

    public NodeHandle? Waiting => _history.Waiting.FirstOrDefault()?.Client;

    public bool IsWaiting(NodeHandle client) => _history.Waiting.Any(call => call.Client == client);

    /// <summary>Notes which server answers a client.</summary>
    public void Notice(SearchPoint point)
    {
        if (point.Message is { IsReply: true } reply && _service.Servers.Nodes.Contains(reply.From) && reply.To.IsClient)
            _lastRepliers[reply.To] = reply.From;
    }

    /// <summary>Returns the server that has answered last.</summary>
    public SimulatedNode? Busiest()
    {
        var last = _history.Calls.Where(call => call.Answer is not null).MaxBy(call => call.Entry.Return);
        return last is null ? null : _lastRepliers.GetValueOrDefault(last.Client.Node);
    }

    public Scope FollowKey()
    {
        bool before = _followsKey;
        _followsKey = true;
        return new Scope(() => _followsKey = before);
    }

    public void DrawStyle() => (_observerPercent, _againPercent, _changersOfRound) =
        (_dice.Pick(DeclaredOdds.Observers), _dice.Pick(DeclaredOdds.SameCallAgain), _dice.SomeOf(_changers));

    public NodeHandle? AnyReady() => Clients.Except(Reserved).Where(_isReady).ToList() is [_, ..] ready ? _dice.Pick(ready) : null;

    /// <summary>Draws a call of a client: a write, an observer, or any if <paramref name="isWrite"/> is null.</summary>
    /// <remarks>With <see cref="MayBlock"/>, a call that could block the last ready client is drawn again, from all kinds of
    /// operation.</remarks>
    public void Draw(NodeHandle? client, bool? isWrite = null, TimeSpan within = default)
    {
        for (int attempt = 0; attempt < AttemptsMax && CanCall(client); attempt++)
        {
            var operation = attempt == 0 ? DrawOperation(isWrite, _changersOfRound) : DrawOperation(isWrite: null, _changers);
            object?[] newValues = Inputs.Draw(operation, _followsKey ? LastChange() : null);
            object?[]? earlierValues = DrawEarlierValues(operation);
            object?[] values = earlierValues ?? newValues;
            if (CouldBlockLastClient(client!, operation, values))
                continue;
            if (earlierValues is null)
                DrawPrerequisites(client!, operation, values, within);
            Call(client!, operation, values, within);
            return;
        }
    }

    /// <summary>Calls the steps of a small situation, without random choices.</summary>
    public void Example()
    {
        foreach (var (i, operation) in _observers.Prepend(_changers[0]).Index())
        {
            _steps[operation]([Clients[i % Clients.Count], .. ExampleInput.For(operation.PlanWords)]);
            Await(Clients[i % Clients.Count], _service.ProgressLimit);
        }
    }

    private bool CanCall(NodeHandle? client) =>
        client is not null && _isReady(client) && _drawn.Count < DeclaredOdds.OperationsMax && _history.Room.CheckForOperation();

    private ServiceOperation DrawOperation(bool? isWrite, IReadOnlyList<ServiceOperation> changers)
    {
        if (isWrite is null && _dice.Chance(DeclaredOdds.AnyOperation))
            return _dice.Pick(_service.Operations);
        bool changes = isWrite ?? !_dice.Chance(_observerPercent);
        return _dice.Pick(changes ? changers : _observers);
    }

    private PastCall? LastChange() =>
        _history.Calls.LastOrDefault(call => !call.Entry.IsRead) is { } last ? new PastCall(last.Operation, last.Input) : null;

    // Sometimes a call has the same values as one of the operation's last two. Returns null if this one doesn't.
    private object?[]? DrawEarlierValues(ServiceOperation operation)
    {
        var earlier = _drawn.FindAll(call => call.Operation == operation);
        return earlier.Count > 0 && _dice.Chance(_againPercent) ? _dice.Pick(earlier.TakeLast(2).ToList()).Values : null;
    }

    private bool CouldBlockLastClient(NodeHandle client, ServiceOperation operation, object?[] values)
    {
        if (!MayBlock || Clients.Count(_isReady) != 1)
            return false;
        var call = operation.Begin(0, _history.Known.Resolve(client.Id, operation, values), 0);
        return _history.JudgeBlocking(call) != BlockVerdict.OneMustReturn;
    }

    // The last call that may concern a key. An operation without keys concerns them all.
    private ServiceCall? LastCallAbout(string? key) =>
        _history.Calls.LastOrDefault(call => (call.Operation.KeyOf(call.Input) ?? key) == key || key is null);

    // A call that needs an earlier result, such as a version, succeeds only if that result is fresh. So the operation that returns it may
    // be called first, unless nothing has happened to the key yet, or the key's last call has just returned that result.
    private void DrawPrerequisites(NodeHandle client, ServiceOperation operation, object?[] values, TimeSpan within)
    {
        string? key = operation.KeyOf(values);
        foreach (string name in operation.Words.Select(word => word.Source?.Operation).OfType<string>())
        {
            var last = LastCallAbout(key);
            if (last is null || (last.Operation.Name == name && last.Answer is not null) || !_dice.Chance(DeclaredOdds.LearnFirst))
                continue;
            var source = _service.Operations.First(other => other.Name == name);
            Call(client, source, Inputs.Draw(source, new PastCall(operation, values)), within);
        }
    }

    private void Call(NodeHandle client, ServiceOperation operation, object?[] values, TimeSpan within)
    {
        if (!CanCall(client))
            return;
        _drawn.Add((operation, values));
        _steps[operation]([client, .. values]);
        if (within > TimeSpan.Zero && !_isReady(client))
            Await(client, within);
    }
}
