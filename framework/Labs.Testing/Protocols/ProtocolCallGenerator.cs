using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Makes the random requests of a test for a lab that has servers but no clients, such as broadcast.</summary>
/// <remarks>
/// <para>The code that injects faults decides when a request is due, and this class decides which request it is. That code also serves labs
/// with clients, so wherever a name here says "client", it means a server. A request comes about like this:</para>
/// <list type="number">
/// <item>Now and then, the fault code calls <see cref="DrawStyle"/> to change the odds of the next requests.</item>
/// <item>It gets a server from <see cref="PickReadyClient"/>, and passes it to <see cref="DrawCall"/>.</item>
/// <item><see cref="DrawRequest"/> chooses the request and its inputs. It calls a <i>step</i>, an action that is recorded as a line of
/// text: <c>ask server/1 to broadcast(a new number)</c>.</item>
/// <item>The step runs <see cref="Ask"/>, which fills in the number and begins the request. The request goes on in the background.</item>
/// </list>
/// <para>A replay reads the recorded lines, perhaps edited, and does only the last of these. So <see cref="Ask"/> must itself skip an
/// invalid request, and must not use the dice. <c>ProtocolTests</c> checks that a replay gives the same run. If you change any use of the
/// dice, a seed gives other steps, so raise <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class ProtocolCallGenerator : ICallGenerator
{
    private readonly SearchContext _search;
    private readonly Dice _dice;
    private readonly ProtocolDeclaration _protocol;
    private readonly Func<NodeHandle, bool> _isHandleFree;
    private readonly Action<NodeHandle, Func<Task>> _beginOnHandle;

    // A handle is a slot for one unfinished request, and each server has RequestsAtOnce of them. A server's first handle also stands for
    // the server itself: that is what Clients holds, and what every parameter named server or client is.
    private readonly NodeHandle[] _allHandles;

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
        (_search, _dice, _protocol, _isHandleFree, _beginOnHandle) = (search, dice, protocol, isReady, operate);
        _allHandles = [.. Enumerable.Range(0, protocol.RequestsAtOnce).SelectMany(_ => protocol.NewHandles())];
        _numberSource = search.World.RandomFor("numbers");
        Clients = _allHandles[..protocol.Size];
        Texts = new KeyValueGenerator(dice);
        // The lambda generates a string input: a value if keys is null, and otherwise a key.
        _arguments = new ArgumentGenerator(dice, protocol.Timeout, keys => keys is null ? Texts.NextValue() : Texts.NextKey(isWrite: true));
        var serverWord = StepWord.OneOf(Clients);
        _steps = DefineSteps(prefix: "", schedule: ask => ask());
        // Calling Await records this sentence, and then runs the lambda. Passive only labels the step as one that calls no node.
        Await = search.Steps.Passive.Define("wait until {} can take a request, at most {}", serverWord, StepWord.Time, (server, time) =>
            search.Time.WaitUntil(time, () => HasFreeHandle(server)));
    }

    /// <summary>Generates the string inputs. Its own <c>DrawStyle</c> is separate from the one in this class.</summary>
    public KeyValueGenerator Texts { get; }

    public IReadOnlyList<NodeHandle> Clients { get; }

    /// <summary>The servers that <see cref="PickReadyClient"/> skips, because the fault code wants to keep them idle.</summary>
    public List<NodeHandle> ReservedClients { get; } = [];

    /// <summary>The step that waits until a server can take a request, for at most the given time.</summary>
    public Action<NodeHandle, TimeSpan> Await { get; }

    public NodeHandle? WaitingClient => Clients.FirstOrDefault(IsWaiting);

    public bool HasCalls => _protocol.Requests.Count > 0;

    /// <summary>Whether any request takes a string, which a stress test could make long.</summary>
    public bool HasTexts => _protocol.Requests.Exists(request => request.Words.Any(word => word.HasTexts));

    public int DrawnCount { get; private set; }

    /// <summary>Whether a server is up but can't take a request, because it is paused or all its handles are busy.</summary>
    public bool IsWaiting(NodeHandle client) => client.IsUp && !HasFreeHandle(client);

    /// <summary>Defines a step for each kind of request, and returns the steps by the request's name.</summary>
    /// <remarks>A step's arguments are the server, followed by the request's inputs.</remarks>
    /// <param name="prefix">Goes before the text of each step, to tell this set of steps from other sets.</param>
    /// <param name="schedule">Gets the action that makes the request, each time that a step runs. The usual steps invoke it at once. Those
    /// of <see cref="PartitionEnding"/> queue it for the end of the trial.</param>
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
        var ready = Clients.Except(ReservedClients).Where(HasFreeHandle).ToList();
        if (_lastAsked is not null && ready.Contains(_lastAsked) && _dice.Chance(_sameServerPercent))
            return _lastAsked;
        return ready.Count == 0 ? null : _dice.Pick(ready);
    }

    /// <summary>Draws a request if the server is ready and the trial has room for more, and then may let time pass.</summary>
    /// <param name="isWrite">Ignored, because a protocol has no reads and writes.</param>
    /// <param name="within">Only a hint, because no reply says when the servers have finished reacting. Zero means no wait. Any other value
    /// means a random wait in half of the cases: up to one timeout, or up to four if the value exceeds one timeout.</param>
    public void DrawCall(NodeHandle? client, bool? isWrite = null, TimeSpan within = default)
    {
        if (client is not null && HasFreeHandle(client) && DrawnCount < GeneratorTuning.OperationsMax)
            DrawRequest(client, _steps);
        // A protocol without requests always waits, because only timers make its servers work.
        bool waits = _protocol.Requests.Count == 0 || (within > TimeSpan.Zero && _dice.Chance(50));
        // A typical solution gives up on another node after one timeout, and has worked around a fault after four.
        var longestWait = within > _protocol.Timeout ? 4 * _protocol.Timeout : _protocol.Timeout;
        // This method can be called in the middle of another step, such as just before a message arrives. Point is then set, and time can't
        // pass.
        if (waits && _search.Run.Point is null)
            _search.Time.Wait(_dice.Between(1.Milliseconds(), longestWait));
    }

    // Guesses where a fault would hurt most, without knowing the protocol. A wrong guess is harmless. The candidate _lastAsked may be down
    // by now, and is null before the first request; the caller replaces null by a random server.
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
    /// <remarks>It ignores the limit on requests, so that the few requests of <see cref="PartitionEnding"/> happen even in a full
    /// trial.</remarks>
    /// <param name="steps">A set of steps from <see cref="DefineSteps"/>.</param>
    public void DrawRequest(NodeHandle server, IReadOnlyDictionary<string, Action<object?[]>> steps)
    {
        // A favourite is listed three times, which triples its odds.
        var allowed = _protocol.Requests.Concat(_favourites).Concat(_favourites).Where(kind => kind.IsAllowed(server.Id)).ToList();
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

    private bool HasFreeHandle(NodeHandle server) => FindFreeHandle(server) is not null;

    private NodeHandle? FindFreeHandle(NodeHandle server) =>
        Array.Find(_allHandles, handle => handle.Id == server.Id && _isHandleFree(handle));

    // This overwrites entries of inputs, so it must get a copy of the step's values, such as values[1..].
    private void Ask(NodeHandle server, ProtocolRequest request, object?[] inputs)
    {
        // Skip the request if the server isn't ready, or if an OtherServer input names the server itself.
        if (FindFreeHandle(server) is not { } handle
            || IndexesOf(_protocol.OtherServer, request).Any(index => server.Id.Equals(inputs[index])))
            return;
        // The step has only a placeholder for a NewNumber input, so that even a repeated step gets a fresh number.
        foreach (int index in IndexesOf(_protocol.NewNumber, request))
            inputs[index] = NextNumber();
        // This log only measures which combinations of faults and requests the trial has covered.
        _search.Faults.FaultLog?.Add(FaultLogEntry.OfCall(server.Node, _search.World.Now, inputs));
        // The handle stays busy until the request returns. Join packs the inputs into one value, such as a tuple.
        _beginOnHandle(handle, () => _protocol.MakeRequestAsync(server, request, request.Join(inputs)));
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
