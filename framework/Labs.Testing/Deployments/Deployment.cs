using System.Reflection;
using Labs.Checking;
using Labs.Framework;

namespace Labs.Testing;

// A change must keep this rule: the labs of instructors derive from this class, so a new member must be virtual, with a default that keeps
// their behaviour.

/// <summary>Describes how a lab's submission runs as a real service, for <c>labs run</c>: its servers, its clients, and the faults that
/// it survives.</summary>
/// <remarks>
/// <para>A suite has one class that derives from this one, with a public constructor without parameters. A lab whose suite has none can't
/// be run, unless it declares a <see cref="Service{TClerk, TState}"/> or a <see cref="Protocol{TServer}"/>.</para>
/// <para>The solution's code is the same as in the simulation; it only gets another <see cref="INode"/>. <see cref="RealRun"/> can also run
/// some of the lab's scenarios on the real processes.</para>
/// </remarks>
public abstract class Deployment
{
    /// <summary>The address of a server.</summary>
    /// <param name="id">The server's number, from 0.</param>
    public static string ServerAddress(int id) => $"server/{id}";

    /// <summary>The address of the <see cref="Coordinator"/>.</summary>
    public string CoordinatorAddress => $"{Coordinator}/0";

    /// <summary>The legal behaviour of the service. Clients can ask for the operations that this model knows.</summary>
    public abstract ServiceModel Model { get; }

    /// <summary>Whether clients can call the operations of the <see cref="Model"/>. Otherwise there is no load test.</summary>
    public virtual bool HasOperations => true;

    /// <summary>Whether a server that was killed may be started again.</summary>
    public virtual bool CanRestart => true;

    /// <summary>The largest number of servers that can run.</summary>
    public virtual int ServersMax => 9;

    /// <summary>The number of servers that run unless the command line says otherwise.</summary>
    public virtual int ServersDefault => Math.Min(3, ServersMax);

    /// <summary>The group name of one more process that decides over the servers, such as a view service; null if the lab has none. It
    /// may be paused and cut off, but it never crashes.</summary>
    public virtual string? Coordinator => null;

    /// <summary>The group names of all processes like the <see cref="Coordinator"/>; by default, only that one.</summary>
    public virtual IReadOnlyList<string> Coordinators => Coordinator is null ? [] : [Coordinator];

    /// <summary>The faults that the service promises to survive, each with the scenarios of the suite that create it; the simplest
    /// scenario comes first.</summary>
    public virtual IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>();

    /// <summary>The reason why the service does not survive the faults that <see cref="Faults"/> lacks: a sentence without a full
    /// stop.</summary>
    public virtual string Weakness => "";

    /// <summary>The time for which all servers must run without a fault before the next one; null if the service survives any number of
    /// faults at once.</summary>
    public virtual TimeSpan? Recovery => null;

    /// <summary>Creates the submission's server on its node.</summary>
    /// <returns>A function that returns the server's state; it is called on the node's thread.</returns>
    public abstract Func<ServerStatus> StartServer(Subject subject, INode node);

    /// <summary>Creates the submission's server on its node, for a lab with <see cref="ReadModes"/> or
    /// <see cref="FaultKind.Members"/>.</summary>
    /// <returns>A function that returns the server's state; it is called on the node's thread.</returns>
    public virtual Func<ServerStatus> StartServer(Subject subject, INode node, ServiceOptions options) => StartServer(subject, node);

    /// <summary>Creates the submission's <see cref="Coordinator"/> on its node.</summary>
    public virtual void StartCoordinator(Subject subject, INode node) => throw new NotSupportedException("the lab has no coordinator");

    /// <summary>Creates one of the <see cref="Coordinators"/> on its node.</summary>
    public virtual void StartCoordinator(Subject subject, INode node, string name, ServiceOptions options) =>
        StartCoordinator(subject, node);

    /// <summary>Creates a client on its node.</summary>
    /// <param name="servers">The addresses of all servers.</param>
    /// <returns>A function that carries out an operation, and returns it with its result. It is called again only after the previous
    /// operation has returned.</returns>
    public abstract Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers);

    /// <summary>The names of the ways in which servers can answer gets, for <c>--reads</c>; none if there is only one way.</summary>
    public virtual IReadOnlyList<string> ReadModes => [];

    /// <summary>The lab's commands for the prompt; none if the prompt should offer the operations of the <see cref="Model"/>.</summary>
    public virtual IReadOnlyList<ServiceCommand> Commands => [];

    /// <summary>Whether the user chooses the client and the server for each of the <see cref="Commands"/>.</summary>
    public virtual bool HasSessions => false;

    /// <summary>Finds the commands and read modes that belong to an optional part which the submission lacks.</summary>
    /// <returns>For each such name, a message that says which part is needed.</returns>
    public virtual IReadOnlyDictionary<string, string> FindMissing(Subject subject) => new Dictionary<string, string>();

    /// <summary>Prepares a client for <see cref="Commands"/>, and for the calls of <see cref="FaultKind.Members"/>.</summary>
    /// <param name="servers">The addresses of all servers.</param>
    /// <param name="perform">The function that <see cref="StartClient"/> has returned for this node.</param>
    /// <returns>A function that carries out a call. It is called only while the client has nothing else to do.</returns>
    public virtual Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) =>
        _ => throw new NotSupportedException("the lab has no commands for the prompt");

    /// <summary>The names of the suite's scenarios that also run on real processes.</summary>
    public virtual IReadOnlyList<string> Scenarios => [];

    /// <summary>Creates the stand-in that a scenario gets instead of an object of the submission, if the servers are real.</summary>
    /// <param name="contract">The interface of the lab's contract that the object implements.</param>
    /// <param name="arguments">The arguments for the constructor of the submission's class.</param>
    /// <param name="run">The real servers and clients.</param>
    public virtual object CreateStandIn(Type contract, IReadOnlyList<object> arguments, RealRun run) =>
        throw new NotSupportedException("the lab has no scenario that runs on real processes");

    /// <summary>Carries out the operations of <see cref="SequentialModel.Kv"/> with the three methods of a clerk.</summary>
    protected static Func<Operation, Task<Operation>> KvOperations(
        Func<string, Task<string>> get, Func<string, string, Task> put, Func<string, string, Task> append) => async operation =>
        {
            var (key, value) = (operation.Key, operation.Value ?? "");
            if (operation.Kind == OperationKind.Get)
            {
                string? found = await get(key);
                return operation with
                {
                    Value = found ?? throw new InvalidOperationException("the clerk's get returned null; the value of a missing key is the empty string"),
                };
            }

            await (operation.Kind == OperationKind.Put ? put(key, value) : append(key, value));
            return operation;
        };

    /// <summary>Finds the deployment of a suite.</summary>
    /// <returns>The deployment; null if the suite has none.</returns>
    public static Deployment? Find(Assembly suite) => Find<Deployment>(suite) ?? DeclaredSuite.ClassIn(suite) switch
    {
        null => null,
        var type when type.IsAssignableTo(typeof(IDeclaredProtocol)) => new ProtocolDeployment(type),
        var type => new ServiceDeployment(type),
    };

    internal static T? Find<T>(Assembly suite)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(suite);
        var found = suite.GetTypes().SingleOrDefault(type => type.IsSubclassOf(typeof(T)) && !type.IsAbstract);
        return found is null ? null : (T?)Activator.CreateInstance(found);
    }
}
