using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The body of a child process that runs the coordinator or one worker of a batch job, such as MapReduce, for
/// <c>labs run</c>.</summary>
/// <remarks>The process tells its parent when the student's code has been started, and again when the worker has ended or the coordinator
/// considers the job done. It then stays alive until the parent kills it, so that the coordinator can still answer workers.</remarks>
internal sealed class JobMain(NodeConfig config, JobDeployment deployment, Subject subject, ReportOutbox outbox)
{
    private static readonly TimeSpan PollPeriod = 20.Milliseconds();

    public void Run(NodeHost host, OrderInbox<NodeOrder> inbox)
    {
        _ = ServerMain.ReportFailureAsync(host, outbox);
        // A job's nodes have no disk of their own (null). Instead, config.Disk is the folder that all workers share.
        host.AddNode(config.Address!, null, node =>
        {
            var work = config.Address == JobDeployment.CoordinatorAddress
                ? WaitUntilDoneAsync(node, deployment.StartCoordinator(subject, node, config.Inputs!))
                : deployment.RunWorkerAsync(subject, node, ((RealNode)node).OpenFolder(config.Disk!));
            node.Start(async () =>
            {
                await work;
                outbox.Send(new NodeReport(HasEndedJob: true));
            });
            outbox.Send(new NodeReport(IsReady: true));
        });
        // A job gets no orders. This only blocks the main thread, while the node runs on the host's thread.
        while (true) inbox.Take();
    }

    private static async Task WaitUntilDoneAsync(INode node, Func<bool> isDone)
    {
        while (!isDone()) await node.Delay(PollPeriod);
    }
}
