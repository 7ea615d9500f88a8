namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Polls the view service in the background, so that the search (randomized test) of parts B and C can aim faults at the current
/// primary and backup, and judge whether the service must still work.</summary>
/// <remarks>The polls are real requests, about one per <see cref="Pace.Ping"/>. So <see cref="Newest"/> lags behind the view service,
/// especially while that is paused or cut off, and can skip short-lived views.</remarks>
/// <param name="asynchronous">The checks of asynchronous mode (part C); <see langword="null"/> in part B.</param>
internal sealed class ViewObserver(Service service, AsynchronousWatch? asynchronous)
{
    /// <summary>The view that the latest poll returned.</summary>
    public View Newest { get; private set; } = View.None;

    /// <summary>The time at which a poll first returned <see cref="Newest"/>.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>Returns the node at a server's address, even if it has restarted since; <see langword="null"/> if there is none.</summary>
    public SimulatedNode? NodeOf(ServerId? server) => service.Servers.FirstOrDefault(node => node.Address == server?.Address);

    /// <summary>Polls until the end of the run, and notes each new view for the failure report.</summary>
    public async Task RunAsync()
    {
        var world = service.Cluster.World;
        while (true)
        {
            var asked = world.Now;
            var view = await service.ViewAsync();
            if (view != Newest)
            {
                world.Tell(ViewWatch.Describe(view));
                (Newest, Since) = (view, world.Now);
            }

            // Report even an unchanged view: it proves that the primary still had its role at the time "asked". RecordAndCheckView also
            // fails the trial if an operation is overdue.
            asynchronous?.RecordAndCheckView(view, asked);
            await service.Cluster.PassAsync(Pace.Ping);
        }
    }
}
