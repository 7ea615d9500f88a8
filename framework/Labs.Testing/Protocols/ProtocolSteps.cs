using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps in which the servers of a declared protocol get requests, and the way to draw them.</summary>
internal sealed class ProtocolSteps : ICallDraw
{
    private readonly SearchParts _search;
    private readonly Dice _dice;
    private readonly ProtocolDeclaration _protocol;
    private readonly Func<NodeHandle, bool> _isReady;
    private readonly Action<NodeHandle, Func<Task>> _operate;
    private readonly NodeHandle[] _callers;
    private readonly WordDice _words;
    private readonly Random _numbers;
    private readonly HashSet<int> _usedNumbers = [];
    private readonly IReadOnlyDictionary<string, Action<object?[]>> _steps;
    private IReadOnlyList<ProtocolRequest> _favourites = [];
    private NodeHandle? _lastAsked;
    private int _sameServerPercent;

    public ProtocolSteps(
        SearchParts search, Dice dice, ProtocolDeclaration protocol, Func<NodeHandle, bool> isReady, Action<NodeHandle, Func<Task>> operate)
    {
        (_search, _dice, _protocol, _isReady, _operate) = (search, dice, protocol, isReady, operate);
        _callers = [.. Enumerable.Range(0, protocol.RequestsAtOnce).SelectMany(_ => protocol.NewHandles())];
        _numbers = search.World.RandomFor("numbers");
        Clients = _callers[..protocol.Size];
        Texts = new TextDraw(dice);
        _words = new WordDice(dice, protocol.Timeout, keys => keys is null ? Texts.NextValue() : Texts.NextKey(isWrite: true));
        var server = StepWord.OneOf(Clients);
        _steps = DefineSteps("", ask => ask());
        Await = search.Steps.Passive.Define("wait until {} can take a request, at most {}", server, StepWord.Time, (one, time) =>
            search.Time.WaitUntil(time, () => IsReady(one)));
    }

    public TextDraw Texts { get; }

    public IReadOnlyList<NodeHandle> Clients { get; }

    public List<NodeHandle> Reserved { get; } = [];

    public Action<NodeHandle, TimeSpan> Await { get; }

    public NodeHandle? Waiting => Clients.FirstOrDefault(IsWaiting);

    public bool HasCalls => _protocol.Requests.Count > 0;

    public bool HasTexts => _protocol.Requests.Exists(request => request.Words.Any(word => word.HasTexts));

    public int Drawn { get; private set; }

    public bool IsWaiting(NodeHandle client) => client.IsUp && !IsReady(client);

    /// <summary>Defines a step for each request, and returns the steps by the names of their requests.</summary>
    /// <param name="schedule">Gets the action that makes the request, and calls it now or later.</param>
    public IReadOnlyDictionary<string, Action<object?[]>> DefineSteps(string prefix, Action<Action> schedule)
    {
        Dictionary<string, Action<object?[]>> steps = [];
        foreach (var request in _protocol.Requests)
        {
            string sentence = $"{prefix}ask {{}} to {request.Name}({string.Join(", ", request.Words.Select(_ => "{}"))})";
            steps[request.Name] = _search.Steps.Define(
                sentence,
                [StepWord.OneOf(Clients), .. request.Words],
                values => schedule(() => Ask((NodeHandle)values[0]!, request, values[1..])));
        }

        return steps;
    }

    // A protocol has no reads that could show a change.
    public Scope FollowKey() => new(static () => { });

    public void DrawStyle()
    {
        _sameServerPercent = _dice.OneOf(0, 0, 50);
        _favourites = _protocol.Requests.Count == 0 ? [] : _dice.SomeOf(_protocol.Requests);
    }

    public NodeHandle? AnyReady()
    {
        var ready = Clients.Except(Reserved).Where(IsReady).ToList();
        if (_lastAsked is not null && ready.Contains(_lastAsked) && _dice.Chance(_sameServerPercent))
            return _lastAsked;
        return ready.Count == 0 ? null : _dice.Pick(ready);
    }

    public void Draw(NodeHandle? client, bool? isWrite = null, TimeSpan within = default)
    {
        if (client is not null && IsReady(client) && Drawn < DeclaredOdds.OperationsMax)
            DrawRequest(client, _steps);
        // No answer tells when the servers have reacted. And without requests, only time makes them work.
        bool waits = _protocol.Requests.Count == 0 || (within > TimeSpan.Zero && _dice.Chance(50));
        var longest = within > _protocol.Timeout ? 4 * _protocol.Timeout : _protocol.Timeout;
        if (waits && _search.Run.Point is null)
            _search.Time.Wait(_dice.Between(1.Milliseconds(), longest));
    }

    // A leader sends most, or has the lowest or the highest number.
    public SimulatedNode? Busiest()
    {
        var up = _protocol.Servers.Nodes.Where(server => server.IsUp).ToList();
        return up.Count == 0 ? null : _dice.OneOf(_lastAsked?.Node, up.MaxBy(server => server.CallsSent), up[0], up[^1]);
    }

    /// <summary>Calls the steps of a small situation, without random choices.</summary>
    public void Example()
    {
        foreach (var request in _protocol.Requests)
            _steps[request.Name]([Clients[^1], .. ExampleInput.For(request.Words)]);
        _search.Time.Wait(_protocol.Timeout);
    }

    /// <summary>Draws a request that a server may get now, and calls its step among those of <see cref="DefineSteps"/>.</summary>
    public void DrawRequest(NodeHandle server, IReadOnlyDictionary<string, Action<object?[]>> steps)
    {
        var allowed = _protocol.Requests.Concat(_favourites).Concat(_favourites).Where(one => one.IsAllowed(server.Id)).ToList();
        if (allowed.Count == 0)
            return;
        var request = _dice.Pick(allowed);
        object?[] inputs = _words.Draw(request.Words)
            ?? throw new DeclarationException($"an input of '{request.Name}' has no values to choose from; give its StepWord some Examples");
        foreach (int place in PlacesOf(_protocol.OtherServer, request).Where(_ => Clients.Count > 1))
            inputs[place] = (server.Id + _dice.Between(1, Clients.Count - 1)) % Clients.Count;
        Drawn++;
        _lastAsked = server;
        steps[request.Name]([server, .. inputs]);
    }

    private bool IsReady(NodeHandle server) => FreeCaller(server) is not null;

    private NodeHandle? FreeCaller(NodeHandle server) => Array.Find(_callers, caller => caller.Id == server.Id && _isReady(caller));

    private void Ask(NodeHandle server, ProtocolRequest request, object?[] inputs)
    {
        if (FreeCaller(server) is not { } caller || PlacesOf(_protocol.OtherServer, request).Any(place => server.Id.Equals(inputs[place])))
            return;
        foreach (int place in PlacesOf(_protocol.NewNumber, request))
            inputs[place] = NextNumber();
        _search.Faults.Timeline?.Add(TimelineEntry.OfCall(server.Node, _search.World.Now, inputs));
        _operate(caller, () => _protocol.BeginAsync(server, request, request.Join(inputs)));
    }

    private static IEnumerable<int> PlacesOf(IStepWord word, ProtocolRequest request) =>
        Enumerable.Range(0, request.Words.Length).Where(place => ReferenceEquals(request.Words[place], word));

    // Numbers that count up would tell a solution the order of all requests.
    private int NextNumber()
    {
        int number = _numbers.Next(100, 1000);
        while (_usedNumbers.Contains(number))
            number += _numbers.Next(1, 1000);
        _usedNumbers.Add(number);
        return number;
    }
}
