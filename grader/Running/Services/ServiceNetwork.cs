using Labs.Simulation;

namespace Labs.Grader.Running;

/// <summary>The cuts between the servers of a running service. All members are thread-safe.</summary>
/// <param name="processes">The current process of each server; null while it is down.</param>
internal sealed class ServiceNetwork(IReadOnlyList<string> addresses, IReadOnlyList<NodeProcess?> processes, ServiceMonitor monitor)
{
    private readonly HashSet<(int From, int To)> _cuts = [];

    public int[] CutOff(int server)
    {
        lock (monitor.Gate) return [.. _cuts.Where(cut => cut.From == server).Select(cut => cut.To).Order()];
    }

    public string[] AddressesCutOff(int server) => [.. CutOff(server).Select(other => addresses[other])];

    /// <summary>Drops all messages between the servers of each pair.</summary>
    /// <remarks>It waits until all servers have confirmed the cuts, so that no later message passes.</remarks>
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
