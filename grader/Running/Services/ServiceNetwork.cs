using Labs.Simulation;

namespace Labs.Grader.Running;

/// <summary>Partitions the network between the real server processes of <c>labs run</c>.</summary>
/// <remarks>No real link is touched. Instead, this class keeps the set of cut links, and sends each server the list of the peers whose
/// messages it must drop. Clients still reach every server. All members are thread-safe.</remarks>
/// <param name="addresses">The address of each server, by number.</param>
/// <param name="processes">A live view of each server's current process, which is null while the server is down.</param>
internal sealed class ServiceNetwork(IReadOnlyList<string> addresses, IReadOnlyList<NodeProcess?> processes, ServiceMonitor monitor)
{
    // Each cut is stored in both directions.
    private readonly HashSet<(int From, int To)> _cuts = [];

    /// <summary>Lists the servers that the given server can't reach, in ascending order.</summary>
    public int[] CutOff(int server)
    {
        lock (monitor.Gate) return [.. _cuts.Where(cut => cut.From == server).Select(cut => cut.To).Order()];
    }

    public string[] AddressesCutOff(int server) => [.. CutOff(server).Select(other => addresses[other])];

    /// <summary>Drops all messages between the servers of each pair.</summary>
    /// <remarks>The method waits until the servers have confirmed the cuts, so that no later message passes. After <see
    /// cref="TimeLimits.Cut"/>, it returns anyway, without an error.</remarks>
    /// <param name="endsOthers">Whether to restore all links that are not among the pairs.</param>
    public void Cut(IEnumerable<(int One, int Other)> pairs, bool endsOthers = false)
    {
        lock (monitor.Gate)
        {
            if (endsOthers) _cuts.Clear();
            foreach (var (one, other) in pairs) _cuts.UnionWith([(one, other), (other, one)]);
            // Each list replaces the server's previous one. The server confirms it with a report, which updates process.CutOff. WaitUntil
            // releases the lock, so that those reports can be applied.
            for (int i = 0; i < processes.Count; i++) processes[i]?.Send(new NodeOrder(CutOff: AddressesCutOff(i)));
            monitor.WaitUntil(
                () => !Enumerable.Range(0, processes.Count).Any(IsConfirmationPending), TimeLimits.Cut, CancellationToken.None);
        }
    }

    // A server that is down, starting or paused can't confirm now, so it is not waited for.
    private bool IsConfirmationPending(int server) =>
        processes[server] is { IsReady: true, IsPaused: false } process && !process.CutOff.ToHashSet().SetEquals(AddressesCutOff(server));
}
