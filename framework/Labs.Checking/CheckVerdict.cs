namespace Labs.Checking;

/// <summary>The answer to whether a history is linearizable.</summary>
public enum CheckVerdict
{
    /// <summary>The history is linearizable.</summary>
    Ok,

    /// <summary>The history is not linearizable.</summary>
    Illegal,

    /// <summary>The check reached its limit before it could decide.</summary>
    /// <remarks>This never counts as passed.</remarks>
    Unknown,
}
