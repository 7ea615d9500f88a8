namespace Labs.KvServerLab.Tests;

/// <summary>The record of one call of <c>AcquireAsync</c> or <c>ReleaseAsync</c>, which <see cref="LockWatch"/> keeps to explain
/// failures.</summary>
/// <param name="client">The calling client.</param>
/// <param name="holder">See <see cref="Holder"/>.</param>
/// <param name="does">The verb for messages: "acquires" or "releases".</param>
/// <param name="name">The lock's name.</param>
internal sealed class LockCall(KvClient client, int holder, string does, string name)
{
    private readonly int _incarnationAtCall = client.Node.Incarnation;

    public KvClient Client { get; } = client;

    /// <summary>Which of the client's lock objects for this name was called. A client can have several, numbered from 0.</summary>
    public int Holder { get; } = holder;

    /// <summary>The lock's name.</summary>
    public string Name { get; } = name;

    /// <summary>The virtual time at which the call returned; <see cref="TimeSpan.MaxValue"/> until then.</summary>
    public TimeSpan ReturnedAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>The numbers of the trace events at which the call began and ended; 0 if the run isn't traced, or the call hasn't
    /// ended.</summary>
    public (int Began, int Ended) Events { get; set; }

    /// <summary>Whether the client has not crashed since the call.</summary>
    public bool HasClientSurvived => Client.IsUp && Client.Node.Incarnation == _incarnationAtCall;

    /// <summary>Names the client for messages, and also the holder unless that is the default, 0.</summary>
    public string Caller => Holder == 0 ? $"{Client}" : $"{Client} (its holder {Holder})";

    /// <inheritdoc/>
    public override string ToString() => $"{Caller} {does} the lock \"{Name}\"";
}
