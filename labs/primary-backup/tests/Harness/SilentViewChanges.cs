namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that a primary brings a new backup up to date on its own, while no client sends anything.</summary>
/// <remarks>
/// <para>The view service names the primary and the backup in a <i>view</i>; other live servers are <i>idle</i>. When a server's pings
/// stop, or it restarts (empty, and with a new identity), the next view replaces it. The primary must copy its data to a new backup.</para>
/// <para>A client's operation makes most primaries contact their backup. That would hide a primary which transfers its data, or
/// acknowledges the view, only when an operation prompts it. So these rounds must not use <see cref="Service.SettleAsync"/>, which sends a
/// put. They only watch the pings: a primary <i>acknowledges</i> a view by pinging with its number, which declares that the backup has the
/// data.</para>
/// <para>Each round causes a different view change, and then crashes the primary to see what the new backup has. A round begins and ends
/// with one live server, which is the primary.</para>
/// </remarks>
/// <param name="service">A synchronous service.</param>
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
        // Fails the trial unless the new primary has the last value that was put. "lost" selects the hints that the report links to.
        await client.GetsAsync(Key, $"{_putCount}", "lost");
    }

    // Adds a server, and gives the view service time to see it as idle, so that it can fill the gap that the crash leaves.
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
        await service.ViewAsync("a primary without a backup", now => now.Backup is null);
        if (missesPut)
            await PutAsync();
        Cluster.Network.Heal();
        return await WaitForNewBackupAsync(departing: null);
    }

    // Waits for a view that has a backup, and doesn't contain the departing server (null if no server has to leave). The view service may
    // first need the primary to acknowledge a view without a backup. So this polls with the time limit of Rules.Settled, which allows for
    // the primary's work, instead of the shorter limit of service.ViewAsync(what, condition).
    private Task<View> WaitForNewBackupAsync(ServerId? departing) => Cluster.UntilAsync(
        Rules.Settled,
        "a view with a new backup",
        service.ViewAsync,
        now => now.Backup is not null && now.Backup != departing && now.Primary != departing,
        ViewWatch.Describe);

    // service.AcknowledgedAsync returns once the acknowledging ping is sent, so wait a little longer for it to reach the view service.
    private async Task WaitForAcknowledgementAsync(View view)
    {
        await service.AcknowledgedAsync(view);
        await Cluster.PassAsync(Pace.Ping);
    }

    private Task PutAsync() => client.PutAsync(Key, $"{++_putCount}");
}
