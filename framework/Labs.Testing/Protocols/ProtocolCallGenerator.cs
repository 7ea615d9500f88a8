using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates the workload of a protocol's randomized scenario (a <i>search</i>): the requests that the test makes to the
/// servers.</summary>
/// <remarks>
/// <para>The code that draws faults is shared with services, and sees this class as an <see cref="ICallGenerator"/>. A protocol has no
/// clients, so the "clients" of that interface are the servers themselves.</para>
/// <para>To <i>draw</i> a request is to choose it at random and run it as a <i>step</i>, such as <c>ask server/1 to broadcast(a new
/// number)</c>. The recorded steps form the trial's <i>plan</i>. A plan can be replayed, with steps removed or edited, and then no Draw
/// method runs. So the step's body, <see cref="Ask"/>, must itself skip a request that is not valid.</para>
/// <para>Any change in the use of the dice changes the plan of a seed, and then <see cref="Release.SameDeclaredPlansSince"/> must be
/// raised.</para>
/// </remarks>
internal sealed class ProtocolCallGenerator : ICallGenerator
{
    private readonly SearchContext _search;
    private readonly Dice _dice;
    private readonly ProtocolDeclaration _protocol;
    private readonly Func<NodeHandle, bool> _isReady;
    private readonly Action<NodeHandle, Func<Task>> _operate;

    // A handle can have only one request under way, so each server has RequestsAtOnce handles. Clients holds the first handle of each.
    private readonly NodeHandle[] _callers;

    private readonly ArgumentGenerator _arguments;
    private readonly Random _numberSource;
    private readonly HashSet<int> _usedNumbers = [];
    private readonly IReadOnlyDictionary<string, Action<object?[]>> _steps;

    // DrawStyle varies the workload: some kinds of request are favoured, and requests may tend to go to the same server as the last one.
    private IReadOnlyList<ProtocolRequest> _favourites = [];
    private NodeHandle? _lastAsked;
    private int _sameServerPercent;

    /// <param name="isReady">Whether a handle's server is up and not paused, and the handle has no request under way.</param>
    /// <param name="operate">Begins a request on a handle, without waiting for it to return.</param>
    public ProtocolCallGenerator(
        SearchContext search, Dice dice, ProtocolDeclaration protocol, Func<NodeHandle, bool> isReady,
        Action<NodeHandle, Func<Task>> operate)
    {
        (_search, _dice, _protocol, _isReady, _operate) = (search, dice, protocol, isReady, operate);
        _callers = [.. Enumerable.Range(0, protocol.RequestsAtOnce).SelectMany(_ => protocol.NewHandles())];
        _numberSource = search.World.RandomFor("numbers");
        Clients = _callers[..protocol.Size];
        Texts = new KeyValueGenerator(dice);
        // The lambda generates a string input. Its argument is null unless the input is a key.
        _arguments = new ArgumentGenerator(dice, protocol.Timeout, keys => keys is null ? Texts.NextValue() : Texts.NextKey(isWrite: true));
        var server = StepWord.OneOf(Clients);
        _steps = DefineSteps(prefix: "", schedule: ask => ask());
        // Define returns a delegate that records the step in the plan and runs the lambda. Each StepWord formats and parses one {}.
        Await = search.Steps.Passive.Define("wait until {} can take a request, at most {}", server, StepWord.Time, (one, time) =>
            search.Time.WaitUntil(time, () => IsReady(one)));
    }

    public KeyValueGenerator Texts { get; }

    public IReadOnlyList<NodeHandle> Clients { get; }

    /// <summary>The servers that the code which draws faults wants to keep idle.</summary>
    public List<NodeHandle> ReservedClients { get; } = [];

    public Action<NodeHandle, TimeSpan> Await { get; }

    public NodeHandle? WaitingClient => Clients.FirstOrDefault(IsWaiting);

    public bool HasCalls => _protocol.Requests.Count > 0;

    public bool HasTexts => _protocol.Requests.Exists(request => request.Words.Any(word => word.HasTexts));

    public int DrawnCount { get; private set; }

    public bool IsWaiting(NodeHandle client) => client.IsUp && !IsReady(client);

    /// <summary>Defines a step for each kind of request, and returns the steps by the request's name. A step's arguments are the server,
    /// followed by the request's inputs.</summary>
    /// <param name="prefix">Goes before the text of each step, to tell this set of steps from the others in a plan.</param>
    /// <param name="schedule">When a step runs, gets the action that makes the request, and invokes it now or later.</param>
    public IReadOnlyDictionary<string, Action<object?[]>> DefineSteps(string prefix, Action<Action> schedule)
    {
        Dictionary<string, Action<object?[]>> steps = [];
        foreach (var request in _protocol.Requests)
        {
            // Words has a StepWord for each of the request's inputs.
            string sentence = $"{prefix}ask {{}} to {request.Name}({string.Join(", ", request.Words.Select(_ => "{}"))})";
            steps[request.Name] = _search.Steps.Define(
                sentence,
                [StepWord.OneOf(Clients), .. request.Words],
                values => schedule(() => Ask((NodeHandle)values[0]!, request, values[1..])));
        }

        return steps;
    }

    // For a service, this steers reads to the key that was last written. A protocol has no reads, so there is nothing to do.
    public Scope UseLastWrittenKey() => new(static () => { });

    public void DrawStyle()
    {
        // OneOf picks one of its arguments, so 0 is twice as likely. SomeOf picks a non-empty subset.
        _sameServerPercent = _dice.OneOf(0, 0, 50);
        _favourites = _protocol.Requests.Count == 0 ? [] : _dice.SomeOf(_protocol.Requests);
    }

    public NodeHandle? PickReadyClient()
    {
        var ready = Clients.Except(ReservedClients).Where(IsReady).ToList();
        if (_lastAsked is not null && ready.Contains(_lastAsked) && _dice.Chance(_sameServerPercent))
            return _lastAsked;
        return ready.Count == 0 ? null : _dice.Pick(ready);
    }

    /// <summary>Draws a request if the server is ready and the trial has room for more, and then may let time pass.</summary>
    /// <param name="isWrite">Ignored, because a protocol has no reads and writes.</param>
    /// <param name="within">How long the caller would wait for a service's reply; zero if it doesn't need to see the effect.</param>
    public void DrawCall(NodeHandle? client, bool? isWrite = null, TimeSpan within = default)
    {
        if (client is not null && IsReady(client) && DrawnCount < GeneratorTuning.OperationsMax)
            DrawRequest(client, _steps);
        // No reply says when the servers have finished reacting to a request. So if the caller wants to see the effect, sometimes wait for
        // a random time. If the protocol has no requests, always wait, because only timers make the servers work.
        bool waits = _protocol.Requests.Count == 0 || (within > TimeSpan.Zero && _dice.Chance(50));
        // Timeout is the time after which a typical solution gives up on another node.
        var longestWait = within > _protocol.Timeout ? 4 * _protocol.Timeout : _protocol.Timeout;
        // Point is set while another step is interrupted, such as just before a message arrives. Don't wait in the middle of that step.
        if (waits && _search.Run.Point is null)
            _search.Time.Wait(_dice.Between(1.Milliseconds(), longestWait));
    }

    // Guesses the leader without knowing the protocol. The candidates are the server that got the last request, the one that has sent the
    // most RPCs, and those with the lowest and the highest number.
    public SimulatedNode? GuessLeader()
    {
        var up = _protocol.Servers.Nodes.Where(server => server.IsUp).ToList();
        return up.Count == 0 ? null : _dice.OneOf(_lastAsked?.Node, up.MaxBy(server => server.CallsSent), up[0], up[^1]);
    }

    /// <summary>Makes each kind of request once, without random choices. An exhaustive search tries faults throughout this run.</summary>
    public void RunExample()
    {
        foreach (var request in _protocol.Requests)
            _steps[request.Name]([Clients[^1], .. ExampleInput.For(request.Words)]);
        _search.Time.Wait(_protocol.Timeout);
    }

    /// <summary>Draws a request that the server is allowed to get now, and its inputs, and calls the request's step.</summary>
    /// <param name="steps">A set of steps from <see cref="DefineSteps"/>.</param>
    public void DrawRequest(NodeHandle server, IReadOnlyDictionary<string, Action<object?[]>> steps)
    {
        // A favourite is listed three times, which triples its odds.
        var allowed = _protocol.Requests.Concat(_favourites).Concat(_favourites).Where(one => one.IsAllowed(server.Id)).ToList();
        if (allowed.Count == 0)
            return;
        var request = _dice.Pick(allowed);
        object?[] inputs = _arguments.Draw(request.Words)
            ?? throw new DeclarationException($"an input of '{request.Name}' has no values to choose from; give its StepWord some Examples");
        // An input declared as OtherServer must name a different server, but was drawn from all servers. Draw it again without this one.
        foreach (int index in IndexesOf(_protocol.OtherServer, request).Where(_ => Clients.Count > 1))
            inputs[index] = (server.Id + _dice.Between(1, Clients.Count - 1)) % Clients.Count;
        DrawnCount++;
        _lastAsked = server;
        steps[request.Name]([server, .. inputs]);
    }

    private bool IsReady(NodeHandle server) => FreeCaller(server) is not null;

    private NodeHandle? FreeCaller(NodeHandle server) => Array.Find(_callers, caller => caller.Id == server.Id && _isReady(caller));

    private void Ask(NodeHandle server, ProtocolRequest request, object?[] inputs)
    {
        // Skip the request if the server isn't ready, or if an OtherServer input names the server itself.
        if (FreeCaller(server) is not { } caller || IndexesOf(_protocol.OtherServer, request).Any(index => server.Id.Equals(inputs[index])))
            return;
        // The plan has only a placeholder for a NewNumber input, so that even a repeated step gets a fresh number.
        foreach (int index in IndexesOf(_protocol.NewNumber, request))
            inputs[index] = NextNumber();
        // This log only measures which combinations of faults and requests the trial has covered.
        _search.Faults.FaultLog?.Add(FaultLogEntry.OfCall(server.Node, _search.World.Now, inputs));
        _operate(caller, () => _protocol.MakeRequestAsync(server, request, request.Join(inputs)));
    }

    private static IEnumerable<int> IndexesOf(IStepParameter word, ProtocolRequest request) =>
        Enumerable.Range(0, request.Words.Length).Where(index => ReferenceEquals(request.Words[index], word));

    // Returns a number that is new in this trial. It is random, because a counter would tell the submission the order of all requests.
    private int NextNumber()
    {
        int number = _numberSource.Next(100, 1000);
        while (_usedNumbers.Contains(number))
            number += _numberSource.Next(1, 1000);
        _usedNumbers.Add(number);
        return number;
    }
}
