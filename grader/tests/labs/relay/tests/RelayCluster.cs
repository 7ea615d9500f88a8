namespace Labs.Relay.Tests;

/// <summary>A relay on an echo, both from the submission.</summary>
public sealed class RelayCluster
{
    private readonly SimulatedNode _node;

    /// <summary>Starts the relay.</summary>
    public RelayCluster(Trial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        _node = trial.World.AddGroup("relay", 1, (node, _) => trial.Subject.Create<IRelay>(ModelEcho.Start(trial, node)))[0];
    }

    /// <summary>Sends a text to the relay and returns its answer.</summary>
    public Task<string> PassAsync(string text) => _node.InvokeAsync<IRelay, string>(relay => relay.Pass(text));
}
