using System.Text.Json;
using Labs.Checking;
using Labs.Checking.Models;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>The content of a <see cref="Service{TClerk, TState}"/>, with the nodes and the history of one trial.</summary>
internal sealed class ServiceDeclaration(Cluster cluster, int size, ServiceModel model, object? initial, string path)
    : DeclaredSystem(cluster, size, path)
{
    private const int ClientCount = 4;

    private readonly List<ServiceOperation> _operations = [];

    public override string Noun => "service";

    public ServiceModel Model => model;

    public object? Initial => initial;

    public IReadOnlyList<ServiceOperation> Operations => _operations;

    public NodeKind Clients => Kinds.First(kind => kind.Name == "client");

    public IReadOnlyList<NodeHandle> ClientHandles { get; private set; } = [];

    /// <summary>Whether each operation has a text as its key, so that new keys leave the old state alone.</summary>
    public bool HasOnlyTextKeys =>
        _operations.TrueForAll(one => one.Words.Any(word => word.IsKey) && one.Words.All(word => !word.IsKey || word.HasTexts));

    public TimeSpan? CatchUp { get; set; }

    public List<Func<NodeHandle, Task>> HealthChecks { get; } = [];

    public required Action<StepKinds, SearchFaults, SearchTime> DefineSteps { get; init; }

    /// <summary>Begins operations of a client inside a step; null unless the trial is a search.</summary>
    public Action<NodeHandle, Func<Task>>? Operate { get; set; }

    public ServiceRules Rules => field ??= new ServiceRules(this);

    public ServiceHistory History => field ??= new ServiceHistory(this);

    public void AddClients(Harm faults, Func<INode, object> start) =>
        ClientHandles =
            HandlesOf(Add("client", faults, start, () => Cluster.World.AddClients("client", ClientCount, (node, _) => start(node))));

    public string AddGiven(string name, Harm faults, Func<INode, object> start)
    {
        Demand(
            name is not (null or "" or "server" or "client" or "tester" or "world" or "all") && name.All(char.IsAsciiLetterLower),
            $"a given node can't be named '{name}'; name it after its role, in lower-case letters, such as master");
        return Add(name!, faults, start, () => Cluster.World.AddGroup(name!, 1, (node, _) => start(node))).Nodes[0].Address;
    }

    public void Add(ServiceOperation operation)
    {
        string name = operation.Name;
        CheckCommand("an operation", name);
        Demand(!_operations.Exists(other => other.Name == name), $"two operations are named '{name}'; rename one");
        _operations.Add(operation);
    }

    public StepWord<T> ResultOf<TResult, T>(string operation, Func<TResult, T?> take, T first)
    {
        var source = _operations.Find(one => one.Name == operation);
        Demand(source is not null, $"no operation named '{operation}' is declared before this line; declare it first");
        Demand(source!.ResultType == typeof(TResult), $"the result of '{operation}' has the type {source.ResultType.Name}, not {typeof(TResult).Name}");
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
        CheckSettings();
        Demand(ClientFaults is not null, "the service has no clients; call AddClients, or declare a Protocol instead");
        Demand(
            !Faults.HasFlag(Harm.Stop),
            "Harm.Stop is only for a Protocol, because a service's servers always restart after a crash; "
            + "allow Harm.Crash instead, and set faults.Permits if only some servers may crash");
        Demand(
            _operations.Exists(operation => operation.Role != OperationRole.Write),
            "no operation has a result, so no answer could be wrong; declare one with Read or Update");
        Demand(
            _operations.Exists(operation => operation.Role != OperationRole.Read),
            "no operation changes the state; declare one with Write or Update");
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
            CatchUp is null || (Recovery is null && GroupSizes.Any(servers => MayBeAway(servers) > 0)),
            "CatchUp is the time before servers stay away; set it together with MayBeAway, and without Recovery, which includes it");
        Demand(
            CatchUp is null || (CatchUp > TimeSpan.Zero && CatchUp <= 10 * ProgressLimit),
            "CatchUp must be positive, and at most ten times ProgressLimit");
    }

    /// <summary>Checks the declaration, and returns its scenarios and rules.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public OwnScenarios Describe()
    {
        Check();
        var facts = ModelWalk.Run(this);
        var ladder = new Ladder(
            this, (declared, rung) => new ServiceSearch(((IDeclaredService)declared).Declaration, rung, facts).RunAsync());
        ladder.AddWithoutFaults("One_client_gets_right_answers", clients: 1);
        ladder.AddWithoutFaults("Concurrent_clients_get_right_answers");
        return ladder.Complete(Rules.All) with { Warnings = [.. ModelWalk.Warnings(this)] };
    }
}

/// <summary>A <see cref="Service{TClerk, TState}"/> of any types.</summary>
internal interface IDeclaredService : IDeclaresScenarios
{
    ServiceDeclaration Declaration { get; }
}
