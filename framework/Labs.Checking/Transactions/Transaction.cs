namespace Labs.Checking.Transactions;

/// <summary>A transaction as its client saw it: several steps that take effect at once, or not at all.</summary>
/// <param name="Client">The client's number, which is only used to describe the transaction in a report.</param>
/// <param name="Steps">The steps, in their order.</param>
/// <param name="Call">The time of the call, in any unit.</param>
/// <param name="Return">
/// The time of the return, in the same unit; null if the transaction never returned. Then it may have taken effect at any time after its
/// call, or not at all.
/// </param>
public sealed record Transaction(long Client, IReadOnlyList<ListStep> Steps, long Call, long? Return)
{
    /// <summary>Whether the service reported that the transaction had no effect.</summary>
    /// <remarks>The reads of an aborted transaction are not checked.</remarks>
    public bool IsAborted { get; init; }

    /// <summary>Whether the service reported that the transaction took effect.</summary>
    public bool IsCommitted => Return is not null && !IsAborted;
}
