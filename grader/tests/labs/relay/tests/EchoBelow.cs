using Labs.Echo;

namespace Labs.Relay.Tests;

/// <summary>The echo without a relay.</summary>
public sealed class EchoBelow
{
    private readonly SimulatedNode _node;

    /// <summary>Starts the echo.</summary>
    public EchoBelow(Trial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        if (trial.Subject.Models.Contains("echo"))
            throw new InconclusiveException("this scenario tests your own echo, so it can't run on the model");
        _node = trial.World.AddGroup("echo", 1, (node, _) => trial.Subject.Create<IEcho>(node))[0];
    }

    /// <summary>Sends a text to the echo and returns its answer.</summary>
    public Task<string> SayAsync(string text) => _node.InvokeAsync<IEcho, string>(echo => echo.Say(text));
}
