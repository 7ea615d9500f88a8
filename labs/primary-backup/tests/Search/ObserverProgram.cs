namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The program on the observer's node, which asks view services for their views without being a server.</summary>
internal sealed class ObserverProgram(INode node)
{
    /// <summary>Asks a view service until it answers.</summary>
    public async Task<View> AskAsync(string viewService)
    {
        while (true)
        {
            if (await node.Connect(viewService).CallAsync(new GetView(), 1.Seconds()) is { } view)
                return view;
        }
    }
}
