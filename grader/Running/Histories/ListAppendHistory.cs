using System.Diagnostics;
using Labs.Checking;
using Labs.Checking.Transactions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>Checks that a recorded history of transactions is strictly serializable, and prints the verdict with a
/// counterexample.</summary>
/// <remarks>Each key holds a list. Transactions append unique numbers and read whole lists, so every read reveals the order of the earlier
/// appends. The check therefore needs no search and no time limit.</remarks>
internal sealed class ListAppendHistory() : HistoryModel(ModelName)
{
    public const string ModelName = "list-append";

    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        if (html is not null) throw new InputException("--html can't draw transactions yet, only operations on keys; leave it out");
        var lines = new Dictionary<Transaction, int>(ReferenceEqualityComparer.Instance);
        // The two overloads of Read parse the grader's own format, and that of the testing tool Jepsen.
        foreach (var (number, transaction) in text.ParseItems(TransactionReader.Read, TransactionReader.Read, context.Cancel))
            lines.Add(transaction, number);
        Transaction[] transactions = [.. lines.Keys];
        long start = Stopwatch.GetTimestamp();
        var anomaly = FindAnomaly(text.Path, transactions, lines);
        string count = Quantity.Count(transactions.Length, "transaction");
        string time = $"{Stopwatch.GetElapsedTime(start).TotalSeconds:N3} s";
        context.Print(anomaly is null
            ? $"OK: {count}, strictly serializable; {time}."
            : $"ILLEGAL: {count}, not strictly serializable; {time}.");
        foreach (string line in anomaly?.Tell(place: transaction => $"line {lines[transaction]}: ") ?? []) context.Print(line);
        return anomaly is null ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    private static TransactionAnomaly? FindAnomaly(string path, Transaction[] transactions, Dictionary<Transaction, int> lines)
    {
        try
        {
            return ListAppendChecker.Check(transactions);
        }
        catch (HistoryException error)
        {
            // The history is malformed, and error.Operation is the index of the transaction at fault. If that transaction appends a number
            // to a key again, error.Other is the index of the transaction that appended it first.
            string other = error.Other is { } index
                ? $" (line {lines[transactions[index]]}); give each value of a key its own number"
                : "";
            throw new InputException($"{path}:{lines[transactions[error.Operation]]}: {error.Message}{other}");
        }
    }
}
