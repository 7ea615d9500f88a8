using System.Diagnostics;
using Labs.Checking;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Running;

/// <summary>Checks that a recorded history is linearizable with respect to a model, and prints the verdict with a counterexample.</summary>
/// <remarks>The checker searches each key's operations for a legal order, which can take exponential time. If it runs out of time or
/// memory, the verdict is UNKNOWN.</remarks>
/// <param name="declared">The lab's service, if the lab declares its own operations and model; null for a built-in model.</param>
internal sealed class LinearizableHistory(ServiceModel model, ServiceDeployment? declared = null) : HistoryModel(model.Name)
{
    private const int KeysShownMax = 5;

    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        var file = declared is null ? HistoryFile.Read(text, model, context.Cancel) : HistoryFile.Read(text, declared, context.Cancel);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel);
        deadline.CancelAfter(timeLimit);
        long start = Stopwatch.GetTimestamp();
        // At a limit, the checker doesn't throw, but reports the remaining keys as undecided.
        var result = new LinearizabilityChecker(model).Check(file.History, new CheckLimit
        {
            BytesMax = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2,
            Cancel = deadline.Token,
            Jobs = Environment.ProcessorCount,
        });
        // To the checker, Ctrl-C looks like the end of the time limit. It must not be reported as UNKNOWN.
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
        // A configuration is a state of the search: the operations that have taken effect, and the resulting state of the model.
        string work = $"{result.States:N0} configurations in {time.TotalSeconds:N3} s";
        int keys = file.History.Operations.Select(operation => operation.Key).Distinct().Count();
        // A declared service need not be a keyed store. HasOnlyNewKeys is true if each of its operations has a string key.
        bool mentionsKeys = declared is null || declared.HasOnlyNewKeys;
        string history = $"{Count(file.History.Operations.Count, "operation")}{(mentionsKeys ? $" on {Count(keys, "key")}" : "")}";
        string illegal = mentionsKeys ? $": {Count(result.Contradictions.Count, "key")} without a legal order" : "";
        writer.WriteLine(result.Verdict switch
        {
            CheckVerdict.Ok => $"OK: {history}, linearizable as {model.Name}; {work}.",
            CheckVerdict.Illegal => $"ILLEGAL: {history}, not linearizable as {model.Name}{illegal}; {work}.",
            _ => $"UNKNOWN: {history}, undecided as {model.Name}; {work}.",
        });
        // Each key without a legal order has a contradiction, which Tell describes in several lines. "place" labels each operation.
        foreach (var contradiction in result.Contradictions.Take(KeysShownMax))
        {
            foreach (string line in contradiction.Tell(place: operation => $"line {file.Line(operation)}: ")) writer.WriteLine(line);
        }

        if (result.Contradictions.Count > KeysShownMax)
            writer.WriteLine($"{result.Contradictions.Count - KeysShownMax:N0} more keys have no legal order.");
        // OutOf lists the undecided keys, each with the limit that ended its search, such as "time".
        foreach (var (key, limit) in result.OutOf.Take(KeysShownMax))
            writer.WriteLine(mentionsKeys ? $"Key \"{PlainText.Line(key)}\": out of {limit}." : $"The check ran out of {limit}.");
        if (result.OutOf.Count > KeysShownMax) writer.WriteLine($"{result.OutOf.Count - KeysShownMax:N0} more keys are undecided.");
    }
}
