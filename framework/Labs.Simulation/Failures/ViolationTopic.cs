namespace Labs.Simulation;

/// <summary>Marks the few sorts of <see cref="Violation"/> that reports treat specially, so that reports don't have to search the
/// text.</summary>
public enum ViolationTopic
{
    /// <summary>Anything else.</summary>
    Other,

    /// <summary>No order of the clients' operations explains their results, as in a history that is not linearizable. Reports show other
    /// failures first.</summary>
    Order,

    /// <summary>The nodes have sent too many requests in the whole run. The report counts them by sender.</summary>
    Calls,

    /// <summary>The nodes have sent too many bytes in the whole run. The report adds them up by sender.</summary>
    Bytes,

    /// <summary>A method throws <see cref="NotImplementedException"/>, or a handler is missing.</summary>
    MissingMethod,

    /// <summary>No class of the submission implements the interface that the lab requires.</summary>
    MissingClass,

    /// <summary>No class implements the interface of an optional part of the lab, so that part's trials are not run.</summary>
    MissingPart,
}
