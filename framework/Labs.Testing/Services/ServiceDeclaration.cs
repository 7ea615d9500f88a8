using System.Text.Json;
using Labs.Checking;
using Labs.Checking.Models;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>Holds and validates what a lab's author has declared about a service, and generates the lab's scenarios from it.</summary>
/// <remarks>
/// <para>Instead of writing tests, an author can describe a service: "three servers that may crash, with clients that call <c>put</c> and
/// <c>get</c>, which behave like a dictionary". The description gets from the author to the tests like this:</para>
/// <list type="number">
/// <item>The author derives a class from <see cref="Service{TClerk, TState}"/>, whose type arguments are the student's client and the state
/// of the specification. Its constructor fills in this object, which has no type parameters, so the framework can handle any
/// service.</item>
/// <item><see cref="Describe"/> validates the description, and turns it into scenarios.</item>
/// <item>Each trial constructs the author's class anew. So each trial has its own declaration, which also holds its nodes and
/// history.</item>
/// </list>
/// <para>This class has the clients and the operations. The base class has the servers and the general settings, such as time
/// limits.</para>
/// <para>The author may set things in any order, so a check that involves several settings belongs in <see cref="Validate"/>. Write it with
/// <c>Require</c>, which throws a <see cref="DeclarationException"/> unless its condition holds. The message should tell the author what to
/// change. Check with <c>ServiceTests</c>.</para>
/// </remarks>
/// <param name="size">The number of servers in this trial.</param>
/// <param name="model">The sequential specification against which the history is checked.</param>
/// <param name="initial">The model's state before the first operation.</param>
/// <param name="path">The source file of the author's class.</param>
internal sealed class ServiceDeclaration(Cluster cluster, int size, ServiceModel model, object? initial, string path)
    : DeclaredSystem(cluster, size, path)
{
    // A heuristic: more clients allow more concurrent calls, but make the history more expensive to check. Stored seeds depend on it.
    private const int ClientCount = 4;

    private readonly List<ServiceOperation> _operations = [];

    public override string Noun => "service";

    public ServiceModel Model => model;

    public object? Initial => initial;

    public IReadOnlyList<ServiceOperation> Operations => _operations;

    /// <summary>The clients' nodes and the faults that they can suffer; available after <see cref="AddClients"/>.</summary>
    public NodeKind Clients => NodeKinds.First(kind => kind.Name == "client");

    public IReadOnlyList<NodeHandle> ClientHandles { get; private set; } = [];

    /// <summary>Whether every operation has a key, as in <c>get(key)</c>, and all keys contain strings.</summary>
    /// <remarks>A test can then make up new keys, and so work on data that no earlier call has touched. <c>Words</c> are an operation's
    /// parameters.</remarks>
    public bool HasOnlyTextKeys =>
        _operations.TrueForAll(operation =>
            operation.Words.Any(word => word.IsKey) && operation.Words.All(word => !word.IsKey || word.HasTexts));

    /// <summary>The fault-free time that the servers get before a test makes some of them unavailable and requires the rest to answer; null
    /// for none.</summary>
    /// <remarks>For example, a backup may need time to copy the primary's data before it can take over. <c>Recovery</c> is the stronger
    /// setting: it grants such a time too, and also before every crash. So an author sets at most one of the two.</remarks>
    public TimeSpan? CatchUp { get; set; }

    /// <summary>The author's checks that hold only while there are no faults, such as a budget of messages. Each gets an idle
    /// client.</summary>
    public List<Func<NodeHandle, Task>> HealthChecks { get; } = [];

    /// <summary>The author's hook that adds custom actions (<i>steps</i>) to the generated scenarios, and limits their faults.</summary>
    public required Action<StepKinds, SearchFaults, SearchTime> DefineSteps { get; init; }

    /// <summary>Lets one of the author's steps begin a client's operations without waiting for their results.</summary>
    /// <remarks><see cref="ServiceSearch"/> sets it for each trial of a generated scenario. It stays null in a handwritten
    /// scenario.</remarks>
    public Action<NodeHandle, Func<Task>>? Operate { get; set; }

    // Rules (the time limits and other demands on a submission) and History (the trial's calls) are created on first use, because they need
    // the complete declaration.
    public ServiceRules Rules => field ??= new ServiceRules(this);

    public ServiceHistory History => field ??= new ServiceHistory(this);

    /// <summary>Adds the clients to the simulation, and starts them.</summary>
    /// <param name="faults">The kinds of fault that a client can suffer.</param>
    /// <param name="start">Creates the student's client object. It runs at each start and restart of a node.</param>
    public void AddClients(Harm faults, Func<INode, object> start) =>
        ClientHandles = HandlesOf(
            AddNodeKind("client", faults, start, () => Cluster.World.AddClients("client", ClientCount, (node, _) => start(node))));

    /// <summary>Adds a single node that is neither a server nor a client, and returns its address.</summary>
    /// <remarks>An example is a master whose code the lab provides. Messages to the author call it a "given node".</remarks>
    public string AddExtraNode(string name, Harm faults, Func<INode, object> start)
    {
        // The name must not be mistaken for something else. In a trace, "tester" is the scenario, and "world" causes partitions.
        Require(
            name is not (null or "" or "server" or "client" or "tester" or "world" or "all") && name.All(char.IsAsciiLetterLower),
            $"a given node can't be named '{name}'; name it after its role, in lower-case letters, such as master");
        return AddNodeKind(name!, faults, start, () => Cluster.World.AddGroup(name!, 1, (node, _) => start(node))).Nodes[0].Address;
    }

    public void Add(ServiceOperation operation)
    {
        string name = operation.Name;
        CheckCommandName("an operation", name);
        Require(!_operations.Exists(other => other.Name == name), $"two operations are named '{name}'; rename one");
        _operations.Add(operation);
    }

    /// <summary>Describes a parameter whose value must come from an earlier result, such as the version in <c>put(key, value, version)</c>,
    /// which a <c>get</c> must have returned.</summary>
    /// <param name="operation">The name of the operation that returns the value.</param>
    /// <param name="take">Extracts the value from a result, or returns null if the result has none.</param>
    /// <param name="first">The value to use until some result has supplied one.</param>
    public StepWord<T> ResultOf<TResult, T>(string operation, Func<TResult, T?> take, T first)
    {
        var source = _operations.Find(candidate => candidate.Name == operation);
        Require(source is not null, $"no operation named '{operation}' is declared before this line; declare it first");
        Require(source!.ResultType == typeof(TResult), $"the result of '{operation}' has the type {source.ResultType.Name}, not {typeof(TResult).Name}");
        // A StepWord prints and parses a parameter. "RESULT" is its placeholder in lists of steps, and the lambda describes a valid value.
        return new("RESULT", ContentText.Of, ParseJson, () => $"a result of {operation}, such as {ContentText.Of(first)}")
        {
            // A generated test gets the real value from here, at the moment of the call.
            Source = new(operation, result => result is null ? null : take((TResult)result), first),
            // Draw generates a value without knowing any results, so it can only offer the fallback.
            Draw = _ => first,
        };

        static (bool, T) ParseJson(string text)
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

    /// <summary>Validates the complete declaration.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public void Validate()
    {
        CheckSettings();
        // The base class derives both properties from the nodes that were added. ClientFaults is null until AddClients has run, and Faults
        // unites the faults of the servers, the clients and the extra nodes.
        Require(ClientFaults is not null, "the service has no clients; call AddClients, or declare a Protocol instead");
        Require(
            !Faults.HasFlag(Harm.Stop),
            "Harm.Stop is only for a Protocol, because a service's servers always restart after a crash; "
            + "allow Harm.Crash instead, and set faults.Permits if only some servers may crash");
        // A Read has a result, a Write changes the state, and an Update may do both.
        Require(
            _operations.Exists(operation => operation.Role != OperationRole.Write),
            "no operation has a result, so no answer could be wrong; declare one with Read or Update");
        Require(
            _operations.Exists(operation => operation.Role != OperationRole.Read),
            "no operation changes the state; declare one with Write or Update");
        // GroupSizes lists the numbers of servers to test with. For each, MayBeAway returns how many servers may be away (crashed, paused
        // or cut off) while the rest must still answer.
        foreach (int servers in GroupSizes)
        {
            int away = MayBeAway(servers);
            Require(away >= 0 && away < servers,
                $"MayBeAway returns {away} for {servers} servers; return a number from 0 to {servers - 1}");
            Require(
                away == 0 || (Servers.Faults & OutageFaults) != Harm.None,
                "MayBeAway lets servers stay away, but no server may crash, pause or be cut off; allow one of these faults in AddServers");
        }

        // Recovery is the fault-free time that must pass before a server may crash. It is meant for servers without disks.
        Require(
            Recovery is null || (Recovery > TimeSpan.Zero && Servers.Faults.HasFlag(Harm.Crash)),
            "Recovery is the time before a crash; it must be positive, and AddServers must allow Harm.Crash");
        Require(
            CatchUp is null || (Recovery is null && GroupSizes.Any(servers => MayBeAway(servers) > 0)),
            "CatchUp is the time before servers stay away; set it together with MayBeAway, and without Recovery, which includes it");
        // ProgressLimit is the time within which a call must return once all faults have ended. The factor is only a sanity limit.
        Require(
            CatchUp is null || (CatchUp > TimeSpan.Zero && CatchUp <= 10 * ProgressLimit),
            "CatchUp must be positive, and at most ten times ProgressLimit");
    }

    /// <summary>Validates the declaration and its model, and returns the generated scenarios and the rules that they enforce.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public GeneratedScenarios Describe()
    {
        Validate();
        // Runs random calls on the model alone. This throws if the model has a mistake, and finds out which operations block or change the
        // state.
        var facts = ModelWalk.Run(this);
        // The ladder is the list of scenarios, in rising difficulty. The two without faults are added here, and Build adds the rest.
        // The callback runs one trial. It must use the declaration of that trial's own instance of the service, and not this one.
        var ladder = new ScenarioLadder(
            this, (service, scenario) => new ServiceSearch(((IDeclaredService)service).Declaration, scenario, facts).RunAsync());
        ladder.AddWithoutFaults("One_client_gets_right_answers", clients: 1);
        ladder.AddWithoutFaults("Concurrent_clients_get_right_answers");
        return ladder.Build(Rules.All) with { Warnings = [.. ModelWalk.Warnings(this)] };
    }
}

/// <summary>Gives access to a <see cref="Service{TClerk, TState}"/> without knowing its type arguments.</summary>
internal interface IDeclaredService : IDeclaresScenarios
{
    ServiceDeclaration Declaration { get; }
}
