using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The body of a child process that runs one of the student's servers for <c>labs run</c>.</summary>
/// <remarks>The server runs on the thread of the <see cref="NodeHost"/>, where its status is polled, and reported to the parent process if
/// it has changed. The main thread waits for orders from the parent. The only order for a server is a network partition: the complete list
/// of the servers whose messages it must drop.</remarks>
internal static class ServerMain
{
    private static readonly TimeSpan StatusPeriod = 20.Milliseconds();

    /// <summary>Runs the server, and executes orders until the process ends.</summary>
    /// <param name="deployment">The lab's code for creating the student's server.</param>
    /// <param name="subject">The loaded submission.</param>
    public static void Run(
        NodeConfig config,
        string address,
        Deployment deployment,
        Subject subject,
        NodeHost host,
        OrderInbox<NodeOrder> inbox,
        ReportOutbox outbox)
    {
        _ = ReportFailureAsync(host, outbox);
        // AddNode loads the node's saved state from the folder config.Disk, and queues the callback for the host's thread.
        host.AddNode(address, config.Disk, node =>
        {
            // An address is "server/N" for a server, or "NAME/0" for a coordinator: an extra process such as a view service.
            string group = address.Split('/')[0];
            if (deployment.Coordinators.Contains(group)) deployment.StartCoordinator(subject, node, group, config.Options!);
            else ReportStatusChanges(node, getStatus: deployment.StartServer(subject, node, config.Options!), outbox);
            outbox.Send(new NodeReport(IsReady: true));
        });
        // The caller has already applied config.CutOff to the host. Cut drops all messages to and from an address, until Restore.
        var cutOff = config.CutOff;
        while (true)
        {
            if (inbox.Take().CutOff is not { } wanted) continue;
            foreach (string other in wanted.Except(cutOff)) host.Cut(other);
            foreach (string other in cutOff.Except(wanted)) host.Restore(other);
            cutOff = wanted;
            // The parent waits for this confirmation before it goes on.
            outbox.Send(new NodeReport(CutOff: wanted));
        }
    }

    /// <summary>Waits until the host fails, as after an exception in the student's code, then reports the error and ends the
    /// process.</summary>
    public static async Task ReportFailureAsync(NodeHost host, ReportOutbox outbox) => outbox.FailAndExit(await host.Failure);

    private static void ReportStatusChanges(INode node, Func<ServerStatus> getStatus, ReportOutbox outbox)
    {
        ServerStatus? lastStatus = null;
        node.Every(StatusPeriod, () =>
        {
            var status = getStatus();
            if (status != lastStatus) outbox.Send(new NodeReport(Status: status));
            lastStatus = status;
        });
    }
}
