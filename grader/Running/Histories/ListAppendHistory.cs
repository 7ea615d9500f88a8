using System.Diagnostics;
using Labs.Checking;
using Labs.Checking.Transactions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>Transactions that append to lists and read them, which must be strictly serializable.</summary>
internal sealed class ListAppendHistory() : HistoryModel(ModelName)
{
    public const string ModelName = "list-append";

    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        if (html is not null) throw new InputException("--html can't draw transactions yet, only operations on keys; leave it out");
        var lines = new Dictionary<Transaction, int>(ReferenceEqualityComparer.Instance);
        foreach (var (number, transaction) in text.Items(TransactionReader.Read, TransactionReader.Read, context.Cancel))
            lines.Add(transaction, number);
        Transaction[] transactions = [.. lines.Keys];
        long start = Stopwatch.GetTimestamp();
        var anomaly = Find(text.Path, transactions, lines);
        string count = Quantity.Count(transactions.Length, "transaction");
        string time = $"{Stopwatch.GetElapsedTime(start).TotalSeconds:N3} s";
        context.Print(anomaly is null
            ? $"OK: {count}, strictly serializable; {time}."
            : $"ILLEGAL: {count}, not strictly serializable; {time}.");
        foreach (string line in anomaly?.Tell(transaction => $"line {lines[transaction]}: ") ?? []) context.Print(line);
        return anomaly is null ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    private static TransactionAnomaly? Find(string path, Transaction[] transactions, Dictionary<Transaction, int> lines)
    {
        try
        {
            return ListAppendChecker.Check(transactions);
        }
        catch (HistoryException error)
        {
            string other = error.Other is { } index
                ? $" (line {lines[transactions[index]]}); give each value of a key its own number"
                : "";
            throw new InputException($"{path}:{lines[transactions[error.Operation]]}: {error.Message}{other}");
        }
    }
}
