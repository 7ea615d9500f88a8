using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The ending of a protocol's trial in which a cut stays: its steps, the way to draw them, and its checks.</summary>
/// <remarks>The steps only say what will happen after the usual end. So the cut always hits servers that have recovered from all other
/// faults, however a plan is shrunk or edited.</remarks>
internal sealed class LastingCut : Moves
{
    private readonly ProtocolDeclaration _protocol;
    private readonly ProtocolSteps _requests;
    private readonly Action<IReadOnlyList<SimulatedNode>, IReadOnlyList<SimulatedNode>> _separate;
    private readonly IReadOnlyDictionary<string, Action<object?[]>> _requestSteps;
    private readonly List<Action> _plannedCuts = [];
    private readonly List<Action> _plannedRequests = [];

    public LastingCut(MoveContext context, ProtocolDeclaration protocol, ProtocolSteps requests)
        : base(context)
    {
        _protocol = protocol;
        _requests = requests;
        var run = context.Search.Run;
        int earlierForms = run.Forms.Count;
        var servers = StepWord.ListOf(StepWord.OneOf(Servers));
        _separate = context.Search.Steps.Passive.Define(
            "at the end, a lasting cut separates {} from {}",
            servers,
            servers,
            (some, others) => _plannedCuts.Add(() => Faults.Separate(some, others, Forever)));
        _requestSteps = requests.DefineSteps("during the lasting cut, ", _plannedRequests.Add);
        run.Unrepeated.UnionWith(run.Forms.Skip(earlierForms));
    }

    /// <summary>Whether the plan has asked for this ending.</summary>
    public bool IsPlanned => _plannedCuts.Count > 0;

    /// <summary>Draws the cut, and the requests that the servers get while it lasts.</summary>
    public void Draw()
    {
        var correct = Calls.Clients.Where(server => !server.Node.HasStopped).ToList();
        if (correct.Count < 2)
            return;
        Times(Dice.OneOf(1, 1, 1, 2), DrawCut);
        Times(Dice.Between(0, 3), () => _requests.DrawRequest(Dice.Pick(correct), _requestSteps));
    }

    /// <summary>Makes the cut, and demands what must hold while it lasts.</summary>
    public Task RunAsync()
    {
        var search = Context.Search;
        search.World.Tell("the servers have settled, and the lasting cut begins");
        search.Run.Unrecorded(() => _plannedCuts.ForEach(cut => cut()));
        var reach = new Reachability(search.World, Servers);
        search.Run.Unrecorded(() => _plannedRequests.ForEach(request => request()));
        return new ProtocolEnd(_protocol, reach).OutlastLimitsAsync();
    }

    // The first server is often a leader.
    private void DrawCut()
    {
        var target = Target();
        SimulatedNode[] servers = [.. Dice.Shuffled(Servers).Where(server => !server.HasStopped).OrderBy(server => server != target)];
        int split = Dice.Between(1, servers.Length - 1);
        var isolated = (servers[..1], servers[1..]);
        var oneLink = (servers[..1], servers[1..2]);
        var twoSides = (servers[..split], servers[split..]);
        var bridged = split < servers.Length - 1 ? (servers[..split], servers[split..^1]) : oneLink;
        var (some, others) = Dice.OneOf(isolated, oneLink, twoSides, bridged);
        _separate(some, others);
    }
}
