namespace Labs.Checking.Transactions;

/// <summary>The reason why a history of transactions is not strictly serializable.</summary>
/// <param name="Summary">The problem, in one sentence without a full stop. It calls the transactions T1, T2, and so on.</param>
/// <param name="Transactions">The transactions involved: T1 is the first.</param>
/// <param name="Reasons">For a cycle, the reasons why each transaction must come before the next one, and the last one before the
/// first.</param>
public sealed record TransactionAnomaly(
    string Summary,
    IReadOnlyList<Transaction> Transactions,
    IReadOnlyList<string> Reasons)
{
    /// <summary>Describes the problem in lines: the summary, the transactions, and the reasons.</summary>
    /// <param name="place">Returns a text to write before a transaction, such as its line in a file; by default, there is none.</param>
    /// <param name="time">Formats a time; by default, as a number.</param>
    public IEnumerable<string> Tell(Func<Transaction, string>? place = null, Func<long, string>? time = null)
    {
        time ??= static number => $"{number}";
        yield return $"{Summary}:";
        foreach (var (i, transaction) in Transactions.Index())
            yield return $"  T{i + 1} = {place?.Invoke(transaction)}{TransactionText.Sentence(transaction, time)}";
        foreach (string reason in Reasons) yield return reason;
    }
}
