namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Gives a primary a new backup in several ways while no client sends anything, and checks that it can take over.</summary>
/// <remarks>
/// <para>A client's operation makes most primaries contact their backup. That hides a primary which wouldn't send the data, or acknowledge
/// the view, by itself. So these rounds avoid <see cref="Service.SettleAsync"/>, which sends a put, and only watch the pings.</para>
/// <para>Each round begins and ends with one live server, which is the primary.</para>
/// </remarks>
/// <param name="service">A synchronous service.</param>
/// <param name="client">The client that writes before each change, and reads after it.</param>
internal sealed class SilentViewChanges(Service service, KvClient client)
{
    private const string Key = "before the silence";

    private int _puts;

    private PbCluster Cluster => service.Cluster;

    /// <summary>Runs one round for each way in which a primary can get a new backup.</summary>
    public async Task RunAsync()
    {
        await RoundAsync("the backup crashes, and an idle server replaces it", view => ReplaceAsync(view.Backup));
        await RoundAsync("the primary crashes, and its backup takes over with an idle server", view => ReplaceAsync(view.Primary));
        await RoundAsync("the backup restarts, and becomes the backup again", RestartBackupAsync);
        await RoundAsync("the backup is cut off, and returns", view => LeaveAndReturnAsync(view.Backup, missesPut: false));
        await RoundAsync("the backup is cut off, misses a put, and returns", view => LeaveAndReturnAsync(view.Backup, missesPut: true));
        await RoundAsync(
            "the primary is cut off, misses a put, and returns as the backup", view => LeaveAndReturnAsync(view.Primary, missesPut: true));
    }

    // The change gets a view whose two servers have the same data, and returns the view with the new backup.
    private async Task RoundAsync(string story, Func<View, Task<View>> change)
    {
        Cluster.World.Announce("a new backup joins while no client sends anything; then a client puts a value");
        service.AddServers(1);
        var before = await NewBackupAsync(leaver: null);
        await AcknowledgedAsync(before);
        await PutAsync();

        Cluster.World.Announce($"{story}; no client sends anything after that");
        var after = await change(before);
        await AcknowledgedAsync(after);

        Cluster.World.Announce($"{story}; then the primary of that view crashes, and a client gets its last value");
        service.Node(after.Primary).Crash();
        await client.GetsAsync(Key, $"{_puts}", "lost");
    }

    private async Task<View> ReplaceAsync(ServerId? server)
    {
        service.AddServers(1);
        await Cluster.PassAsync(3 * Pace.Ping);
        service.Node(server).Crash();
        return await NewBackupAsync(leaver: server);
    }

    private Task<View> RestartBackupAsync(View view)
    {
        var backup = service.Node(view.Backup);
        backup.Crash();
        backup.Start();
        return NewBackupAsync(leaver: view.Backup);
    }

    // The server keeps its life and its data, so the primary may take it for a backup that needs nothing.
    private async Task<View> LeaveAndReturnAsync(ServerId? server, bool missesPut)
    {
        Cluster.Network.Isolate(service.Node(server));
        await service.ViewAsync("a primary without a backup", now => now.Backup is null);
        if (missesPut)
            await PutAsync();
        Cluster.Network.Heal();
        return await NewBackupAsync(leaver: null);
    }

    // Waits for a view that has a backup, and doesn't have the server that must leave. The view service may need an acknowledgement of a
    // view without a backup first, so this wait is for the primary, too, and has the primary's longer limit.
    private Task<View> NewBackupAsync(ServerId? leaver) => Cluster.UntilAsync(
        Rules.Settled,
        "a view with a new backup",
        service.ViewAsync,
        now => now.Backup is not null && now.Backup != leaver && now.Primary != leaver,
        ViewWatch.Say);

    // The tests see a ping when it is sent, so it still needs time to reach the view service.
    private async Task AcknowledgedAsync(View view)
    {
        await service.AcknowledgedAsync(view);
        await Cluster.PassAsync(Pace.Ping);
    }

    private Task PutAsync() => client.PutAsync(Key, $"{++_puts}");
}
