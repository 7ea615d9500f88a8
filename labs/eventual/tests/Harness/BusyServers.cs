namespace Labs.EventualLab.Tests;

/// <summary>Keeps two servers busy with changes, to check the rules that hold even if clients never stop.</summary>
/// <remarks>Most checks begin after the last change. They miss a server that sends only when its clients pause, that keeps turning to a
/// peer with news, or that drops a reply because its own data has changed during the call.</remarks>
internal static class BusyServers
{
    private static readonly TimeSpan Interval = 20.Milliseconds();

    // A call takes longer than the interval, so that each call of a busy server overlaps with a change.
    private static readonly TimeSpan OneWayDelay = 11.Milliseconds();

    /// <summary>Connects only the busy servers for a second, then connects all servers, and runs a check while the changes go on.</summary>
    /// <remarks>Make the changes that must spread beforehand, while all links are cut. They are then the oldest, so that a server which
    /// sends its changes in small portions needn't work off a backlog first.</remarks>
    /// <param name="change">Makes one change on a busy server. The number is new each time.</param>
    public static async Task RunAsync(EventualCluster cluster, Server[] busy, Func<Server, int, Task> change, Func<Task> check)
    {
        cluster.SlowDown(OneWayDelay, OneWayDelay + 1.Milliseconds());
        cluster.ConnectOnly(busy);
        bool isOver = false;
        var changes = cluster.RunAsync(async () =>
        {
            for (int number = 0; !isOver;)
            {
                foreach (var server in busy)
                    await change(server, ++number);
                await cluster.PassAsync(Interval);
            }
        });
        await cluster.PassAsync(Limits.Link);
        cluster.ConnectOnly(cluster.Servers);
        await check();
        isOver = true;
        await changes;
        cluster.EndFaults();
    }
}
