using System.Globalization;
using Labs.Grader.Terminal;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Running;

/// <summary>Prints the console output of a load test: its progress, a line for each fault and membership change, and a final
/// summary.</summary>
/// <remarks>
/// <para>The line for a fault or change includes its <i>outage</i>, the time for which clients got no service. So the line is printed only
/// once the service answers again, but it shows the time at which the fault or change began.</para>
/// <para>Those lines come from another thread than the progress, so printing takes a lock. That thread already holds the lock of the
/// <see cref="LoadRecord"/>. To avoid a deadlock, don't call the record while holding this class's lock.</para>
/// </remarks>
internal sealed class LoadReport(IAnsiConsole console, RunRequest request, LoadPlan plan)
{
    private static readonly TimeSpan ProgressLinePeriod = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    // The progress bar; null if the console is not interactive. Progress is then printed as a line every ProgressLinePeriod.
    private ProgressTask? _progress;

    // Set only while RunWithProgress runs. At other times, messages have no timestamp.
    private LoadRecord? _record;

    private (TimeSpan At, int Operations) _lastProgressLine;

    /// <summary>Prints the test's settings, and calls <paramref name="run"/> while a progress bar is shown.</summary>
    public LoadResult RunWithProgress(LoadRecord record, Func<LoadResult> run)
    {
        PrintLine($"{request.Suite.Suite.Lab.Name}, {request.Submission.Name}: {Count(request.Servers, "server")}, "
            + $"{Count(request.Clients, "client")}, {Seconds(plan.Duration)}; faults: {FaultKindNames()}"
            + $"{(plan.Gets is { } gets ? $"; {gets} % gets" : "")}{(request.Reads is { } reads ? $"; reads: {reads}" : "")}.");
        LoadResult? result = null;
        _record = record;
        console.RunWithProgress(isQuiet: false, "Starting", steps: (int)plan.Duration.TotalMilliseconds, bar =>
        {
            _progress = bar;
            result = run();
        });
        _record = null;
        return result!;
    }

    /// <summary>Prints a message, preceded by the elapsed time if the load is running.</summary>
    public void PrintLine(string text) => PrintLine(text, _record?.Elapsed ?? TimeSpan.Zero);

    private void PrintLine(string text, TimeSpan at)
    {
        lock (_lock)
        {
            string time = at > TimeSpan.Zero ? $"{Seconds(at),8}  " : "";
            console.PrintAboveBar([console.Wrap(time + text)]);
        }
    }

    /// <summary>Prints a fault, whose <see cref="InjectedFault.Outage"/> must be known.</summary>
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

    /// <summary>Prints a change whose outage is known: a server was added, was removed, or was made the leader.</summary>
    public void PrintLine(MemberChange change)
    {
        string doneText = change.Name switch
        {
            CommandCall.Add => $"added server {change.Server}",
            CommandCall.Remove => $"removed server {change.Server}{(change.HitLeader ? ", the leader" : "")}",
            _ => $"made server {change.Server} the leader",
        };
        string text = change.IsDone ? doneText : $"'{change.Name} {change.Server}' was not confirmed";
        PrintLine($"{text}{OverlapNote(change)}: no answers for {Seconds(change.Outage)}", change.At);
    }

    /// <summary>Refreshes the progress. It may be called only while <see cref="RunWithProgress"/> runs.</summary>
    public void Update()
    {
        var (elapsed, operations) = (_record!.Elapsed, _record.Returned);
        if (_progress is not null)
        {
            _progress.Value = elapsed.TotalMilliseconds;
            _progress.Description = $"{operations:N0} operations";
        }
        else if (elapsed - _lastProgressLine.At >= ProgressLinePeriod)
        {
            double rate = (operations - _lastProgressLine.Operations) / (elapsed - _lastProgressLine.At).TotalSeconds;
            PrintLine($"{operations:N0} operations, {rate:N0} a second");
            _lastProgressLine = (elapsed, operations);
        }
    }

    /// <summary>Prints the final summary.</summary>
    public void Print(LoadResult result)
    {
        var record = result.Record;
        PrintLine($"{Count(result.Operations, "operation")} in {Seconds(result.Time)}: {result.Rate:N0} a second; "
            + $"half of them took up to {Milliseconds(record.Percentile(50))} (p50), 99 % up to {Milliseconds(record.Percentile(99))} (p99).");
        if (record.Unanswered > 0) PrintLine($"{Count(record.Unanswered, "operation")} never got an answer.");
        foreach (var faults in record.Faults.GroupBy(Group).OrderBy(group => group.Key, StringComparer.Ordinal))
            PrintOutages(faults.Key, [.. faults]);
        // Until is null for a change that was still running when the load ended. Leave that change out, because it has no result.
        var endedChanges = record.Changes.Where(change => change.Until is not null);
        foreach (var changes in endedChanges.GroupBy(ChangeLabel).OrderBy(group => group.Key, StringComparer.Ordinal))
            PrintLine($"  {changes.Count():N0} x {changes.Key}: {Times([.. changes.Select(change => change.Outage).Order()])}");
        if (plan.Faults.Count > 0) PrintLine($"The longest gap between any two answers, including those to older operations, was {Seconds(record.LongestOutage)}.");
    }

    /// <summary>Describes outages by their median and maximum. The array must be sorted in ascending order.</summary>
    public static string Times(TimeSpan[] outages) => outages.Length == 0
        ? "no answers until the end"
        : $"outage of {Seconds(MedianOf(outages))} (median), at most {Seconds(outages[^1])}";

    /// <summary>Returns the label under which the summary counts a fault, such as "kill the leader".</summary>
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

    private static string ChangeLabel(MemberChange change) =>
        $"{change.Name}{(change is { Name: CommandCall.Remove, HitLeader: true } ? " the leader" : "")}{OverlapNote(change)}"
        + (change.IsDone ? "" : ", not confirmed");

    private static string OverlapNote(MemberChange change) => change.HadFault ? ", during another fault" : "";

    private void PrintOutages(string label, IReadOnlyList<InjectedFault> faults)
    {
        TimeSpan[] outages = [.. faults.Select(fault => fault.Outage).OfType<TimeSpan>().Order()];
        // Outage is null if the service never answered after the fault. If that holds for all of these faults, Times already says so.
        int unrecovered = outages.Length == 0 ? 0 : faults.Count - outages.Length;
        PrintLine($"  {faults.Count:N0} x {label}: {Times(outages)}{(unrecovered == 0 ? "" : $"; {unrecovered:N0} of them until the end")}");
    }

    private string FaultKindNames() => plan.Faults.Count == 0 ? "none" : string.Join(", ", plan.Faults.Select(SimulatedFaults.Name));

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.00} s");

    private static string Milliseconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.0} ms");
}
