using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Stores a lab author's description of the system under test: its nodes, the faults that they must survive, and its time
/// limits.</summary>
/// <remarks>
/// <para>Instead of writing tests, an author can write one class, the <i>declaration</i>, which says for example "3 servers that may crash
/// or lose messages". Labs then generates scenarios with random steps: without faults, with lost messages, with crashes, and with both.
/// This class holds the settings that a <i>service</i> (servers with clients) and a <i>protocol</i> (only servers) share. Each of the two
/// has a subclass for the rest.</para>
/// <para>Each trial has its own instance, which is used in this order:</para>
/// <list type="number">
/// <item>The author's declaration adds the nodes and sets the properties.</item>
/// <item><see cref="CheckSettings"/> rejects the author's mistakes.</item>
/// <item><see cref="ConfigureSearch"/> tells the generator of random steps which faults it may inject in this scenario.</item>
/// </list>
/// <para>Existing labs must keep working unchanged, so a new setting needs a default that preserves their behaviour. If a change gives a
/// seed other steps, raise <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c>. Add a new pattern of
/// faults to the existing scenarios (see <see cref="PlanGenerator"/>), because each lab's <c>lab.json</c> lists its scenarios with their
/// points. To add a kind of fault, follow the steps at <c>ScenarioLadder.NameEndings</c>. <c>ServiceTests</c> tests the messages for
/// authors.</para>
/// </remarks>
/// <param name="cluster">The author's declaration. It derives from <c>Cluster</c>, so it also gives access to the simulated world.</param>
/// <param name="size">The number of servers in this trial, which is one of the <see cref="GroupSizes"/>.</param>
/// <param name="path">The declaration's source file. Generated scenarios have no source of their own, so they name this file.</param>
internal abstract class DeclaredSystem(Cluster cluster, int size, string path)
{
    /// <summary>The faults that make a node unavailable for a while. Such a node is said to be <i>away</i>.</summary>
    public const Harm OutageFaults = Harm.Crash | Harm.Pause | Harm.Cut;

    // The built-in commands of the interactive prompt of 'labs run', where the names of declared operations are commands too. This is a
    // copy of the names in the grader's Prompt.cs, so update it by hand when you add a command there.
    private static readonly string[] PromptCommands =
        ["kill", "start", "pause", "resume", "cut", "heal", "status", "scenarios", "wait", "help", "quit", "exit"];

    private readonly List<NodeKind> _kinds = [];

    public Cluster Cluster => cluster;

    public int Size => size;

    public string Path => path;

    /// <summary>"service" or "protocol", for use in messages and in the names of scenarios.</summary>
    public abstract string Noun { get; }

    public IReadOnlyList<NodeKind> NodeKinds => _kinds;

    public NodeKind Servers => _kinds.First(kind => kind.Name == "server");

    /// <summary>The extra nodes that are neither servers nor clients, such as a master whose code the lab provides.</summary>
    public IEnumerable<NodeKind> ExtraNodes => _kinds.Where(kind => kind.Name is not ("server" or "client"));

    /// <summary>The faults that clients can suffer; null if the system has no clients, so that the tests call the servers
    /// directly.</summary>
    public Harm? ClientFaults => _kinds.Find(kind => kind.Name == "client")?.Faults;

    /// <summary>The union of the faults of all kinds of node.</summary>
    public Harm Faults => _kinds.Aggregate(Harm.None, (all, kind) => all | kind.Faults);

    /// <summary>The numbers of servers to test with; the hardest generated scenario picks any of them, and the others use the
    /// first.</summary>
    public IReadOnlyList<int> GroupSizes { get; set; } = [3];

    /// <summary>Given the number of servers, returns how many may be away while the system must still answer.</summary>
    public Func<int, int> MayBeAway { get; set; } = _ => 0;

    /// <summary>The time within which a call must return once all faults have ended.</summary>
    public TimeSpan ProgressLimit { get; set; } = 15.Seconds();

    /// <summary>The time after which a typical solution gives up on another node. Most generated durations are derived from it.</summary>
    public TimeSpan Timeout { get; set; } = 500.Milliseconds();

    /// <summary>The fault-free time that must pass before a server may crash; null if servers may crash at any time.</summary>
    /// <remarks>Servers without disks need this time to recover from the last fault, for example to copy the data to a new
    /// backup.</remarks>
    public TimeSpan? Recovery { get; set; }

    /// <summary>The parts of the assignment, by letter, that get the scenarios without faults, with one kind, and with all kinds.</summary>
    public (string WithoutFaults, string OneFault, string AllFaults) Parts { get; set; } = ("A", "B", "C");

    // A chosen bound on GroupSizes. Protocols override it with a higher one.
    protected virtual int ServersMax => 9;

    /// <summary>Adds the servers to the simulated world, and starts them.</summary>
    /// <param name="start">Creates the student's server object, at the start and after each crash.</param>
    public IReadOnlyList<NodeHandle> AddServers(Harm faults, Func<INode, object> start) =>
        HandlesOf(AddNodeKind("server", faults, start, () => cluster.World.AddGroup("server", size, (node, _) => start(node))));

    /// <summary>Configures a search for one scenario: each node may suffer the faults that both its declaration and the scenario
    /// allow.</summary>
    /// <exception cref="InconclusiveException">The system doesn't run on this number of servers.</exception>
    public void ConfigureSearch(SearchContext search, ScenarioProfile scenario)
    {
        // The size may come from a saved plan that a student has edited. InconclusiveException ends the trial without a verdict.
        if (!GroupSizes.Contains(size))
            throw new InconclusiveException($"the {Noun} runs on {string.Join(" or ", GroupSizes.Distinct())} servers, not on {size}");
        // Random faults get durations below, around and above this time.
        search.RandomFaults.Timeout = Timeout;
        foreach (var kind in _kinds)
            search.Faults.Allow(kind.Faults & scenario.Faults, kind.Nodes);
    }

    /// <summary>Rejects a name that is not a single word, as plans require, or that is a built-in command of <c>labs run</c>.</summary>
    /// <param name="what">Describes the named thing for the error message.</param>
    protected static void CheckCommandName(string what, string name)
    {
        Require(
            name is [>= 'a' and <= 'z' or >= 'A' and <= 'Z', ..]
                && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'),
            $"{what} can't be named '{name}'; write one word, such as enqueue");
        Require(!PromptCommands.Contains(name), $"'{name}' is a command of the prompt of 'labs run'; choose another name");
    }

    /// <summary>Validates the servers and the settings. Call it once the declaration is complete.</summary>
    /// <remarks>The bounds on the times are heuristics that reject implausible values. <see cref="MayBeAway"/> and <see cref="Recovery"/>
    /// are not checked here.</remarks>
    protected void CheckSettings()
    {
        Require(_kinds.Exists(kind => kind.Name == "server"), $"the {Noun} has no servers; call AddServers");
        Require(
            GroupSizes is [_, ..] && GroupSizes.All(servers => servers >= 1 && servers <= ServersMax),
            $"GroupSizes must list numbers from 1 to {ServersMax}");
        Require(
            Timeout >= 10.Milliseconds() && ProgressLimit >= 4 * Timeout && ProgressLimit <= 1000.Seconds(),
            $"Timeout is {TraceText.Seconds(Timeout)}, and ProgressLimit is {TraceText.Seconds(ProgressLimit)}; Timeout must be at least 10 ms, and ProgressLimit from four timeouts to 1,000 s");
        Require(
            Parts is ([>= 'A' and <= 'Z'], [>= 'A' and <= 'Z'], [>= 'A' and <= 'Z']),
            $"Parts is {Parts}; write one capital letter for each of the three parts");
    }

    /// <summary>Rejects the declaration, with a message for its author, unless a condition holds.</summary>
    /// <exception cref="DeclarationException">The condition doesn't hold.</exception>
    public static void Require(bool holds, string message)
    {
        if (!holds)
            throw new DeclarationException(message);
    }

    protected static NodeHandle[] HandlesOf(NodeKind kind) =>
        [.. kind.Nodes.Select(node => new Handle(node, $"{kind.Name} {node.Id}"))];

    /// <summary>Declares a kind of node, and calls <paramref name="create"/> to add its nodes to the world.</summary>
    protected NodeKind AddNodeKind(string name, Harm faults, Func<INode, object> start, Func<IReadOnlyList<SimulatedNode>> create)
    {
        Require(!_kinds.Exists(kind => kind.Name == name), $"the nodes named '{name}' are declared twice; keep one declaration");
        // Keep only the faults that generated scenarios support. Harm.All lacks Stop, a crash without a restart. The two together cover
        // every member of Harm, so this drops a fault only if one is added to Harm but not here.
        _kinds.Add(new NodeKind(name, faults & (Harm.All | Harm.Stop), start, create()));
        return _kinds[^1];
    }

    // NodeHandle is abstract, so even a handle without methods of its own needs a subclass.
    private sealed class Handle(SimulatedNode node, string name) : NodeHandle(node, name);
}

/// <summary>A group of nodes with the same program and the same possible faults: the servers, the clients, or one extra node.</summary>
/// <param name="Name">"server", "client", or the name of the extra node.</param>
/// <param name="Start">Creates the program of a node, at the start and after each crash.</param>
internal sealed record NodeKind(string Name, Harm Faults, Func<INode, object> Start, IReadOnlyList<SimulatedNode> Nodes);
