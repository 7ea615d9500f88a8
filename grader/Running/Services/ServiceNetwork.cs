using Labs.Simulation;

namespace Labs.Grader.Running;

/// <summary>The cuts between the servers of a running service. All members are thread-safe.</summary>
/// <param name="addresses">The servers' addresses.</param>
/// <param name="processes">The current process of each server; null while it is down.</param>
/// <param name="monitor">The service's monitor.</param>
internal sealed class ServiceNetwork(IReadOnlyList<string> addresses, IReadOnlyList<NodeProcess?> processes, ServiceMonitor monitor)
{
    private readonly HashSet<(int From, int To)> _cuts = [];

    /// <summary>Lists the servers from which a server is cut off.</summary>
    public int[] CutOff(int server)
    {
        lock (monitor.Gate) return [.. _cuts.Where(cut => cut.From == server).Select(cut => cut.To).Order()];
    }

    /// <summary>Lists the addresses of <see cref="CutOff"/>.</summary>
    public string[] AddressesCutOff(int server) => [.. CutOff(server).Select(other => addresses[other])];

    /// <summary>Drops all messages between the servers of each pair.</summary>
    /// <remarks>It waits until all servers have confirmed the cuts, so that no later message passes.</remarks>
    /// <param name="endsOthers">Whether all other cuts end.</param>
    public void Cut(IEnumerable<(int One, int Other)> pairs, bool endsOthers = false)
    {
        lock (monitor.Gate)
        {
            if (endsOthers) _cuts.Clear();
            foreach (var (one, other) in pairs) _cuts.UnionWith([(one, other), (other, one)]);
            for (int i = 0; i < processes.Count; i++) processes[i]?.Send(new NodeOrder(CutOff: AddressesCutOff(i)));
            monitor.WaitUntil(() => !Enumerable.Range(0, processes.Count).Any(IsBehind), TimeLimits.Cut, CancellationToken.None);
        }
    }

    private bool IsBehind(int server) =>
        processes[server] is { IsReady: true, IsPaused: false } process && !process.CutOff.ToHashSet().SetEquals(AddressesCutOff(server));
}
