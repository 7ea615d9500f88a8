using System.Globalization;
using Labs.Grader.Terminal;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Running;

/// <summary>Prints the progress and the results of a load.</summary>
internal sealed class LoadReport(IAnsiConsole console, RunRequest request, LoadPlan plan)
{
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private ProgressTask? _progress;
    private LoadRecord? _record;
    private (TimeSpan At, int Operations) _lastLine;

    public LoadResult Watch(LoadRecord record, Func<LoadResult> run)
    {
        PrintLine($"{request.Suite.Suite.Lab.Name}, {request.Submission.Name}: {Count(request.Servers, "server")}, "
            + $"{Count(request.Clients, "client")}, {Seconds(plan.Duration)}; faults: {Kinds()}"
            + $"{(plan.Gets is { } gets ? $"; {gets} % gets" : "")}{(request.Reads is { } reads ? $"; reads: {reads}" : "")}.");
        LoadResult? result = null;
        _record = record;
        console.Watch(false, "Starting", (int)plan.Duration.TotalMilliseconds, bar =>
        {
            _progress = bar;
            result = run();
        });
        _record = null;
        return result!;
    }

    /// <summary>Prints a message with the time.</summary>
    public void PrintLine(string text) => PrintLine(text, _record?.Elapsed ?? TimeSpan.Zero);

    private void PrintLine(string text, TimeSpan at)
    {
        lock (_lock)
        {
            string time = at > TimeSpan.Zero ? $"{Seconds(at),8}  " : "";
            console.PrintAboveBar([console.Fit(time + text)]);
        }
    }

    public void PrintLine(InjectedFault fault)
    {
        string servers = fault is { HitAll: true, Servers.Count: > 1 }
            ? "all servers"
            : string.Join(", ", fault.Servers.Select(server => $"server {server}"));
        string verb = fault.Kind switch
        {
            FaultKind.Kill => "killed",
            FaultKind.Pause => "paused",
            _ => "cut off",
        };
        string leader = fault.HitLeader && fault.Servers.Count == 1 ? ", the leader" : "";
        PrintLine($"{verb} {servers}{leader}: new operations succeeded again after {Seconds(fault.Outage!.Value)}", fault.At);
    }

    public void PrintLine(MemberChange change)
    {
        string done = change.Name switch
        {
            CommandCall.Add => $"added server {change.Server}",
            CommandCall.Remove => $"removed server {change.Server}{(change.HitLeader ? ", the leader" : "")}",
            _ => $"made server {change.Server} the leader",
        };
        string text = change.IsDone ? done : $"'{change.Name} {change.Server}' was not confirmed";
        PrintLine($"{text}{Circumstances(change)}: no answers for {Seconds(change.Outage)}", change.At);
    }

    public void Update()
    {
        var (elapsed, operations) = (_record!.Elapsed, _record.Returned);
        if (_progress is not null)
        {
            _progress.Value = elapsed.TotalMilliseconds;
            _progress.Description = $"{operations:N0} operations";
        }
        else if (elapsed - _lastLine.At >= LinePeriod)
        {
            double rate = (operations - _lastLine.Operations) / (elapsed - _lastLine.At).TotalSeconds;
            PrintLine($"{operations:N0} operations, {rate:N0} a second");
            _lastLine = (elapsed, operations);
        }
    }

    public void Print(LoadResult result)
    {
        var record = result.Record;
        PrintLine($"{Count(result.Operations, "operation")} in {Seconds(result.Time)}: {result.Rate:N0} a second; "
            + $"half of them took up to {Milliseconds(record.Percentile(50))} (p50), 99 % up to {Milliseconds(record.Percentile(99))} (p99).");
        if (record.Unanswered > 0) PrintLine($"{Count(record.Unanswered, "operation")} never got an answer.");
        foreach (var faults in record.Faults.GroupBy(Group).OrderBy(group => group.Key, StringComparer.Ordinal))
            PrintOutages(faults.Key, [.. faults]);
        // A change that the end of the load has overtaken has no result.
        var ended = record.Changes.Where(change => change.Until is not null);
        foreach (var changes in ended.GroupBy(Group).OrderBy(group => group.Key, StringComparer.Ordinal))
            PrintLine($"  {changes.Count():N0} x {changes.Key}: {Times([.. changes.Select(change => change.Outage).Order()])}");
        if (plan.Faults.Count > 0) PrintLine($"The longest gap between any two answers, including those to older operations, was {Seconds(record.LongestOutage)}.");
    }

    /// <summary>Describes some outages, which are sorted by their length.</summary>
    public static string Times(TimeSpan[] outages) => outages.Length == 0
        ? "no answers until the end"
        : $"outage of {Seconds(MedianOf(outages))} (median), at most {Seconds(outages[^1])}";

    /// <summary>Names the line of the summary in which a fault is counted.</summary>
    public static string Group(InjectedFault fault)
    {
        string target = fault switch
        {
            { HitAll: true } => "all servers",
            { HitLeader: true } => "the leader",
            _ => "another server",
        };
        return $"{SimulatedFaults.Name(fault.Kind)} {target}";
    }

    private static TimeSpan MedianOf(TimeSpan[] sorted) => (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;

    private static string Group(MemberChange change) =>
        $"{change.Name}{(change is { Name: CommandCall.Remove, HitLeader: true } ? " the leader" : "")}{Circumstances(change)}"
        + (change.IsDone ? "" : ", not confirmed");

    private static string Circumstances(MemberChange change) => change.HadFault ? ", during another fault" : "";

    private void PrintOutages(string name, IReadOnlyList<InjectedFault> faults)
    {
        TimeSpan[] outages = [.. faults.Select(fault => fault.Outage).OfType<TimeSpan>().Order()];
        int endless = outages.Length == 0 ? 0 : faults.Count - outages.Length;
        PrintLine($"  {faults.Count:N0} x {name}: {Times(outages)}{(endless == 0 ? "" : $"; {endless:N0} of them until the end")}");
    }

    private string Kinds() => plan.Faults.Count == 0 ? "none" : string.Join(", ", plan.Faults.Select(SimulatedFaults.Name));

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.00} s");

    private static string Milliseconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.0} ms");
}
