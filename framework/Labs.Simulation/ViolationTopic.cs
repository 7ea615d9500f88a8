namespace Labs.Simulation;

/// <summary>The topic of a <see cref="Violation"/>, as far as reports and pictures treat it differently.</summary>
public enum ViolationTopic
{
    /// <summary>Anything else.</summary>
    Other,

    /// <summary>No order of the clients' operations explains their results. Reports show other failures first.</summary>
    Order,

    /// <summary>The nodes have sent too many messages. The picture counts them by sender.</summary>
    Calls,

    /// <summary>The nodes have sent too many bytes. The picture adds them up by sender.</summary>
    Bytes,
}
