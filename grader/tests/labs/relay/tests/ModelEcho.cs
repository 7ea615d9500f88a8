using Labs.Echo;

namespace Labs.Relay.Tests;

/// <summary>The suite's model of the lab below.</summary>
internal sealed class ModelEcho : IEcho
{
    /// <summary>Starts the model or the submission's echo, whichever the trial uses.</summary>
    public static IEcho Start(Trial trial, INode node) =>
        trial.Subject.Models.Contains("echo") ? new ModelEcho() : trial.Subject.Create<IEcho>(node);

    public string Say(string text) => text;
}
