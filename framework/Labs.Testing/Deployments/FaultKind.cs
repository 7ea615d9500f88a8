namespace Labs.Testing;

/// <summary>A kind of fault that <c>labs run</c> can inject into real processes.</summary>
public enum FaultKind
{
    /// <summary>Kills a server's process, which restarts later with its saved state.</summary>
    Kill,

    /// <summary>Pauses a server's process for a while; the server doesn't notice it.</summary>
    Pause,

    /// <summary>Partitions the network for a while. Only messages between servers are dropped; clients still reach every server.</summary>
    Cut,

    /// <summary>Adds or removes a member of the group, or transfers the leadership.</summary>
    /// <remarks>To have servers to add, the run gets as many spare servers as initial members. A lab that lists this fault must handle the
    /// three membership commands of <see cref="CommandCall"/> in <see cref="Deployment.StartCommands"/>, and its leaders must report
    /// <see cref="ServerStatus.Members"/>.</remarks>
    Members,
}
