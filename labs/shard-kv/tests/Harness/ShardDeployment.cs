using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>The sharded service as real processes: groups of three servers, and a process with the configuration store and a controller.
/// The groups join one after the other, while clients work.</summary>
public sealed class ShardDeployment : Deployment
{
    private const int GroupSize = 3;

    // Raft saves its whole log each time, and a snapshot contains all data, so both should be short.
    private const long LogLimit = 32 * 1024;

    private static readonly TimeSpan NextJoin = 3.Seconds();

    public override SequentialModel Model => SequentialModel.VersionedKv;

    public override int ServersDefault => 3 * GroupSize;

    public override string Coordinator => "store";

    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>
        {
            [FaultKind.Kill] = [nameof(MoveScenarios.Shards_survive_the_crashes_of_their_groups)],
            [FaultKind.Pause] = [nameof(MoveScenarios.Clients_get_answers_without_a_minority_of_each_group)],
            [FaultKind.Cut] = [nameof(MoveScenarios.Clients_get_answers_without_a_minority_of_each_group)],
        };

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        var member = new GroupNode(node, GroupSize);
        IRaft? raft = null;
        Func<IRaftHost, IRaft> startRaft = service =>
        {
            var guard = new ProposeGuard(member);
            raft = subject.Create<IRaft>(member, guard.ForRaft(service));
            return guard.ForService(raft, offersReads: true);
        };
        Func<IStateMachine, IReplicatedStateMachine> startGroup =
            machine => subject.Create<IReplicatedStateMachine>(member, machine, startRaft, LogLimit);
        var server = subject.Create<IShardServer>(member, startGroup);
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
        var controller = subject.Create<IShardController>(node, new StoreProgram(node));
        node.Start(async () =>
        {
            foreach (var group in Groups(node))
            {
                await controller.JoinAsync(group);
                await node.Delay(NextJoin);
            }
        });
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IShardClerk>(node, new StoreClerk(node, CoordinatorAddress, isReadOnly: true));
        return Contract.Answers.Client(clerk.GetAsync, clerk.PutAsync);
    }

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
