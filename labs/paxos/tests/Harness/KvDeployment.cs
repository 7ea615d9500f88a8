namespace Labs.PaxosLab.Tests;

/// <summary>Tells <c>labs run</c> how to run the student's key/value service, on top of the student's Paxos, as real processes.</summary>
public sealed class KvDeployment : Deployment
{
    // The specification against which the clients' results are checked: keys with get, put and append.
    public override SequentialModel Model => SequentialModel.Kv;

    // The faults that the user may inject. Each maps to the scenarios that simulate it, simplest first, which are suggested to the user.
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

    // Creates the student's two objects, and returns the function that reports the server's status. The key/value server registers its own
    // handlers with the node, so no reference to it is needed.
    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        var paxos = subject.Create<IPaxos>(node);
        _ = subject.Create<IKeyValueServer>(node, paxos);
        return () => new ServerStatus($"knows of instances up to {paxos.Max} and has forgotten those below {paxos.Min}");
    }

    // Creates the student's clerk (client library), and returns the function that carries out one operation through it.
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IClerk>(node, servers);
        return KvOperations(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
    }
}
