namespace Labs.Checking;

/// <summary>The operations of several clients, with their results.</summary>
/// <remarks>
/// An operation comes before another if it returned before the other was called. If the times are equal, the clock was too
/// coarse, and both orders are allowed.
/// </remarks>
public sealed class History
{
    /// <summary>Creates a history.</summary>
    /// <param name="operations">The operations, in any order.</param>
    /// <exception cref="HistoryException">An operation returned before its call, or a client had two at the same time.</exception>
    public History(IEnumerable<Operation> operations)
    {
        Operations = [.. operations];
        for (int i = 0; i < Operations.Count; i++)
        {
            if (Operations[i].Return < Operations[i].Call)
                throw new HistoryException($"it returned at {Operations[i].Return}, before its call at {Operations[i].Call}", i);
        }

        foreach (var client in Enumerable.Range(0, Operations.Count).GroupBy(i => (Operations[i].Client, Operations[i].Line)))
            CheckTurns(client);
    }

    /// <summary>The operations, as they were given.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>Returns the operations of each key.</summary>
    /// <remarks>If every operation concerns only one key, as in the built-in models, a history is linearizable if the history of each key
    /// is.</remarks>
    /// <returns>The keys in ordinal order, each with its operations as they were given.</returns>
    public IReadOnlyList<IReadOnlyList<Operation>> ByKey() =>
        [.. Operations.GroupBy(operation => operation.Key).OrderBy(key => key.Key, StringComparer.Ordinal).Select(key => key.ToArray())];

    private void CheckTurns(IEnumerable<int> client)
    {
        int last = -1;
        foreach (int i in client.OrderBy(i => Operations[i].Call).ThenBy(i => Operations[i].Return ?? long.MinValue))
        {
            // If an operation never returned, the client has given it up, and can continue.
            if (last >= 0 && Operations[last].Return > Operations[i].Call)
            {
                string both = $"called it at {Operations[i].Call}, before its operation of {Span(last)} had returned";
                throw new HistoryException($"client {Operations[i].Client} {both}", i, last);
            }

            last = i;
        }
    }

    private string Span(int i) => $"{Operations[i].Call} to {Operations[i].Return}";
}
