namespace Labs.EventualLab.Tests;

/// <summary>The checks of the endings that the searches of parts A to C share.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="operations">Returns the operations that are under way.</param>
/// <param name="hasPuts">Whether the solution has the store of part B.</param>
internal sealed class StoreEndings(EventualCluster cluster, Func<Task> operations, bool hasPuts)
{
    // With this many elements, servers that keep sending all their data exceed the budget only if they do so often. The staged scenario
    // Servers_that_agree_send_little has longer elements, and also catches slower senders.
    private const int Elements = 100;
    private const int IdleSeconds = 5;

    /// <summary>Defines the endings, with their shares of the trials in percent.</summary>
    public void Define(SearchEndings endings)
    {
        IReadOnlyList<SimulatedNode> servers = [.. cluster.Servers.Select(server => server.Node)];
        endings.Quiet(percent: 30, AgreeAsync);
        endings.WithoutMinority(percent: 8, servers, away => servers.Count - away.Count >= 2, AgreeWithoutAsync);
        endings.OverBadLinks(percent: 3, servers, 200.Milliseconds(), _ => SpreadAsync(Rules.BadLinks, cluster.Servers, "over bad links"));
        endings.HealthyAgain(percent: 2, StayQuietAsync);
    }

    private async Task AgreeAsync()
    {
        await operations();
        await cluster.AgreeOnAllAsync();
    }

    private async Task AgreeWithoutAsync(IReadOnlyList<SimulatedNode> away)
    {
        await cluster.PassAsync(Limits.Link);
        await SpreadAsync(Rules.SameSet, [.. cluster.Servers.Where(server => !away.Contains(server.Node))], "without the others");
    }

    private async Task SpreadAsync(TimeRule rule, IReadOnlyList<Server> servers, string how)
    {
        foreach (var server in servers)
            await cluster.AddAsync(server, $"of {server} {how}");
        await cluster.UntilAsync(
            rule,
            $"the connected servers to have each other's elements {how}",
            cluster.Name(servers),
            () => cluster.AllHave(
                servers, server => server.Elements is { } all && servers.All(other => all.Contains($"of {other} {how}")), "set"));
        if (!hasPuts)
            return;
        foreach (var server in servers)
            await cluster.PutAsync(server, $"of {server} {how}", "x");
        await cluster.UntilAsync(
            rule == Rules.SameSet ? Rules.SameValues : rule,
            $"the connected servers to have each other's puts {how}",
            cluster.Name(servers),
            () => cluster.AllHave(servers, server => servers.All(other => server.Find($"of {other} {how}")?.Stamp > 0)));
    }

    private async Task StayQuietAsync()
    {
        for (int number = 0; number < Elements; number++)
            await cluster.AddAsync(cluster.Servers[0], $"a healthy element {number}");
        await cluster.AgreeOnSetAsync();
        await cluster.PassAsync(1.Seconds());
        var (calls, bytes) = (cluster.Network.Calls, cluster.Network.Bytes);
        await cluster.PassAsync(IdleSeconds.Seconds());
        Rules.QuietCalls.Times(IdleSeconds).Check(cluster.World, cluster.Network.Calls - calls, "requests in 5 s in which nothing changed");
        Rules.QuietBytes.Times(IdleSeconds).Check(cluster.World, cluster.Network.Bytes - bytes, "bytes in 5 s in which nothing changed");
    }
}
