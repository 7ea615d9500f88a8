namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Asks the view service for its view during a search, ten times a second.</summary>
/// <param name="service">The service.</param>
/// <param name="asynchronous">The checks that need to know each view, in part C.</param>
internal sealed class ViewObserver(Service service, AsynchronousWatch? asynchronous)
{
    /// <summary>The newest view that the observer was told.</summary>
    public View Newest { get; private set; } = View.None;

    /// <summary>The time at which it was first told that view.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>Returns the node of a server, in whichever life; <see langword="null"/> for no server.</summary>
    public SimulatedNode? NodeOf(ServerId? server) => service.Servers.FirstOrDefault(node => node.Address == server?.Address);

    /// <summary>Asks until the end of the run.</summary>
    public async Task RunAsync()
    {
        var world = service.Cluster.World;
        while (true)
        {
            var asked = world.Now;
            var view = await service.ViewAsync();
            if (view != Newest)
            {
                world.Tell(ViewWatch.Say(view));
                (Newest, Since) = (view, world.Now);
            }

            asynchronous?.NoteView(view, asked);
            await service.Cluster.PassAsync(Pace.Ping);
        }
    }
}
