using System.Diagnostics;
using Labs.Checking;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Running;

/// <summary>Operations that must be linearizable.</summary>
/// <param name="declared">The service that has declared the model; null for a built-in one.</param>
internal sealed class LinearizableHistory(ServiceModel model, ServiceDeployment? declared = null) : HistoryModel(model.Name)
{
    private const int KeysMax = 5;

    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        var file = declared is null ? HistoryFile.Read(text, model, context.Cancel) : HistoryFile.Read(text, declared, context.Cancel);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel);
        deadline.CancelAfter(timeLimit);
        long start = Stopwatch.GetTimestamp();
        var result = new LinearizabilityChecker(model).Check(file.History, new CheckLimit
        {
            BytesMax = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2,
            Cancel = deadline.Token,
            Jobs = Environment.ProcessorCount,
        });
        context.Cancel.ThrowIfCancellationRequested();
        Print(context.Output, file, result, Stopwatch.GetElapsedTime(start));
        if (html is not null) OutputFile.Write(html, new HistoryPicture(file.History, model, result).Draw().Write);
        return result.Verdict switch
        {
            CheckVerdict.Ok => ExitStatus.Passed,
            CheckVerdict.Illegal => ExitStatus.PointsLost,
            _ => ExitStatus.Undecided,
        };
    }

    private void Print(TextWriter writer, HistoryFile file, CheckResult result, TimeSpan time)
    {
        string work = $"{result.States:N0} configurations in {time.TotalSeconds:N3} s";
        int keys = file.History.Operations.Select(operation => operation.Key).Distinct().Count();
        bool hasKeys = declared is null || declared.HasOnlyNewKeys;
        string history = $"{Count(file.History.Operations.Count, "operation")}{(hasKeys ? $" on {Count(keys, "key")}" : "")}";
        string illegal = hasKeys ? $": {Count(result.Contradictions.Count, "key")} without a legal order" : "";
        writer.WriteLine(result.Verdict switch
        {
            CheckVerdict.Ok => $"OK: {history}, linearizable as {model.Name}; {work}.",
            CheckVerdict.Illegal => $"ILLEGAL: {history}, not linearizable as {model.Name}{illegal}; {work}.",
            _ => $"UNKNOWN: {history}, undecided as {model.Name}; {work}.",
        });
        foreach (var contradiction in result.Contradictions.Take(KeysMax))
        {
            foreach (string line in contradiction.Tell(place: operation => $"line {file.Line(operation)}: ")) writer.WriteLine(line);
        }

        if (result.Contradictions.Count > KeysMax) writer.WriteLine($"{result.Contradictions.Count - KeysMax:N0} more keys have no legal order.");
        foreach (var (key, limit) in result.OutOf.Take(KeysMax))
            writer.WriteLine(hasKeys ? $"Key \"{PlainText.Line(key)}\": out of {limit}." : $"The check ran out of {limit}.");
        if (result.OutOf.Count > KeysMax) writer.WriteLine($"{result.OutOf.Count - KeysMax:N0} more keys are undecided.");
    }
}
