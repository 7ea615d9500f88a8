using Labs.Checking.Transactions;

namespace Labs.ShardKvLab.Tests;

/// <summary>The earliest violation of strict serializability in a history of transactions, which is the best one to show in a failure
/// report.</summary>
/// <remarks>
/// <para>Each step of a transaction either appends a unique value to a key's list, or reads the whole list. An <i>anomaly</i> is a read
/// that no order of the transactions explains, or a cycle of transactions that must each come before the next. <c>Call</c> and
/// <c>Return</c> are a transaction's times. A null <c>Return</c> means that it may take effect at any time after its call, or never.</para>
/// <para>Once the data is wrong, later anomalies may involve innocent transactions. So a binary search over time finds the shortest prefix
/// of the history that already has an anomaly. Whether the trial fails still depends only on the whole history.</para>
/// </remarks>
/// <param name="Anomaly">The anomaly in that prefix.</param>
/// <param name="Time">The end of that prefix, in ticks.</param>
internal sealed record FirstAnomaly(TransactionAnomaly Anomaly, long Time)
{
    /// <summary>Returns the first anomaly of a history, or null if the history is strictly serializable.</summary>
    public static FirstAnomaly? In(List<Transaction> history)
    {
        if (ListAppendChecker.Check(history) is not { } anomalyOfWhole)
            return null;
        // The candidates for the end of the prefix. A transaction that never returned contributes the time of its call.
        long[] times = [.. history.Select(transaction => transaction.Return ?? transaction.Call).Order()];
        var first = new FirstAnomaly(anomalyOfWhole, times[^1]);
        int low = 0;
        int high = times.Length - 1;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (CheckPrefix(history, times[middle]) is { } earlier)
            {
                first = earlier;
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return first;
    }

    /// <summary>Chooses the read on which the report should focus.</summary>
    /// <remarks>This looks for a read that lacks a value which another of the anomaly's transactions appends to the same key. Only readers
    /// that returned by <see cref="Time"/> count, and the latest wins. If there is no such read, the anomaly's first transaction has read
    /// something that is wrong by itself, so that transaction and its first key are returned.</remarks>
    public (Transaction Reader, string Key) FindConflict()
    {
        var involved = Anomaly.Transactions;
        var misses =
            from reader in involved
            where reader.Return <= Time
            from read in reader.Steps
            from append in involved.Except([reader]).SelectMany(writer => writer.Steps)
            where append.Key == read.Key && append.Appended is { } value && read.List?.Contains(value) == false
            orderby reader.Return descending
            select (reader, read.Key);
        return misses.FirstOrDefault((involved[0], involved[0].Steps[0].Key));
    }

    // Checks the history as it looked at the given time, when transactions that returned later were still pending.
    private static FirstAnomaly? CheckPrefix(List<Transaction> history, long time)
    {
        var begun = history.FindAll(transaction => transaction.Call <= time);
        var prefix = begun.ConvertAll(transaction => transaction.Return > time ? transaction with { Return = null } : transaction);
        if (ListAppendChecker.Check(prefix) is not { } anomaly)
            return null;
        // The checker saw copies of the pending transactions. Map them back to the originals, which the caller looks up by reference.
        return new FirstAnomaly(
            anomaly with { Transactions = [.. anomaly.Transactions.Select(copy => begun[prefix.IndexOf(copy)])] }, time);
    }
}
