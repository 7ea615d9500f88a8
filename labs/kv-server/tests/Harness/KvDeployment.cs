namespace Labs.KvServerLab.Tests;

/// <summary>Tells <c>labs run</c> how to start the student's server and clients as real processes, outside the simulator.</summary>
public sealed class KvDeployment : Deployment
{
    public override SequentialModel Model => SequentialModel.VersionedKv;

    public override int ServersMax => 1;

    // The reason that the user is given when a command, such as "kill 0", asks for a fault that this service can't survive.
    public override string Weakness => "its only server keeps all data in memory, so the lab assumes that it never fails";

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        // The server's constructor registers its request handlers with the node, so the object itself isn't needed here.
        _ = subject.Create<IKeyValueServer>(node);
        return () => new ServerStatus("serves");
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IClerk>(node, servers[0]);
        return Contract.Answers.Client(clerk.GetAsync, clerk.PutAsync);
    }
}
