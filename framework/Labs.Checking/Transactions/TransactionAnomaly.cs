namespace Labs.Checking.Transactions;

/// <summary>The evidence that a history of transactions is not strictly serializable: either a read that no order explains, or a cycle of
/// transactions that must each come before the next.</summary>
/// <param name="Summary">The problem, in one sentence without a full stop. It refers to the transactions as T1, T2, and so on.</param>
/// <param name="Transactions">The transactions involved, starting with T1.</param>
/// <param name="Reasons">For a cycle, why each transaction must come before the next, and the last before the first. Otherwise
/// empty.</param>
public sealed record TransactionAnomaly(
    string Summary,
    IReadOnlyList<Transaction> Transactions,
    IReadOnlyList<string> Reasons)
{
    /// <summary>Returns the lines of a report: the summary, the transactions, and the reasons.</summary>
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
