using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The body of a child process that runs the coordinator or one worker of a batch job, such as MapReduce, for
/// <c>labs run</c>.</summary>
/// <remarks>The process tells its parent when the student's code has been started, and again when the worker has ended or the coordinator
/// considers the job done. It then stays alive until the parent kills it, so that the coordinator can still answer workers.</remarks>
/// <param name="deployment">The lab's code for creating the student's coordinator and workers.</param>
/// <param name="subject">The loaded submission.</param>
internal sealed class JobMain(NodeConfig config, JobDeployment deployment, Subject subject, ReportOutbox outbox)
{
    private static readonly TimeSpan PollPeriod = 20.Milliseconds();

    public void Run(NodeHost host, OrderInbox<NodeOrder> inbox)
    {
        // If the student's code throws, the host stops. This task then reports the error, and ends the process.
        _ = ServerMain.ReportFailureAsync(host, outbox);
        // The callback runs on the host's thread. A job's nodes have no disk of their own: config.Disk is the folder that all workers
        // share.
        host.AddNode(config.Address!, directory: null, node =>
        {
            var work = config.Address == JobDeployment.CoordinatorAddress
                ? WaitUntilDoneAsync(node, isDone: deployment.StartCoordinator(subject, node, config.Inputs!))
                : deployment.RunWorkerAsync(subject, node, ((RealNode)node).OpenFolder(config.Disk!));
            // Unlike a discarded task, Start makes an exception from "work" stop the host.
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
