using Labs.Checking.Transactions;

namespace Labs.ShardKvLab.Tests;

/// <summary>The anomaly of the shortest beginning of a history that has one. A later one may involve innocent transactions.</summary>
/// <param name="Anomaly">The anomaly.</param>
/// <param name="Time">The end of that beginning, in ticks.</param>
internal sealed record FirstAnomaly(TransactionAnomaly Anomaly, long Time)
{
    /// <summary>Checks a history. Returns null if it is strictly serializable.</summary>
    public static FirstAnomaly? In(List<Transaction> history)
    {
        if (ListAppendChecker.Check(history) is not { } whole)
            return null;
        long[] times = [.. history.Select(transaction => transaction.Return ?? transaction.Call).Order()];
        var first = new FirstAnomaly(whole, times[^1]);
        int low = 0;
        int high = times.Length - 1;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (UpTo(history, times[middle]) is { } earlier)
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

    /// <summary>Returns the last transaction that reads a key without what another one appends, and that key.</summary>
    /// <remarks>If there is none, the first transaction has read something that is wrong by itself.</remarks>
    public (Transaction Reader, string Key) FindConflict()
    {
        var all = Anomaly.Transactions;
        var misses =
            from reader in all
            where reader.Return <= Time
            from read in reader.Steps
            from append in all.Except([reader]).SelectMany(writer => writer.Steps)
            where append.Key == read.Key && append.Appended is { } value && read.List?.Contains(value) == false
            orderby reader.Return descending
            select (reader, read.Key);
        return misses.FirstOrDefault((all[0], all[0].Steps[0].Key));
    }

    private static FirstAnomaly? UpTo(List<Transaction> history, long time)
    {
        var begun = history.FindAll(transaction => transaction.Call <= time);
        var known = begun.ConvertAll(transaction => transaction.Return > time ? transaction with { Return = null } : transaction);
        if (ListAppendChecker.Check(known) is not { } anomaly)
            return null;
        return new FirstAnomaly(anomaly with { Transactions = [.. anomaly.Transactions.Select(one => begun[known.IndexOf(one)])] }, time);
    }
}
