namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Lets the tests read a view service's current view, by sending it <see cref="GetView"/> as a client would.</summary>
/// <remarks>It runs on a node of its own, the <i>observer</i>, so that it still works while servers and clients are down.</remarks>
internal sealed class ObserverProgram(INode node)
{
    /// <summary>Gets the current view from the view service at this address, and retries until there is a reply.</summary>
    public async Task<View> GetViewAsync(string viewService)
    {
        while (true)
        {
            if (await node.Connect(viewService).CallAsync(new GetView(), 1.Seconds()) is { } view)
                return view;
        }
    }
}
