using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Tells <c>lab run</c> how to run the key/value service as real processes, with real connections and disks.</summary>
/// <remarks>
/// <para>The user can work with the service at a prompt, put it under load with faults, or run the listed <see cref="Scenarios"/> against
/// it. Each process has its own instance of this class, and calls the <c>Start...</c> methods for the nodes that it runs. For example, with
/// <c>./lab run kv-raft</c>:</para>
/// <list type="number">
/// <item>Each server process calls <c>StartServer</c>, which runs the student's service on the student's Raft. Both classes come from
/// <c>subject</c>, the loaded submission.</item>
/// <item>The user types <c>put x 1</c>. The function from <see cref="StartClient"/> hands that to the student's client library.</item>
/// <item>The user types <c>transfer 1</c>. The function from <see cref="StartCommands"/> sends that to the leader's
/// <see cref="DeployedRaft"/>, bypassing the service.</item>
/// </list>
/// <para>If a new command or read mode needs an optional interface, add it to <see cref="FindMissing"/>, because <see cref="DeployedRaft"/>
/// casts Raft to a command's interface without a check.</para>
/// </remarks>
public sealed class KvDeployment : Deployment
{
    // The option --reads chooses how the leader answers a get. With "log", the default, the get goes through Raft's log like a put. With
    // "index", the leader only asks a majority to confirm that it still leads (Raft's read index). With "lease", it relies on its clock
    // instead of asking.
    internal const string Index = "index";
    internal const string LeaseReadMode = "lease";

    // The size in bytes of Raft's saved state at which a server creates a snapshot. It is a compromise: Raft rewrites its whole log at each
    // save, so the log should be short, but each snapshot rewrites all the data.
    private const long LogLimit = 32 * 1024;

    /// <summary>The specification against which the clients' results are checked.</summary>
    public override SequentialModel Model => SequentialModel.VersionedKv;

    /// <summary>The faults that the user may inject, each with the simulated scenarios to suggest for it, the simplest first.</summary>
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>
        {
            [FaultKind.Kill] =
            [
                nameof(ServiceScenarios.Clients_see_one_copy_while_all_servers_restart),
                nameof(ServiceFaultScenarios.A_put_whose_answer_was_lost_is_not_refused),
                nameof(ServiceSnapshotScenarios.Twenty_clients_see_one_copy_while_all_servers_restart_from_snapshots),
            ],
            [FaultKind.Pause] = [nameof(ServiceFaultScenarios.Clients_see_one_copy_while_leaders_pause)],
            [FaultKind.Cut] =
            [
                nameof(ServiceScenarios.Clients_see_one_copy_while_partitions_change),
                nameof(ServiceFaultScenarios.A_deposed_leader_answers_no_get),
                nameof(ServiceFaultScenarios.Clients_see_one_copy_while_majorities_alternate),
            ],
            // Even an empty list enables the fault. No scenario of this lab changes the members; the suite of the raft lab does.
            [FaultKind.Members] = [],
        };

    /// <summary>The scenarios that can also run against real processes.</summary>
    /// <remarks>Only crashes, pauses and cuts between servers are passed on to the processes. So don't list a scenario that depends on
    /// anything else, such as lost messages or a crash at an exact step.</remarks>
    public override IReadOnlyList<string> Scenarios { get; } =
    [
        nameof(ServiceScenarios.A_put_needs_the_right_version),
        nameof(ServiceScenarios.Clients_that_share_keys_see_one_copy),
        nameof(ServiceScenarios.A_client_gets_answers_while_partitions_change),
        nameof(ServiceScenarios.Clients_see_one_copy_while_partitions_change),
        nameof(ServiceScenarios.A_client_gets_answers_while_all_servers_restart),
        nameof(ServiceScenarios.Clients_see_one_copy_while_all_servers_restart),
        nameof(ServiceScenarios.Clients_see_one_copy_through_restarts_and_partitions),
        nameof(ServiceFaultScenarios.Clients_see_one_copy_while_leaders_pause),
        nameof(ServiceFaultScenarios.Clients_see_one_copy_while_majorities_alternate),
    ];

    public override IReadOnlyList<string> ReadModes => ["log", Index, LeaseReadMode];

    /// <summary>Finds the prompt commands and read modes that are unavailable because the submission lacks an optional part of a lab, such
    /// as part F of the raft lab. Each comes with a message that names the part.</summary>
    public override IReadOnlyDictionary<string, string> FindMissing(Subject subject)
    {
        var missing = new Dictionary<string, string>(StringComparer.Ordinal);
        if (!subject.Implements(typeof(IRaftTransfer)))
            missing[CommandCall.Transfer] = Needs("a transfer", "F of raft", "Raft", nameof(IRaftTransfer));
        if (!subject.Implements(typeof(IRaftMembership)))
        {
            missing[CommandCall.Add] = missing[CommandCall.Remove] =
                Needs("a change of the members", "G of raft", "Raft", nameof(IRaftMembership));
        }

        if (!subject.Implements(typeof(IRaftReads)))
            missing[Index] = missing[LeaseReadMode] = Needs("a get without the log", "E of raft", "Raft", nameof(IRaftReads));
        else if (!subject.Implements(typeof(IReadIndexServer)))
            missing[Index] = missing[LeaseReadMode] =
                Needs("a get without the log", "D of kv-raft", "KeyValueServer", nameof(IReadIndexServer));
        return missing;

        static string Needs(string what, string part, string type, string contract) =>
            $"{what} needs the optional part {part}, and your class {type} doesn't implement {contract}";
    }

    /// <summary>Creates the proxy that one of the <see cref="Scenarios"/> uses in place of a student's object in another process.</summary>
    public override object CreateStandIn(Type contract, IReadOnlyList<object> arguments, RealRun run) =>
        StandIns.Create(contract, arguments, run);

    /// <summary>Starts a server with the default options: all nodes are members, and gets go through the log.</summary>
    public override Func<ServerStatus> StartServer(Subject subject, INode node) =>
        StartServer(subject, node, new ServiceOptions(node.GroupSize, Reads: null));

    /// <summary>Starts the student's server, and returns a function that reports its current status.</summary>
    public override Func<ServerStatus> StartServer(Subject subject, INode node, ServiceOptions options)
    {
        // The service starts its own Raft, so the lambda captures that Raft for the status function:
        // 1. Create runs the student's constructor, which registers its handlers with the node. Nothing here needs the server object.
        // 2. The constructor calls startRaft, and passes the object that wants the committed entries (host).
        // 3. The lambda stores the new DeployedRaft in "raft", and returns the IRaft through which the service uses it (ForService).
        // If the constructor never calls startRaft, "raft" stays null.
        DeployedRaft? raft = null;
        Func<IRaftHost, IRaft> startRaft = host => (raft = new DeployedRaft(subject, node, host, options)).ForService;
        _ = subject.Create<IKeyValueServer>(node, startRaft, LogLimit);
        return () => raft?.Describe() ?? new ServerStatus("has no Raft");
    }

    /// <summary>Starts the student's client library, and returns a function that carries out a get or put and fills in its
    /// result.</summary>
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IClerk>(node, servers);
        // This calls the clerk's get or put for each operation, and translates this lab's result types into those of the checker.
        return Contract.Answers.Client(clerk.GetAsync, clerk.PutAsync);
    }

    /// <summary>Returns the function that carries out the prompt commands <c>transfer</c>, <c>add</c> and <c>remove</c>.</summary>
    /// <remarks><paramref name="perform"/> is the function that <see cref="StartClient"/> has returned for this node. A leader accepts a
    /// change of the members only after it has committed an entry of its own term, so the operator uses this function to send an idle
    /// leader a harmless put.</remarks>
    public override Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) =>
        new GroupOperator(node, servers, perform).RunCommandAsync;
}
