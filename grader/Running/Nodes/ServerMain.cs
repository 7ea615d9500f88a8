using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process that runs one of the student's servers.</summary>
internal static class ServerMain
{
    private static readonly TimeSpan StatusPeriod = 20.Milliseconds();

    /// <summary>Runs the server, and executes orders until the process ends.</summary>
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
        host.AddNode(address, config.Disk, node =>
        {
            string group = address.Split('/')[0];
            if (deployment.Coordinators.Contains(group)) deployment.StartCoordinator(subject, node, group, config.Options!);
            else ReportStatus(node, deployment.StartServer(subject, node, config.Options!), outbox);
            outbox.Send(new NodeReport(IsReady: true));
        });
        var cutOff = config.CutOff;
        while (true)
        {
            if (inbox.Take().CutOff is not { } wanted) continue;
            foreach (string other in wanted.Except(cutOff)) host.Cut(other);
            foreach (string other in cutOff.Except(wanted)) host.Restore(other);
            cutOff = wanted;
            outbox.Send(new NodeReport(CutOff: wanted));
        }
    }

    /// <summary>Waits until the host fails, then reports the error and ends the process.</summary>
    public static async Task ReportFailureAsync(NodeHost host, ReportOutbox outbox) => outbox.End(await host.Failure);

    private static void ReportStatus(INode node, Func<ServerStatus> ask, ReportOutbox outbox)
    {
        ServerStatus? last = null;
        node.Every(StatusPeriod, () =>
        {
            var status = ask();
            if (status != last) outbox.Send(new NodeReport(Status: status));
            last = status;
        });
    }
}
