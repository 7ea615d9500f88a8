namespace Labs.Checking.Transactions;

/// <summary>
/// Checks transactions that append unique values to lists and read whole lists for strict serializability: whether each can have taken
/// effect at one instant between its call and its return.
/// </summary>
/// <remarks>
/// A read shows the order of the appends before it. That order and the times show which transactions must come before others, and a cycle
/// is a violation. The time for a check is proportional to the length of the history. The idea is Elle's (Kingsbury and Alvaro, <i>Elle:
/// Inferring Isolation Anomalies from Experimental Observations</i>, VLDB 2020).
/// </remarks>
public static class ListAppendChecker
{
    /// <summary>Checks a history.</summary>
    /// <param name="transactions">The transactions, in any order.</param>
    /// <returns>The first violation that was found; null if the history is strictly serializable.</returns>
    /// <exception cref="HistoryException">Two steps append the same value to a key, or a transaction returned before its call.</exception>
    public static TransactionAnomaly? Check(IReadOnlyList<Transaction> transactions)
    {
        var lists = new ListHistory(transactions);
        return lists.WrongRead ?? new OrderGraph(lists).Cycle();
    }
}
