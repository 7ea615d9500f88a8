using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Describes how <c>labs run</c> starts the student's sharded service as real processes, outside the simulator.</summary>
/// <remarks>
/// <para>Consecutive servers form the groups, each of which replicates some shards with Raft. One more process, the coordinator, hosts the
/// store that says which group owns which shard, and the student's controller that changes this assignment. The controller adds the groups
/// one after the other, so that shards move while clients work.</para>
/// <para>Each <c>Start</c> method builds one server, coordinator or client on the given node. <c>subject.Create</c> constructs the
/// student's class that implements an interface.</para>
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

    // The name of the extra process, which may be paused or cut off, but is never killed.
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
        // The student's constructors create the layers from the top down, through these factories: shard server, replicated state machine,
        // Raft. The guard keeps Raft from calling back into the state machine from inside Propose.
        Func<IRaftHost, IRaft> startRaft = service =>
        {
            var guard = new ProposeGuard(groupNode);
            raft = subject.Create<IRaft>(groupNode, guard.ForRaft(service));
            return guard.ForService(raft, offersReads: true);
        };
        Func<IStateMachine, IReplicatedStateMachine> startGroup =
            machine => subject.Create<IReplicatedStateMachine>(groupNode, machine, startRaft, LogLimit);
        var server = subject.Create<IShardServer>(groupNode, startGroup);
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
