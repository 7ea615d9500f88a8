using Labs.Checking.Transactions;

namespace Labs.Checking.Tests;

/// <summary>A checker that tries all orders of a few transactions.</summary>
internal static class TransactionOrders
{
    /// <summary>Whether some order explains all reads and all times.</summary>
    public static bool AnyIsLegal(IReadOnlyList<Transaction> transactions) => CanContinue([.. transactions.Where(t => !t.IsAborted)], []);

    private static bool CanContinue(Transaction[] remaining, Dictionary<string, long[]> lists)
    {
        if (!remaining.Any(transaction => transaction.IsCommitted)) return true;
        foreach (var next in remaining)
        {
            if (remaining.Any(other => other.Return < next.Call)) continue;
            if (Apply(next, lists) is { } after && CanContinue([.. remaining.Where(other => other != next)], after)) return true;
        }

        return false;
    }

    private static Dictionary<string, long[]>? Apply(Transaction transaction, Dictionary<string, long[]> lists)
    {
        var after = new Dictionary<string, long[]>(lists);
        foreach (var step in transaction.Steps)
        {
            long[] list = after.GetValueOrDefault(step.Key, []);
            if (step.Appended is { } value) after[step.Key] = [.. list, value];
            else if (transaction.IsCommitted && step.List is { } read && !read.SequenceEqual(list)) return null;
        }

        return after;
    }
}
