namespace Labs.Checking.Transactions;

/// <summary>Checks transactions that append unique values to lists and read whole lists for strict serializability: whether each can have
/// taken effect at one instant between its call and its return.</summary>
/// <remarks>
/// <para>No search through possible orders is needed, because a read reveals the order of all appends before it. The idea is Elle's
/// (Kingsbury and Alvaro, <i>Elle: Inferring Isolation Anomalies from Experimental Observations</i>, VLDB 2020). A check takes time roughly
/// proportional to the length of the history.</para>
/// <para>First, <see cref="ListHistory"/> infers the order of each key's values, and finds reads that no order of the transactions could
/// explain. Then <see cref="OrderGraph"/> uses the values' order and the times to work out which transactions must precede which. A cycle
/// in that graph is a violation.</para>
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
        return lists.WrongRead ?? new OrderGraph(lists).FindCycle();
    }
}
