namespace Labs.EventualLab.Tests;

/// <summary>Extra checks of progress (<i>endings</i>) for the last phase of the randomized tests of parts A to C.</summary>
/// <remarks>
/// <para>Every trial ends by repairing all faults, making new changes and demanding agreement. That can hide a bug: a new change or a
/// returning server may get a stuck exchange going again. So between the repair and the new changes, some trials must also converge in one
/// of three harder situations: without a new change, without some servers, or over bad links. Independently, a few trials check at the very
/// end that idle servers send little.</para>
/// <para><see cref="SearchEndings"/> picks a trial's endings and injects their faults. This class supplies the checks.</para>
/// </remarks>
/// <param name="cluster">The cluster.</param>
/// <param name="operations">Returns a task for the operations that are still under way.</param>
/// <param name="hasPuts">Whether to test the key/value store of part B too, and not only the set.</param>
internal sealed class StoreEndings(EventualCluster cluster, Func<Task> operations, bool hasPuts)
{
    // The size of the set whose idle traffic is measured. A server that keeps sending all its data exceeds the budget with this set only if
    // it sends often. Slower senders are left to the scenario Servers_that_agree_send_little, which has longer elements.
    private const int Elements = 100;
    private const int IdleSeconds = 5; // Also written out in the messages of CheckIdleTrafficAsync.

    /// <summary>Defines the endings, with their shares of the trials in percent.</summary>
    public void Define(SearchEndings endings)
    {
        IReadOnlyList<SimulatedNode> servers = [.. cluster.Servers.Select(server => server.Node)];
        endings.Quiet(percent: 30, AgreeAsync); // The check must make no new change.
        // This lab needs no majority, so any servers may be unavailable, as long as two remain to exchange changes.
        endings.WithoutMinority(percent: 8, servers, unavailable => servers.Count - unavailable.Count >= 2, AgreeWithoutAsync);
        // One server's links stay lossy, or slow by up to this one-way delay. The delay must not exceed the one that Rules.BadLinks states.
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
        await cluster.PassAsync(Limits.Link); // The time in which connected servers must exchange their earlier changes.
        await CheckSpreadAsync(
            Rules.SameSet, [.. cluster.Servers.Where(server => !unavailable.Contains(server.Node))], "without the others");
    }

    // Makes a change on each of these servers, and demands that it reaches the rest of them within the rule's time. The text of the
    // situation goes into the messages, and also makes the new elements and keys unique.
    private async Task CheckSpreadAsync(TimeRule rule, IReadOnlyList<Server> servers, string situation)
    {
        foreach (var server in servers)
            await cluster.AddAsync(server, $"of {server} {situation}");
        // AllHave is like All, but also tells the failure report which servers lag behind. Elements and Find are null on a crashed server.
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
            // A key has stamp 0 on a server that knows no put of it.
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
