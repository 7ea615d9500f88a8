namespace Labs.Checking;

/// <summary>The status with which an <see cref="Operation"/> returned: whether it took effect, and if not, why.</summary>
public enum OperationResult
{
    /// <summary>The operation succeeded.</summary>
    Ok,

    /// <summary>A compare-and-set had no effect, because the register didn't hold the expected value.</summary>
    Refused,

    /// <summary>A conditional put had no effect, because the key had a different version.</summary>
    Version,

    /// <summary>The key doesn't exist, so a get found nothing, or a conditional put had no effect.</summary>
    NoKey,

    /// <summary>The client can't know whether the operation took effect.</summary>
    /// <remarks>Unlike an operation that never returned, it can't take effect later: it either did so before it returned, or never
    /// will.</remarks>
    Maybe,
}
