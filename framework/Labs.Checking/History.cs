namespace Labs.Checking;

/// <summary>A record of what clients asked a service, when, and with which results, as the input for a consistency checker.</summary>
/// <remarks>
/// <para>An operation precedes another if it returned before the other was called. If those two times are equal, the clock was too coarse
/// to tell, and both orders are allowed.</para>
/// <para>The constructor checks only that the times are possible. Whether the results are right is for the checker to decide.</para>
/// </remarks>
public sealed class History
{
    /// <summary>Creates a history.</summary>
    /// <param name="operations">The operations, in any order.</param>
    /// <exception cref="HistoryException">An operation returned before its call, or two operations with the same client and
    /// <see cref="Operation.Line"/> overlap.</exception>
    public History(IEnumerable<Operation> operations)
    {
        Operations = [.. operations];
        for (int i = 0; i < Operations.Count; i++)
        {
            if (Operations[i].Return < Operations[i].Call)
                throw new HistoryException($"it returned at {Operations[i].Return}, before its call at {Operations[i].Call}", i);
        }

        // Line is like a thread ID within a client. A client's operations may overlap only if they are on different lines.
        foreach (var indexes in Enumerable.Range(0, Operations.Count).GroupBy(i => (Operations[i].Client, Operations[i].Line)))
            CheckNoOverlap(indexes);
    }

    /// <summary>The operations, in the order in which they were given.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>Groups the operations by key, so that each key can be checked separately.</summary>
    /// <remarks>If every operation touches only one key, as in the built-in models, a history is linearizable if the history of each key
    /// is.</remarks>
    /// <returns>One list per key, in ordinal order of the keys. Each list keeps the order of <see cref="Operations"/>.</returns>
    public IReadOnlyList<IReadOnlyList<Operation>> ByKey() =>
        [.. Operations.GroupBy(operation => operation.Key).OrderBy(key => key.Key, StringComparer.Ordinal).Select(key => key.ToArray())];

    // Throws unless the operations at these indexes, which share a client and a line, ran one after another.
    private void CheckNoOverlap(IEnumerable<int> indexes)
    {
        int previous = -1;
        // With a coarse clock, several calls can have the same time. Order those so that they overlap only if they must: first the
        // operations that never returned, and then the others by return time.
        foreach (int i in indexes.OrderBy(i => Operations[i].Call).ThenBy(i => Operations[i].Return ?? long.MinValue))
        {
            // A client may give up on an operation and start the next. Return is then null, which makes the comparison false.
            if (previous >= 0 && Operations[previous].Return > Operations[i].Call)
            {
                string overlap = $"called it at {Operations[i].Call}, before its operation of {Span(previous)} had returned";
                throw new HistoryException($"client {Operations[i].Client} {overlap}", i, previous);
            }

            previous = i;
        }
    }

    private string Span(int i) => $"{Operations[i].Call} to {Operations[i].Return}";
}
