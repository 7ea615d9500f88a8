namespace Labs.Checking.Transactions;

/// <summary>Formats transactions for the report of a <see cref="TransactionAnomaly"/>.</summary>
internal static class TransactionText
{
    private const int ShownValuesMax = 12;

    /// <summary>Describes a transaction in one line, such as <c>client 1, 3 to 8: append 5 to "x", read "x" = [4, 5]</c>.</summary>
    public static string Sentence(Transaction transaction, Func<long, string> time)
    {
        string period = transaction.Return is not { } returned ? $"called at {time(transaction.Call)} and never returned"
            : $"{time(transaction.Call)} to {time(returned)}{(transaction.IsAborted ? ", aborted" : "")}";
        return $"client {transaction.Client}, {period}: {string.Join(", ", transaction.Steps.Select(Step))}";
    }

    /// <summary>Formats a list. A long list is shortened to its last values, followed by its length.</summary>
    public static string List(IReadOnlyList<long> list)
    {
        string shown = string.Join(", ", list.Skip(list.Count - ShownValuesMax));
        return list.Count > ShownValuesMax ? $"[... {shown}] ({list.Count:N0} values)" : $"[{shown}]";
    }

    private static string Step(ListStep step)
    {
        string key = OperationText.Quote(step.Key);
        if (step.Appended is { } value) return $"append {value} to {key}";
        return step.List is { } list ? $"read {key} = {List(list)}" : $"read {key}";
    }
}
