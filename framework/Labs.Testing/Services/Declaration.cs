using System.Text.Json;
using Labs.Checking;
using Labs.Checking.Models;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The content of a <see cref="Service{TClerk, TState}"/>, with the nodes and the history of one trial.</summary>
/// <param name="cluster">The service.</param>
/// <param name="size">The number of servers.</param>
/// <param name="model">The model.</param>
/// <param name="initial">The model's first state.</param>
/// <param name="path">The source file of the declaration.</param>
internal sealed class Declaration(Cluster cluster, int size, ServiceModel model, object? initial, string path)
{
    /// <summary>The faults that keep a node away.</summary>
    public const Harm Absences = Harm.Crash | Harm.Pause | Harm.Cut;

    private const int ClientCount = 4;
    private const int ServersMax = 9;

    private static readonly string[] PromptCommands =
        ["kill", "start", "pause", "resume", "cut", "heal", "status", "scenarios", "wait", "help", "quit", "exit"];

    private readonly List<ServiceOperation> _operations = [];
    private readonly List<NodeKind> _kinds = [];

    public Cluster Cluster => cluster;

    public int Size => size;

    public ServiceModel Model => model;

    public object? Initial => initial;

    public string Path => path;

    public IReadOnlyList<ServiceOperation> Operations => _operations;

    public IReadOnlyList<NodeKind> Kinds => _kinds;

    public NodeKind Servers => _kinds.First(kind => kind.Name == "server");

    public NodeKind Clients => _kinds.First(kind => kind.Name == "client");

    public IEnumerable<NodeKind> Given => _kinds.Where(kind => kind.Name is not ("server" or "client"));

    public IReadOnlyList<NodeHandle> ClientHandles { get; private set; } = [];

    /// <summary>The faults that any node can suffer.</summary>
    public Harm Faults => _kinds.Aggregate(Harm.None, (all, kind) => all | kind.Faults);

    /// <summary>Whether each operation has a text as its key, so that new keys leave the old state alone.</summary>
    public bool HasOnlyTextKeys =>
        _operations.TrueForAll(one => one.Words.Any(word => word.IsKey) && one.Words.All(word => !word.IsKey || word.HasTexts));

    public IReadOnlyList<int> GroupSizes { get; set; } = [3];

    public Func<int, int> MayBeAway { get; set; } = _ => 0;

    public TimeSpan ProgressLimit { get; set; } = 15.Seconds();

    public TimeSpan Timeout { get; set; } = 500.Milliseconds();

    public TimeSpan? Recovery { get; set; }

    public (string WithoutFaults, string OneFault, string AllFaults) Parts { get; set; } = ("A", "B", "C");

    public List<Func<NodeHandle, Task>> HealthChecks { get; } = [];

    public required Action<StepKinds, SearchFaults, SearchTime> DefineSteps { get; init; }

    /// <summary>Begins operations of a client inside a step; null unless the trial is a search.</summary>
    public Action<NodeHandle, Func<Task>>? Operate { get; set; }

    public ServiceRules Rules => field ??= new ServiceRules(this);

    public ServiceHistory History => field ??= new ServiceHistory(this);

    public IReadOnlyList<NodeHandle> AddServers(Harm faults, Func<INode, object> start) =>
        HandlesOf(Add("server", faults, start, () => cluster.World.AddGroup("server", size, (node, _) => start(node))));

    public void AddClients(Harm faults, Func<INode, object> start) =>
        ClientHandles =
            HandlesOf(Add("client", faults, start, () => cluster.World.AddClients("client", ClientCount, (node, _) => start(node))));

    public string AddGiven(string name, Harm faults, Func<INode, object> start)
    {
        Demand(
            name is not (null or "" or "server" or "client" or "tester" or "world" or "all") && name.All(char.IsAsciiLetterLower),
            $"a given node can't be named '{name}'; name it by its task in lower-case letters, such as master");
        return Add(name!, faults, start, () => cluster.World.AddGroup(name!, 1, (node, _) => start(node))).Nodes[0].Address;
    }

    public void Add(ServiceOperation operation)
    {
        string name = operation.Name;
        Demand(
            name is [>= 'a' and <= 'z' or >= 'A' and <= 'Z', ..]
                && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'),
            $"an operation can't be named '{name}'; write one word, such as enqueue");
        Demand(!PromptCommands.Contains(name), $"'{name}' is a command of the prompt of 'labs run'; give the operation another name");
        Demand(!_operations.Exists(other => other.Name == name), $"two operations are named '{name}'; rename one");
        _operations.Add(operation);
    }

    public StepWord<T> ResultOf<TResult, T>(string operation, Func<TResult, T?> take, T first)
    {
        var source = _operations.Find(one => one.Name == operation);
        Demand(source is not null, $"no operation named '{operation}' is declared before this line; declare it first");
        Demand(source!.ResultType == typeof(TResult), $"the result of '{operation}' is a {source.ResultType.Name}, not a {typeof(TResult).Name}");
        return new("RESULT", ContentText.Of, Read, () => $"a result of {operation}, such as {ContentText.Of(first)}")
        {
            Source = new(operation, result => result is null ? null : take((TResult)result), first),
            Draw = _ => first,
        };

        static (bool, T) Read(string text)
        {
            try
            {
                return (true, JsonSerializer.Deserialize<T>(text)!);
            }
            catch (JsonException)
            {
                return default;
            }
        }
    }

    /// <summary>Checks what can be checked only when the declaration is complete.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public void Check()
    {
        Demand(_kinds.Exists(kind => kind.Name == "server"), "the service has no servers; call AddServers");
        Demand(_kinds.Exists(kind => kind.Name == "client"), "the service has no clients; call AddClients");
        Demand(
            _operations.Exists(operation => operation.Role != OperationRole.Write),
            "no operation has a result, so no answer could be wrong; declare one with Read or Update");
        Demand(
            _operations.Exists(operation => operation.Role != OperationRole.Read),
            "no operation changes the state; declare one with Write or Update");
        Demand(
            GroupSizes is [_, ..] && GroupSizes.All(servers => servers is >= 1 and <= ServersMax),
            $"GroupSizes must list numbers from 1 to {ServersMax}");
        foreach (int servers in GroupSizes)
        {
            int away = MayBeAway(servers);
            Demand(away >= 0 && away < servers, $"MayBeAway returns {away} for {servers} servers; return a number from 0 to {servers - 1}");
            Demand(
                away == 0 || (Servers.Faults & Absences) != Harm.None,
                "MayBeAway lets servers stay away, but no server may crash, pause or be cut off; allow one of these faults in AddServers");
        }

        Demand(
            Recovery is null || (Recovery > TimeSpan.Zero && Servers.Faults.HasFlag(Harm.Crash)),
            "Recovery is the time before a crash; it must be positive, and AddServers must allow Harm.Crash");
        Demand(
            Timeout >= 10.Milliseconds() && ProgressLimit >= 4 * Timeout && ProgressLimit <= 1000.Seconds(),
            $"Timeout is {TraceText.Seconds(Timeout)}, and ProgressLimit is {TraceText.Seconds(ProgressLimit)}; Timeout must be at least 10 ms, and ProgressLimit from four timeouts to 1,000 s");
        Demand(
            Parts is ([>= 'A' and <= 'Z'], [>= 'A' and <= 'Z'], [>= 'A' and <= 'Z']),
            $"Parts is {Parts}; write one capital letter for each of the three");
    }

    /// <summary>Refuses the declaration unless a condition holds.</summary>
    /// <exception cref="DeclarationException">The condition doesn't hold.</exception>
    public static void Demand(bool holds, string otherwise)
    {
        if (!holds)
            throw new DeclarationException(otherwise);
    }

    private static Handle[] HandlesOf(NodeKind kind) => [.. kind.Nodes.Select(node => new Handle(node, $"{kind.Name} {node.Id}"))];

    private NodeKind Add(string name, Harm faults, Func<INode, object> start, Func<IReadOnlyList<SimulatedNode>> create)
    {
        Demand(!_kinds.Exists(kind => kind.Name == name), $"the nodes named '{name}' are declared twice; keep one declaration");
        _kinds.Add(new NodeKind(name, faults & Harm.All, start, create()));
        return _kinds[^1];
    }

    private sealed class Handle(SimulatedNode node, string name) : NodeHandle(node, name);
}

/// <summary>The servers, the clients, or a given node.</summary>
/// <param name="Name">The name of their group.</param>
/// <param name="Faults">The faults that each of them can suffer.</param>
/// <param name="Start">Creates the program of a node.</param>
/// <param name="Nodes">The nodes of this trial.</param>
internal sealed record NodeKind(string Name, Harm Faults, Func<INode, object> Start, IReadOnlyList<SimulatedNode> Nodes);

/// <summary>A <see cref="Service{TClerk, TState}"/> of any types.</summary>
internal interface IDeclared : IDeclaresScenarios
{
    Declaration Declaration { get; }
}
