using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates the load for a randomized test of a service: which client calls which operation, and with which arguments.</summary>
/// <remarks>
/// <para>Independent random calls would rarely interact, so the choices are biased towards calls that expose bugs. For a store with
/// versioned values, <see cref="DrawCall"/> might go like this:</para>
/// <list type="number">
/// <item>It picks an operation: <c>put</c>.</item>
/// <item>It picks the arguments, sometimes by repeating a recent call: key k, value x, and "the newest version".</item>
/// <item>The put needs a fresh version to succeed, so usually the step <c>client 0 calls get(k)</c> runs first.</item>
/// <item>If the client is ready again, the step with the put runs.</item>
/// </list>
/// <para>The steps are recorded as the trial's <i>plan</i>. A replay runs only the plan, without the <c>Draw</c> methods. So everything
/// that affects the service must happen inside a step, which the constructor defines.</para>
/// <para>Adding, removing or reordering a random choice changes the plan that a seed produces. Then raise
/// <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c> to check that known bugs are still found. For
/// other changes, run <c>ServiceTests</c>.</para>
/// </remarks>
internal sealed class ServiceCallGenerator : ICallGenerator
{
    // How often DrawCall tries to find a call that doesn't block the last ready client.
    private const int AttemptsMax = 5;

    private readonly Dice _dice;
    private readonly ServiceDeclaration _service;
    private readonly ServiceHistory _history;
    private readonly Func<NodeHandle, bool> _isReady;

    // Runs an operation's step and records it in the plan. The array holds the client, followed by the arguments.
    private readonly Dictionary<ServiceOperation, Action<object?[]>> _steps = [];

    // The two pools from which most operations are drawn:
    // - Observers reveal the state: get(key), but also pop(), which changes it as well.
    // - Changers give the observers something to see: put(key, value) or push(x).
    private readonly List<ServiceOperation> _observers;
    private readonly List<ServiceOperation> _changers;

    // The calls generated so far, with their arguments as the plan stores them.
    private readonly List<(ServiceOperation Operation, object?[] Values)> _drawn = [];

    // For each client, the server that has most recently replied to it.
    private readonly Dictionary<SimulatedNode, SimulatedNode> _lastRepliers = [];

    // The current mix of calls, which DrawStyle chooses: a subset of _changers, the share of observers, and the chance to repeat a call.
    private IReadOnlyList<ServiceOperation> _changersOfMix;
    private int _observerPercent;
    private int _repeatPercent;

    private bool _usesLastWrittenKey;

    /// <summary>Defines a kind of step for each operation, and the step that waits for a client.</summary>
    /// <param name="facts">What sample runs of the service's model (its sequential specification) have shown about the operations.</param>
    /// <param name="isReady">Whether a client is up, not paused, and free to begin a call.</param>
    /// <param name="operate">Runs an operation of a client in the background, so that it goes on during later steps.</param>
    public ServiceCallGenerator(
        SearchContext search,
        Dice dice,
        ServiceDeclaration service,
        ModelFacts facts,
        IReadOnlyList<NodeHandle> clients,
        Func<NodeHandle, bool> isReady,
        Action<NodeHandle, Func<Task>> operate)
    {
        (_dice, _service, _history, Clients, _isReady) = (dice, service, service.History, clients, isReady);
        Inputs = new InputGenerator(dice, service.Timeout);
        // A "word" describes one parameter of a step. Each {} in the step's sentence is filled by one word.
        var clientWord = StepWord.OneOf(clients);
        foreach (var operation in service.Operations)
        {
            string sentence = $"{{}} calls {operation.Name}({string.Join(", ", operation.Words.Select(_ => "{}"))})";
            // PlanWords are the same parameters as Words, but in the form that a plan stores. They differ for an argument that must be an
            // earlier result: the plan has a reference such as "the newest version", which Resolve turns into the real value below.
            _steps[operation] = search.Steps.Define(sentence, [clientWord, .. operation.PlanWords], values =>
            {
                var client = (NodeHandle)values[0]!;
                // The log of faults also lists calls, to show what each fault overlapped. 'operate' ignores a client that isn't ready, so
                // the log must ignore it too.
                if (isReady(client))
                    search.Faults.FaultLog?.Add(FaultLogEntry.OfCall(client.Node, search.World.Now, values));
                // Begin makes the call, and records it for the check of linearizability.
                operate(client, () => _history.Begin(client, operation, _history.Known.Resolve(client.Id, operation, values[1..])).Ended);
            });
        }

        Await = search.Time.DefineAwait(clientWord, isReady);
        // Normally the first condition fills each pool. If no operation meets it, the second does. For example, a counter with only next()
        // uses that operation in both pools. An Update both answers and may change the state, while a Read only answers.
        _observers = Preferring(best: operation => operation.IsObserver, otherwise: operation => operation.Role == OperationRole.Update);
        _changersOfMix = _changers = Preferring(
            best: operation => !operation.IsObserver && facts.Changing.Contains(operation.Name),
            otherwise: operation => operation.Role != OperationRole.Read);

        List<ServiceOperation> Preferring(Func<ServiceOperation, bool> best, Func<ServiceOperation, bool> otherwise) =>
            [.. service.Operations.Where(service.Operations.Any(best) ? best : otherwise)];
    }

    public IReadOnlyList<NodeHandle> Clients { get; }

    public InputGenerator Inputs { get; }

    /// <summary>Whether to avoid giving the last ready client a call that may block, such as <c>take()</c> on an empty queue. No client
    /// would be left to unblock it, so the workload would end.</summary>
    public bool KeepsClientFree { get; init; }

    /// <summary>The step that waits until a client is ready, for at most the given time.</summary>
    public Action<NodeHandle, TimeSpan> Await { get; }

    /// <summary>The clients that <see cref="PickReadyClient"/> skips, so that they stay idle until a caller names them.</summary>
    public List<NodeHandle> ReservedClients { get; } = [];

    public bool HasCalls => true;

    /// <summary>Whether any operation takes a string, which a stress test could make long.</summary>
    public bool HasTexts => _service.Operations.Any(operation => operation.Words.Any(word => word.HasTexts));

    public int DrawnCount => _drawn.Count;

    public NodeHandle? WaitingClient => _history.WaitingCalls.FirstOrDefault()?.Client;

    public bool IsWaiting(NodeHandle client) => _history.WaitingCalls.Any(call => call.Client == client);

    /// <summary>Watches the messages, to remember which server has last replied to each client.</summary>
    public void TrackReplies(SearchPoint point)
    {
        if (point.Message is { IsReply: true } reply && _service.Servers.Nodes.Contains(reply.From) && reply.To.IsClient)
            _lastRepliers[reply.To] = reply.From;
    }

    /// <summary>Guesses the leader: the server that last replied to the client whose call returned most recently. Null if there is none
    /// yet.</summary>
    public SimulatedNode? GuessLeader()
    {
        var last = _history.Calls.Where(call => call.Answer is not null).MaxBy(call => call.Entry.Return);
        return last is null ? null : _lastRepliers.GetValueOrDefault(last.Client.Node);
    }

    /// <summary>Until the scope is disposed, steers new calls to a key of the latest write or update, so that they show its
    /// effect.</summary>
    public Scope UseLastWrittenKey()
    {
        bool previous = _usesLastWrittenKey;
        _usesLastWrittenKey = true;
        return new Scope(() => _usesLastWrittenKey = previous);
    }

    /// <summary>Chooses a new mix of calls for the next steps (swarm testing).</summary>
    public void DrawStyle() => (_observerPercent, _repeatPercent, _changersOfMix) =
        (_dice.Pick(GeneratorTuning.ObserverPercents), _dice.Pick(GeneratorTuning.SameCallAgain), _dice.SomeOf(_changers));

    public NodeHandle? PickReadyClient() =>
        Clients.Except(ReservedClients).Where(_isReady).ToList() is [_, ..] ready ? _dice.Pick(ready) : null;

    /// <summary>Chooses a call and lets the client begin it. Does nothing if the client is null or not ready, or if the history is
    /// full.</summary>
    /// <remarks>With <see cref="KeepsClientFree"/>, a call that could block the last ready client is discarded. The next attempt ignores
    /// <paramref name="isWrite"/> and the current subset of changers.</remarks>
    /// <param name="isWrite">True to draw from the changers, false to draw from the observers, and null for either.</param>
    /// <param name="within">How long to wait for the call to return. By default, the plan goes on without waiting.</param>
    public void DrawCall(NodeHandle? client, bool? isWrite = null, TimeSpan within = default)
    {
        for (int attempt = 0; attempt < AttemptsMax && CanCall(client); attempt++)
        {
            var operation = attempt == 0 ? DrawOperation(isWrite, _changersOfMix) : DrawOperation(isWrite: null, _changers);
            // These values are drawn even if earlier ones replace them. Stored seeds depend on the random numbers that this consumes.
            object?[] newValues = Inputs.Draw(operation, _usesLastWrittenKey ? LastChange() : null);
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

    /// <summary>Runs a small fixed workload, without random choices: one change, and then each observer.</summary>
    public void RunExample()
    {
        foreach (var (i, operation) in _observers.Prepend(_changers[0]).Index())
        {
            _steps[operation]([Clients[i % Clients.Count], .. ExampleInput.For(operation.PlanWords)]);
            Await(Clients[i % Clients.Count], _service.ProgressLimit);
        }
    }

    // The budget has no room once the history would become too expensive to check for linearizability.
    private bool CanCall(NodeHandle? client) =>
        client is not null && _isReady(client) && _drawn.Count < GeneratorTuning.OperationsMax && _history.Budget.HasRoomForOperation();

    private ServiceOperation DrawOperation(bool? isWrite, IReadOnlyList<ServiceOperation> changers)
    {
        // Sometimes pick from all operations, because some are in neither list, such as an update that hardly ever changes the state.
        if (isWrite is null && _dice.Chance(GeneratorTuning.AnyOperationPercent))
            return _dice.Pick(_service.Operations);
        bool changes = isWrite ?? !_dice.Chance(_observerPercent);
        return _dice.Pick(changes ? changers : _observers);
    }

    private PastCall? LastChange() =>
        _history.Calls.LastOrDefault(call => !call.Entry.IsRead) is { } last ? new PastCall(last.Operation, last.Input) : null;

    // Sometimes returns the arguments of one of the operation's last two calls, and otherwise null. Repeating a call exposes servers that
    // mistake equal requests for duplicates.
    private object?[]? DrawEarlierValues(ServiceOperation operation)
    {
        var earlier = _drawn.FindAll(call => call.Operation == operation);
        return earlier.Count > 0 && _dice.Chance(_repeatPercent) ? _dice.Pick(earlier.TakeLast(2).ToList()).Values : null;
    }

    private bool CouldBlockLastClient(NodeHandle client, ServiceOperation operation, object?[] values)
    {
        if (!KeepsClientFree || Clients.Count(_isReady) != 1)
            return false;
        // Ask the checker whether this call and all waiting calls could legitimately block. The entry is never recorded, so its client and
        // time are dummies (0).
        var call = operation.CreateEntry(0, _history.Known.Resolve(client.Id, operation, values), 0);
        return _history.JudgeBlocking(call) != BlockVerdict.OneMustReturn;
    }

    // The latest call that concerns the given key. A call counts in any of three cases: its first key is that key, it has no keys (KeyOf is
    // null) and so may touch everything, or the given key is null.
    private ServiceCall? LastCallAbout(string? key) =>
        _history.Calls.LastOrDefault(call => (call.Operation.KeyOf(call.Input) ?? key) == key || key is null);

    // A call that takes an earlier result, such as a version, succeeds only if that result is fresh. So usually make a call first that
    // fetches the result for the same key. The Source of a parameter names the operation that does so. Fetching is unnecessary if nothing
    // has touched the key yet, or if the latest call on the key returned such a result.
    private void DrawPrerequisites(NodeHandle client, ServiceOperation operation, object?[] values, TimeSpan within)
    {
        string? key = operation.KeyOf(values);
        foreach (string name in operation.Words.Select(word => word.Source?.Operation).OfType<string>())
        {
            var last = LastCallAbout(key);
            if (last is null || (last.Operation.Name == name && last.Answer is not null)
                || !_dice.Chance(GeneratorTuning.FetchFirstPercent))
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
