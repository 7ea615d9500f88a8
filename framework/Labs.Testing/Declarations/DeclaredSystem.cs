using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The nodes, faults and settings that declared services and protocols have in common, in one trial.</summary>
/// <remarks>
/// <para>A <i>declaration</i> is a class in which a lab's author describes a service or a protocol, and from which Labs generates the lab's
/// scenarios. <see cref="Ladder"/> lists these scenarios, from no faults to all. Each is a search with a different set of faults. So
/// every failure is a readable list of steps that can be shrunk, and no scenario is written twice.</para>
/// <para><see cref="DeclaredMoves"/> chooses the steps. It picks one of the <c>Strategies</c>, which are made of <c>Moves</c>. They know
/// nothing about the protocol, and aim most faults at the server that seems busiest.</para>
/// <para>A change must keep this rule: existing labs work with their <c>lab.json</c> as it is, and that file lists each scenario with its
/// points. So add a new pattern of faults to the existing scenarios. If a seed then gives other steps, raise
/// <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c>. A new kind of fault, or a new way to make a trial
/// large, also needs a <see cref="Stress"/>, so that it is tried together with the others.</para>
/// </remarks>
/// <param name="cluster">The service or protocol.</param>
internal abstract class DeclaredSystem(Cluster cluster, int size, string path)
{
    /// <summary>The faults that keep a node away.</summary>
    public const Harm Absences = Harm.Crash | Harm.Pause | Harm.Cut;

    private static readonly string[] PromptCommands =
        ["kill", "start", "pause", "resume", "cut", "heal", "status", "scenarios", "wait", "help", "quit", "exit"];

    private readonly List<NodeKind> _kinds = [];

    public Cluster Cluster => cluster;

    public int Size => size;

    public string Path => path;

    /// <summary>The word for the system in messages and in the names of scenarios.</summary>
    public abstract string Noun { get; }

    public IReadOnlyList<NodeKind> Kinds => _kinds;

    public NodeKind Servers => _kinds.First(kind => kind.Name == "server");

    public IEnumerable<NodeKind> Given => _kinds.Where(kind => kind.Name is not ("server" or "client"));

    /// <summary>The faults of the clients; null if the system has no clients, so that its servers get the calls.</summary>
    public Harm? ClientFaults => _kinds.Find(kind => kind.Name == "client")?.Faults;

    /// <summary>The faults that any node can suffer.</summary>
    public Harm Faults => _kinds.Aggregate(Harm.None, (all, kind) => all | kind.Faults);

    public IReadOnlyList<int> GroupSizes { get; set; } = [3];

    public Func<int, int> MayBeAway { get; set; } = _ => 0;

    public TimeSpan ProgressLimit { get; set; } = 15.Seconds();

    public TimeSpan Timeout { get; set; } = 500.Milliseconds();

    public TimeSpan? Recovery { get; set; }

    public (string WithoutFaults, string OneFault, string AllFaults) Parts { get; set; } = ("A", "B", "C");

    protected virtual int ServersMax => 9;

    public IReadOnlyList<NodeHandle> AddServers(Harm faults, Func<INode, object> start) =>
        HandlesOf(Add("server", faults, start, () => cluster.World.AddGroup("server", size, (node, _) => start(node))));

    /// <summary>Gives a search the fault model of one scenario.</summary>
    /// <exception cref="InconclusiveException">The system doesn't run on this number of servers.</exception>
    public void Prepare(SearchParts search, Rung rung)
    {
        // A student can edit the number of servers in a plan.
        if (!GroupSizes.Contains(size))
            throw new InconclusiveException($"the {Noun} runs on {string.Join(" or ", GroupSizes.Distinct())} servers, not on {size}");
        search.RandomFaults.Timeout = Timeout;
        foreach (var kind in _kinds)
            search.Faults.Allow(kind.Faults & rung.Faults, kind.Nodes);
    }

    /// <summary>Refuses a name that can't be a word of a plan, or a command of the prompt.</summary>
    protected static void CheckCommand(string what, string name)
    {
        Demand(
            name is [>= 'a' and <= 'z' or >= 'A' and <= 'Z', ..]
                && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'),
            $"{what} can't be named '{name}'; write one word, such as enqueue");
        Demand(!PromptCommands.Contains(name), $"'{name}' is a command of the prompt of 'labs run'; choose another name");
    }

    /// <summary>Checks the servers and the settings, when the declaration is complete.</summary>
    protected void CheckSettings()
    {
        Demand(_kinds.Exists(kind => kind.Name == "server"), $"the {Noun} has no servers; call AddServers");
        Demand(
            GroupSizes is [_, ..] && GroupSizes.All(servers => servers >= 1 && servers <= ServersMax),
            $"GroupSizes must list numbers from 1 to {ServersMax}");
        Demand(
            Timeout >= 10.Milliseconds() && ProgressLimit >= 4 * Timeout && ProgressLimit <= 1000.Seconds(),
            $"Timeout is {TraceText.Seconds(Timeout)}, and ProgressLimit is {TraceText.Seconds(ProgressLimit)}; Timeout must be at least 10 ms, and ProgressLimit from four timeouts to 1,000 s");
        Demand(
            Parts is ([>= 'A' and <= 'Z'], [>= 'A' and <= 'Z'], [>= 'A' and <= 'Z']),
            $"Parts is {Parts}; write one capital letter for each of the three parts");
    }

    /// <summary>Refuses the declaration unless a condition holds.</summary>
    /// <exception cref="DeclarationException">The condition doesn't hold.</exception>
    public static void Demand(bool holds, string otherwise)
    {
        if (!holds)
            throw new DeclarationException(otherwise);
    }

    protected static NodeHandle[] HandlesOf(NodeKind kind) =>
        [.. kind.Nodes.Select(node => new Handle(node, $"{kind.Name} {node.Id}"))];

    protected NodeKind Add(string name, Harm faults, Func<INode, object> start, Func<IReadOnlyList<SimulatedNode>> create)
    {
        Demand(!_kinds.Exists(kind => kind.Name == name), $"the nodes named '{name}' are declared twice; keep one declaration");
        _kinds.Add(new NodeKind(name, faults & (Harm.All | Harm.Stop), start, create()));
        return _kinds[^1];
    }

    private sealed class Handle(SimulatedNode node, string name) : NodeHandle(node, name);
}

/// <summary>The servers, the clients, or a given node.</summary>
/// <param name="Name">The name of their group.</param>
/// <param name="Start">Creates the program of a node.</param>
internal sealed record NodeKind(string Name, Harm Faults, Func<INode, object> Start, IReadOnlyList<SimulatedNode> Nodes);
