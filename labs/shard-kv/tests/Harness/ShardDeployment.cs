using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Describes how to start the student's sharded key/value service as real processes, outside the simulator.</summary>
/// <remarks>
/// <para>By default, <c>./lab run shard-kv</c> starts nine servers: 0 to 2 form group 1, 3 to 5 group 2, and 6 to 8 group 3. One more
/// process, the <i>coordinator</i>, hosts the store that says which group owns which shard, and the student's controller that changes this
/// assignment. The controller adds the groups one after the other, so that shards move while clients work.</para>
/// <para><see cref="StartServer"/> must stack the student's classes as <see cref="Group"/> does in the simulator. To check a change, run
/// <c>./lab run shard-kv --clients 10 --duration 30s --faults kill,pause,cut</c> with a working solution.</para>
/// </remarks>
public sealed class ShardDeployment : Deployment
{
    private const int GroupSize = 3;

    // The size in bytes of Raft's saved state at which a server takes a snapshot. Raft writes its whole log at every save, and a snapshot
    // contains all data, so both should stay small.
    private const long LogLimit = 32 * 1024;

    private static readonly TimeSpan TimeBetweenJoins = 3.Seconds();

    // The specification against which the clients' results are checked.
    public override SequentialModel Model => SequentialModel.VersionedKv;

    public override int ServersDefault => 3 * GroupSize;

    // The name by which the user and the addresses refer to the coordinator. It may be paused or cut off, but is never killed.
    public override string Coordinator => "store";

    // The faults that a user may inject, each with the scenarios that simulate it. The scenarios are only suggested to the user.
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>
        {
            [FaultKind.Kill] = [nameof(MoveScenarios.Shards_survive_the_crashes_of_their_groups)],
            [FaultKind.Pause] = [nameof(MoveScenarios.Clients_get_answers_without_a_minority_of_each_group)],
            [FaultKind.Cut] = [nameof(MoveScenarios.Clients_get_answers_without_a_minority_of_each_group)],
        };

    // Returns a function that reports the server's current status.
    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        // Hides the servers of the other groups, and renumbers this group's servers from 0.
        var groupNode = new GroupNode(node, GroupSize);
        IRaft? raft = null;
        // subject.Create constructs the student's class for an interface. Each constructor gets a factory for the layer below:
        // 1. The shard server's constructor calls startStateMachine.
        // 2. The replicated state machine's constructor calls startRaft, and passes in the "service" that executes committed commands.
        // 3. startRaft constructs Raft, and keeps it in "raft" for the status function at the end.
        Func<IRaftHost, IRaft> startRaft = service =>
        {
            // The guard wraps the calls in both directions, so that Raft can't call back into the service from inside Propose.
            var guard = new ProposeGuard(groupNode);
            raft = subject.Create<IRaft>(groupNode, guard.ForRaft(service));
            // With offersReads, the service still sees Raft's optional interface for reads that bypass the log.
            return guard.ForService(raft, offersReads: true);
        };
        Func<IStateMachine, IReplicatedStateMachine> startStateMachine =
            machine => subject.Create<IReplicatedStateMachine>(groupNode, machine, startRaft, LogLimit);
        var server = subject.Create<IShardServer>(groupNode, startStateMachine);
        string group = $"group {(node.Id / GroupSize) + 1}";
        return () => raft?.Status switch
        {
            null => new ServerStatus("has no Raft"),
            { IsLeader: true } status => new ServerStatus(
                $"leads {group} in term {status.Term}{ShownState.Shards(server, ", with shards ")}", IsLeader: true, status.Term),
            var status => new ServerStatus($"follows in {group}, term {status.Term}", IsLeader: false, status.Term),
        };
    }

    public override void StartCoordinator(Subject subject, INode node)
    {
        // The store answers the clients' requests on this node, and the controller calls it directly.
        var controller = subject.Create<IShardController>(node, new StoreProgram(node));
        node.Start(async () =>
        {
            foreach (var group in Groups(node))
            {
                await controller.JoinAsync(group);
                await node.Delay(TimeBetweenJoins);
            }
        });
    }

    // Returns a function that performs a get or put through the student's clerk (the client library), and fills in the result.
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IShardClerk>(node, new StoreClerk(node, CoordinatorAddress, isReadOnly: true));
        // Translates between the clerk's own result types and the generic Operation that the linearizability check reads.
        return Contract.Answers.Client(clerk.GetAsync, clerk.PutAsync);
    }

    // The user chooses the number of servers, which is not passed to the coordinator. So discover it by connecting to each address until
    // one is unknown. Servers that don't fill a group are left out.
    private IEnumerable<ServerGroup> Groups(INode node)
    {
        for (var id = 1; id * GroupSize <= ServersMax; id++)
        {
            string[] servers = [.. Enumerable.Range((id - 1) * GroupSize, GroupSize).Select(ServerAddress)];
            try
            {
                foreach (string server in servers)
                    node.Connect(server);
            }
            catch (ArgumentException)
            {
                // The run has no more servers.
                yield break;
            }

            yield return new ServerGroup(id, servers);
        }
    }
}
