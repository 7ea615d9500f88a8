namespace Labs.KvServerLab.Tests;

/// <summary>The key/value server as a real process.</summary>
public sealed class KvDeployment : Deployment
{
    public override SequentialModel Model => SequentialModel.VersionedKv;

    public override int ServersMax => 1;

    public override string Weakness => "its only server keeps all data in memory, so the lab assumes that it never fails";

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        _ = subject.Create<IKeyValueServer>(node);
        return () => new ServerStatus("serves");
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IClerk>(node, servers[0]);
        return Contract.Answers.Client(clerk.GetAsync, clerk.PutAsync);
    }
}
