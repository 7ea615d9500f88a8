using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process that runs one node of a job, which is the coordinator or a worker.</summary>
internal sealed class JobMain(NodeConfig config, JobDeployment deployment, Subject subject, ReportOutbox outbox)
{
    private static readonly TimeSpan PollPeriod = 20.Milliseconds();

    public void Run(NodeHost host, OrderInbox<NodeOrder> inbox)
    {
        _ = ServerMain.ReportFailureAsync(host, outbox);
        host.AddNode(config.Address!, null, node =>
        {
            var working = config.Address == JobDeployment.CoordinatorAddress
                ? Coordinate(node, deployment.StartCoordinator(subject, node, config.Inputs!))
                : deployment.RunWorkerAsync(subject, node, ((RealNode)node).OpenFolder(config.Disk!));
            node.Start(async () =>
            {
                await working;
                outbox.Send(new NodeReport(HasEndedJob: true));
            });
            outbox.Send(new NodeReport(IsReady: true));
        });
        while (true) inbox.Take();
    }

    private static async Task Coordinate(INode node, Func<bool> isDone)
    {
        while (!isDone()) await node.Delay(PollPeriod);
    }
}
