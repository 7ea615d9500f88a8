using Labs.Checking.Replicas;

namespace Labs.EventualLab.Tests;

/// <summary>A scenario's handle on one server of parts A to C, which shows the server's set, total and keys without exposing the student's
/// object.</summary>
/// <remarks>These reads take no virtual time and add no event to the run, so a scenario can poll them while it waits. To change the data,
/// use <see cref="EventualCluster"/>, which records each change for the later checks.</remarks>
public sealed class Server(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
{
    /// <summary>The current elements of the server's set; <see langword="null"/> while the server is down.</summary>
    public IReadOnlyList<string>? Elements => Node.Inspect<IEventualServer, List<string>>(server => [.. server.Elements()]);

    /// <summary>The server's current total; <see langword="null"/> while the server is down.</summary>
    public long? Total => Node.Inspect<IEventualServer, long?>(server => server.Total());

    /// <summary>Returns a key's current value and stamp on this server; <see langword="null"/> while the server is down.</summary>
    public StampedValue? Find(string key) => Node.Inspect<IEventualServer, StampedValue>(server => server.Find(key));

    /// <summary>Names one of these elements that the server lacks, as in <c>lacks "pear"</c>; null if it has them all.</summary>
    internal string? FindLack(IEnumerable<string> elements) =>
        elements.Except(Elements ?? []).FirstOrDefault() is { } element ? $"lacks \"{element}\"" : null;

    /// <summary>Fails the trial unless the server shows exactly these elements and this total.</summary>
    /// <remarks>Use it for a server that is cut off from the others, and pass that server's own changes.</remarks>
    public void ShowsOnly(IReadOnlyCollection<string> elements, long total)
    {
        var expected = elements.ToHashSet();
        // ProblemOfSet takes a list of replicas, the required elements and the allowed elements, and describes the first mismatch. It names
        // a replica by its index in the list, so it calls this server "server 0", whatever its real number is.
        var problem = Convergence.ProblemOfSet([Elements ?? []], expected, expected)?.Replace("server 0", "it", StringComparison.Ordinal);
        Rules.Alone.Check(problem is null, $"{this} could reach no other server, but {problem}");
        Rules.Alone.Check(Total == total, $"{this} shows {Total} instead of {total} while it is partitioned from the other servers");
    }
}
