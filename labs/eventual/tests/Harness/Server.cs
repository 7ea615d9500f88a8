using Labs.Checking.Replicas;

namespace Labs.EventualLab.Tests;

/// <summary>A server, as a scenario uses it. It never exposes the student's object.</summary>
public sealed class Server(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
{
    /// <summary>The server's current elements; <see langword="null"/> while it is down. Reading them adds no event.</summary>
    public IReadOnlyList<string>? Elements => Node.Inspect<IEventualServer, List<string>>(server => [.. server.Elements()]);

    /// <summary>The server's current total; <see langword="null"/> while it is down. Reading it adds no event.</summary>
    public long? Total => Node.Inspect<IEventualServer, long?>(server => server.Total());

    /// <summary>Returns a key's current value and stamp on this server; <see langword="null"/> while it is down. This adds no
    /// event.</summary>
    public StampedValue? Find(string key) => Node.Inspect<IEventualServer, StampedValue>(server => server.Find(key));

    /// <summary>Checks that the server shows its own changes and nothing else.</summary>
    public void ShowsOnly(IReadOnlyCollection<string> elements, long total)
    {
        var told = elements.ToHashSet();
        var problem = Convergence.ProblemOfSet([Elements ?? []], told, told)?.Replace("server 0", "it", StringComparison.Ordinal);
        Rules.Alone.Check(problem is null, $"{this} could reach no other server, but {problem}");
        Rules.Alone.Check(Total == total, $"{this} shows {Total} instead of {total} while it is partitioned from the other servers");
    }
}
