namespace Labs.PaxosLab.Tests;

/// <summary>Tells <c>labs run</c> how to run the student's key/value service, on top of the student's Paxos, as real processes.</summary>
public sealed class KvDeployment : Deployment
{
    public override SequentialModel Model => SequentialModel.Kv;

    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>
        {
            [FaultKind.Kill] =
            [
                nameof(ServiceCrashScenarios.Appends_are_executed_once_while_servers_restart),
                nameof(ServiceCrashScenarios.A_crash_at_any_step_executes_nothing_twice),
            ],
            [FaultKind.Pause] = [nameof(ServiceFaultScenarios.The_service_survives_a_storm)],
            [FaultKind.Cut] =
            [
                nameof(ServiceFaultScenarios.Clients_get_answers_while_partitions_change),
                nameof(ServiceFaultScenarios.Clients_see_one_copy_while_majorities_alternate),
            ],
        };

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        var paxos = subject.Create<IPaxos>(node);
        _ = subject.Create<IKeyValueServer>(node, paxos);
        return () => new ServerStatus($"knows of instances up to {paxos.Max} and has forgotten those below {paxos.Min}");
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IClerk>(node, servers);
        return KvOperations(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
    }
}
