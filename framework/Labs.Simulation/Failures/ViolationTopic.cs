namespace Labs.Simulation;

/// <summary>The topic of a <see cref="Violation"/>, as far as reports and pictures treat it differently.</summary>
public enum ViolationTopic
{
    /// <summary>Anything else.</summary>
    Other,

    /// <summary>No order of the clients' operations explains their results. Reports show other failures first.</summary>
    Order,

    /// <summary>The nodes have sent too many requests in the whole run. The report counts them by sender.</summary>
    Calls,

    /// <summary>The nodes have sent too many bytes in the whole run. The report adds them up by sender.</summary>
    Bytes,

    /// <summary>A method throws <see cref="NotImplementedException"/>, or a handler is missing.</summary>
    MissingMethod,

    /// <summary>No class implements the lab's contract.</summary>
    MissingClass,

    /// <summary>No class implements the interface of an optional part, so no trial of it is run.</summary>
    MissingPart,
}
