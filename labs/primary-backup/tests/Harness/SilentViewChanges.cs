namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that a primary copies its data to a new backup on its own, without a client's request to prompt it.</summary>
/// <remarks>
/// <para>A primary that copies only at the next request passes any busy test, but loses data if it crashes in a quiet period. So each round
/// keeps the client silent from the moment at which a new backup joins until the primary has crashed. The first round goes like
/// this:</para>
/// <list type="number">
/// <item>Server A is the primary, and the only live server. B starts and becomes its backup. The client puts "1".</item>
/// <item>C starts as a spare, and B crashes. The view service's next <i>view</i> (numbered choice of servers) makes C the backup.</item>
/// <item>A must now copy its data to C, and then <i>acknowledge</i> the view by pinging with its number. The test only watches the
/// pings.</item>
/// <item>A crashes, and the client must get "1" from C. So C is the only live server when the next round begins.</item>
/// </list>
/// <para>The other rounds cause the view change of step 2 in other ways, some of which replace the primary too. Send no operation between
/// the new backup's arrival and the primary's crash, or the round tests nothing. In particular, don't wait with
/// <see cref="Service.SettleAsync"/>, which sends a put.</para>
/// </remarks>
/// <param name="service">A service in synchronous mode (part B), whose primary answers a put only once the backup has it. It must have
/// exactly one live server, the primary.</param>
/// <param name="client">The client that writes before each change, and reads after it.</param>
internal sealed class SilentViewChanges(Service service, KvClient client)
{
    private const string Key = "before the silence";

    private int _putCount;

    private PbCluster Cluster => service.Cluster;

    /// <summary>Runs one round for each way in which a primary can get a new backup.</summary>
    public async Task RunAsync()
    {
        await RoundAsync("the backup crashes, and an idle server replaces it", view => CrashWithSpareAsync(view.Backup));
        await RoundAsync("the primary crashes, and its backup takes over with an idle server", view => CrashWithSpareAsync(view.Primary));
        await RoundAsync("the backup restarts, and becomes the backup again", RestartBackupAsync);
        await RoundAsync("the backup is cut off, and returns", view => LeaveAndReturnAsync(view.Backup, missesPut: false));
        await RoundAsync("the backup is cut off, misses a put, and returns", view => LeaveAndReturnAsync(view.Backup, missesPut: true));
        await RoundAsync(
            "the primary is cut off, misses a put, and returns as the backup", view => LeaveAndReturnAsync(view.Primary, missesPut: true));
    }

    // "change" is given a view whose two servers have the same data. It causes the view change, and returns the view with the new backup.
    private async Task RoundAsync(string description, Func<View, Task<View>> change)
    {
        // Announce only names the current phase for a failure report.
        Cluster.World.Announce("a new backup joins while no client sends anything; then a client puts a value");
        service.AddServers(1);
        var before = await WaitForNewBackupAsync(departing: null);
        await WaitForAcknowledgementAsync(before);
        await PutAsync();

        Cluster.World.Announce($"{description}; no client sends anything after that");
        var after = await change(before);
        await WaitForAcknowledgementAsync(after);

        Cluster.World.Announce($"{description}; then the primary of that view crashes, and a client gets its last value");
        service.Node(after.Primary).Crash();
        // Fails the trial unless the new primary has the last value that was put. The report then links to the section "lost" of
        // FAILURES.md.
        await client.GetsAsync(Key, $"{_putCount}", "lost");
    }

    // Crashes a server while a spare is ready to fill the gap. The wait gives the view service time to hear of the spare.
    private async Task<View> CrashWithSpareAsync(ServerId? server)
    {
        service.AddServers(1);
        await Cluster.PassAsync(3 * Pace.Ping);
        service.Node(server).Crash();
        return await WaitForNewBackupAsync(departing: server);
    }

    private Task<View> RestartBackupAsync(View view)
    {
        var backup = service.Node(view.Backup);
        backup.Crash();
        backup.Start();
        return WaitForNewBackupAsync(departing: view.Backup);
    }

    // The server doesn't restart, so it keeps its identity and its data. The primary may wrongly assume that it needs no state transfer.
    private async Task<View> LeaveAndReturnAsync(ServerId? server, bool missesPut)
    {
        Cluster.Network.Isolate(service.Node(server));
        await service.ViewAsync("a primary without a backup", view => view.Backup is null);
        // This put makes the absent server's data stale. It can't prompt the copy under test, because there is no backup yet.
        if (missesPut)
            await PutAsync();
        Cluster.Network.Heal();
        return await WaitForNewBackupAsync(departing: null);
    }

    // Waits for a view that has a backup, and doesn't contain the departing server (null if no server has to leave). The view service may
    // have to wait for the primary, which must first acknowledge a view without a backup. So the time limit is the one for a whole recovery
    // (Rules.Settled), and not the shorter one for the view service alone.
    private Task<View> WaitForNewBackupAsync(ServerId? departing) => Cluster.UntilAsync(
        Rules.Settled,
        "a view with a new backup",
        ask: service.ViewAsync,
        isRight: view => view.Backup is not null && view.Backup != departing && view.Primary != departing,
        describe: ViewWatch.Describe);

    // service.AcknowledgedAsync returns once the acknowledging ping is sent, so wait a little longer for it to reach the view service.
    private async Task WaitForAcknowledgementAsync(View view)
    {
        await service.AcknowledgedAsync(view);
        await Cluster.PassAsync(Pace.Ping);
    }

    private Task PutAsync() => client.PutAsync(Key, $"{++_putCount}");
}
