using System.Reflection;
using Labs.Checking;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>Tells <c>labs run</c> how to start a student's servers and clients as real processes, outside the simulator.</summary>
/// <remarks>
/// <para>The student's code is unchanged. It only gets another <see cref="INode"/>, with a real clock, network and disk. For a key/value
/// store with three servers, this happens:</para>
/// <list type="number">
/// <item><c>labs run</c> finds the subclass in the lab's test assembly, and reads its properties to check the command line.</item>
/// <item>It starts three processes. Each calls <c>StartServer</c>, which creates the student's server.</item>
/// <item>A further process calls <see cref="StartClient"/> for each client, and keeps the returned function.</item>
/// <item>The user types <c>put x 1</c> at a prompt, and that function carries it out. The user may also inject faults.</item>
/// </list>
/// <para>A subclass needs a public parameterless constructor and only the three abstract members. <c>LAB-SUITES.md</c> has an example. Each
/// process creates its own instance, so servers share no fields. Where a <c>Start...</c> method has two overloads, <c>labs run</c> calls
/// the one with <see cref="ServiceOptions"/>, which by default calls the other.</para>
/// <para>A lab has at most one subclass. It needs none if its tests are generated from a <i>declaration</i>, which is a
/// <see cref="Service{TClerk, TState}"/> or a <see cref="Protocol{TServer}"/>.</para>
/// <para>Instructors' own subclasses must still work after an upgrade of Labs. So don't rename a member, and make a new one virtual, with a
/// default that preserves their behaviour.</para>
/// </remarks>
public abstract class Deployment
{
    /// <summary>The address of a server.</summary>
    /// <param name="id">The server's number, from 0.</param>
    public static string ServerAddress(int id) => $"server/{id}";

    /// <summary>The address of the <see cref="Coordinator"/>; meaningless if that is null.</summary>
    public string CoordinatorAddress => $"{Coordinator}/0";

    /// <summary>The specification against which the clients' results are checked. It also defines which operations clients can
    /// call.</summary>
    public abstract ServiceModel Model { get; }

    /// <summary>Whether clients can call the operations of the <see cref="Model"/>. Otherwise there is no load test.</summary>
    public virtual bool HasOperations => true;

    /// <summary>Whether a server that was killed may be started again.</summary>
    public virtual bool CanRestart => true;

    /// <summary>The largest number of servers that the user may ask for.</summary>
    /// <remarks>The default is a chosen limit, not a technical one. Each server takes a process on the user's machine.</remarks>
    public virtual int ServersMax => 9;

    /// <summary>The number of servers that run unless the command line says otherwise.</summary>
    public virtual int ServersDefault => Math.Min(3, ServersMax);

    /// <summary>The name of an additional process that manages the servers, such as a view service; null if the lab has none.</summary>
    /// <remarks>The name is the first part of the process's address. The process may be paused and cut off, but is never killed.</remarks>
    public virtual string? Coordinator => null;

    /// <summary>The names of all additional processes that <c>labs run</c> starts.</summary>
    /// <remarks>Override it only if the lab has several. For a single one, override <see cref="Coordinator"/>.</remarks>
    public virtual IReadOnlyList<string> Coordinators => Coordinator is null ? [] : [Coordinator];

    /// <summary>The faults that the service promises to survive, and that the user may therefore inject.</summary>
    /// <remarks>Each fault maps to the names of the scenarios that simulate it, simplest first. They are suggested to the user.</remarks>
    public virtual IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>();

    /// <summary>Why the service can't survive the faults that are missing from <see cref="Faults"/>.</summary>
    /// <remarks>The message that refuses such a fault quotes it as the reason. Write a clause without a full stop, such as "its only server
    /// keeps all data in memory".</remarks>
    public virtual string Weakness => "";

    /// <summary>The time that the service needs to recover from one fault before it can survive the next; null if it survives overlapping
    /// faults.</summary>
    /// <remarks>A load test leaves all servers undisturbed for at least this long between two faults.</remarks>
    public virtual TimeSpan? Recovery => null;

    /// <summary>Creates the submission's server on its node.</summary>
    /// <returns>A function that reports the server's current status. It is called on the node's thread.</returns>
    public abstract Func<ServerStatus> StartServer(Subject subject, INode node);

    /// <summary>Creates the submission's server with the run's settings. Override it if the lab has <see cref="ReadModes"/> or
    /// <see cref="FaultKind.Members"/>.</summary>
    /// <returns>A function that reports the server's current status. It is called on the node's thread.</returns>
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

    /// <summary>The ways in which the servers can serve reads, as values for the option <c>--reads</c>; empty if there is no
    /// choice.</summary>
    public virtual IReadOnlyList<string> ReadModes => [];

    /// <summary>The lab's own commands for the prompt. If it is empty, the prompt offers the operations of the
    /// <see cref="Model"/>.</summary>
    public virtual IReadOnlyList<ServiceCommand> Commands => [];

    /// <summary>Whether the user can choose which client sends each of the <see cref="Commands"/> (<c>session N</c>), and to which server
    /// (<c>at N</c>).</summary>
    public virtual bool HasSessions => false;

    /// <summary>Finds the commands and read modes that are unavailable, because the submission lacks an optional part of the lab.</summary>
    /// <returns>For the name of each such command or mode, a message that says which part is needed.</returns>
    public virtual IReadOnlyDictionary<string, string> FindMissing(Subject subject) => new Dictionary<string, string>();

    /// <summary>Prepares a client to carry out the <see cref="Commands"/>.</summary>
    /// <remarks>If the lab lists <see cref="FaultKind.Members"/>, the client must also carry out <c>add</c> and <c>remove</c>, which change
    /// the group's members, and <c>transfer</c>, which makes another server the leader.</remarks>
    /// <param name="servers">The addresses of all servers.</param>
    /// <param name="perform">The function that <see cref="StartClient"/> has returned for this node.</param>
    /// <returns>A function that carries out a command. It is called only while the client is idle.</returns>
    public virtual Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) =>
        _ => throw new NotSupportedException("the lab has no commands for the prompt");

    /// <summary>The names of the lab's scenarios that also run on real processes (see <see cref="RealRun"/>).</summary>
    public virtual IReadOnlyList<string> Scenarios => [];

    /// <summary>Creates a proxy for one of the <see cref="Scenarios"/> to use in place of an object of the submission, which lives in
    /// another process.</summary>
    /// <param name="contract">The lab's interface that the proxy must implement.</param>
    /// <param name="arguments">The arguments that the scenario meant for the constructor of the submission's class.</param>
    /// <param name="run">Gives the proxy access to the real servers and clients.</param>
    public virtual object CreateStandIn(Type contract, IReadOnlyList<object> arguments, RealRun run) =>
        throw new NotSupportedException("the lab has no scenario that runs on real processes");

    /// <summary>Builds the result of <see cref="StartClient"/> for a key/value store (<see cref="SequentialModel.Kv"/>) from the three
    /// methods of its <i>clerk</i>, the student's client object.</summary>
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

    /// <summary>Creates the deployment of a lab's test assembly: its own subclass, or else one derived from its declaration.</summary>
    /// <returns>The deployment; null if the suite has neither.</returns>
    public static Deployment? Find(Assembly suite) =>
        Find<Deployment>(suite)
        ?? DeclaredSuite.FindDeclarationClass(suite) switch
        {
            null => null,
            var type when type.IsAssignableTo(typeof(IDeclaredProtocol)) => new ProtocolDeployment(type),
            var type => new ServiceDeployment(type),
        };

    // Instantiates the suite's concrete subclass of T. Returns null if there is none, and throws if there are several.
    internal static T? Find<T>(Assembly suite)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(suite);
        var found = suite.GetTypes().SingleOrDefault(type => type.IsSubclassOf(typeof(T)) && !type.IsAbstract);
        return found is null ? null : (T?)Activator.CreateInstance(found);
    }
}
