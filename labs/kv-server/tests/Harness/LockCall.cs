namespace Labs.KvServerLab.Tests;

/// <summary>A call of a lock's method by one of its holders.</summary>
/// <param name="client">The client.</param>
/// <param name="holder">The holder's number on this client.</param>
/// <param name="does">The effect of the method, as a verb.</param>
/// <param name="name">The lock's name.</param>
internal sealed class LockCall(KvClient client, int holder, string does, string name)
{
    private readonly int _life = client.Node.Incarnation;

    /// <summary>The client.</summary>
    public KvClient Client { get; } = client;

    /// <summary>The holder's number on this client.</summary>
    public int Holder { get; } = holder;

    /// <summary>The lock's name.</summary>
    public string Name { get; } = name;

    /// <summary>The time of the return; <see cref="TimeSpan.MaxValue"/> until then.</summary>
    public TimeSpan Returned { get; set; } = TimeSpan.MaxValue;

    /// <summary>The trace events at which the call began and ended; 0 if there is none.</summary>
    public (int Began, int Ended) Events { get; set; }

    /// <summary>Whether the client has not crashed since the call.</summary>
    public bool IsAlive => Client.IsUp && Client.Node.Incarnation == _life;

    /// <summary>The client, and its holder if it has several.</summary>
    public string Caller => Holder == 0 ? $"{Client}" : $"{Client} (its holder {Holder})";

    /// <inheritdoc/>
    public override string ToString() => $"{Caller} {does} the lock \"{Name}\"";
}
