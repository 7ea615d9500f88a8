namespace Labs.EventualLab.Tests;

/// <summary>Extra checks of progress (<i>endings</i>) for the last phase of the randomized tests of parts A to C.</summary>
/// <remarks>Every trial ends by repairing all faults, making new changes and demanding agreement. That can hide a bug: a new change or a
/// returning server may get a stuck exchange going again. So some trials must also converge without a new change, without some servers, or
/// over bad links, or must send little once all servers agree.</remarks>
/// <param name="cluster">The cluster.</param>
/// <param name="operations">Returns a task for the operations that are still under way.</param>
/// <param name="hasPuts">Whether to test the key/value store of part B too, and not only the set.</param>
internal sealed class StoreEndings(EventualCluster cluster, Func<Task> operations, bool hasPuts)
{
    // The size of the set whose idle traffic is measured. With this many elements, servers that keep sending all their data exceed the
    // budget only if they do so often. The scenario Servers_that_agree_send_little has longer elements, and also catches slower senders.
    private const int Elements = 100;
    private const int IdleSeconds = 5;

    /// <summary>Defines the endings, with their shares of the trials in percent.</summary>
    public void Define(SearchEndings endings)
    {
        IReadOnlyList<SimulatedNode> servers = [.. cluster.Servers.Select(server => server.Node)];
        endings.Quiet(percent: 30, AgreeAsync);
        // This lab needs no majority, so any servers may be unavailable, as long as two remain to exchange changes.
        endings.WithoutMinority(percent: 8, servers, unavailable => servers.Count - unavailable.Count >= 2, AgreeWithoutAsync);
        endings.OverBadLinks(
            percent: 3, servers, 200.Milliseconds(), _ => CheckSpreadAsync(Rules.BadLinks, cluster.Servers, "over bad links"));
        endings.HealthyAgain(percent: 2, CheckIdleTrafficAsync);
    }

    private async Task AgreeAsync()
    {
        await operations();
        await cluster.AgreeOnAllAsync();
    }

    private async Task AgreeWithoutAsync(IReadOnlyList<SimulatedNode> unavailable)
    {
        await cluster.PassAsync(Limits.Link);
        await CheckSpreadAsync(
            Rules.SameSet, [.. cluster.Servers.Where(server => !unavailable.Contains(server.Node))], "without the others");
    }

    // Makes a change on each of these servers, and demands that it reaches the rest of them within the rule's time. The text of the
    // situation goes into the messages, and also makes the new elements and keys unique.
    private async Task CheckSpreadAsync(TimeRule rule, IReadOnlyList<Server> servers, string situation)
    {
        foreach (var server in servers)
            await cluster.AddAsync(server, $"of {server} {situation}");
        await cluster.UntilAsync(
            rule,
            $"the connected servers to have each other's elements {situation}",
            cluster.Name(servers),
            () => cluster.AllHave(
                servers, server => server.Elements is { } all && servers.All(other => all.Contains($"of {other} {situation}")), "set"));
        if (!hasPuts)
            return;
        foreach (var server in servers)
            await cluster.PutAsync(server, $"of {server} {situation}", "x");
        await cluster.UntilAsync(
            // Puts have their own rule for agreement, but the rule for bad links covers all kinds of change.
            rule == Rules.SameSet ? Rules.SameValues : rule,
            $"the connected servers to have each other's puts {situation}",
            cluster.Name(servers),
            () => cluster.AllHave(servers, server => servers.All(other => server.Find($"of {other} {situation}")?.Stamp > 0)));
    }

    // Checks that, after all the faults, servers that agree still keep to the budgets of requests and bytes per second.
    private async Task CheckIdleTrafficAsync()
    {
        for (int number = 0; number < Elements; number++)
            await cluster.AddAsync(cluster.Servers[0], $"a healthy element {number}");
        await cluster.AgreeOnSetAsync();
        await cluster.PassAsync(1.Seconds());
        var (callsBefore, bytesBefore) = (cluster.Network.Calls, cluster.Network.Bytes);
        await cluster.PassAsync(IdleSeconds.Seconds());
        Rules.QuietCalls.Times(IdleSeconds).Check(
            cluster.World, cluster.Network.Calls - callsBefore, "requests in 5 s in which nothing changed");
        Rules.QuietBytes.Times(IdleSeconds).Check(
            cluster.World, cluster.Network.Bytes - bytesBefore, "bytes in 5 s in which nothing changed");
    }
}
