using System.Globalization;
using Labs.Checking;
using Labs.Grader.Running;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Runs real servers under load, prints the figures, and checks the clients' history. Its methods return exit statuses.</summary>
internal sealed class LoadTest(CommandContext context, LoadPlan plan)
{
    /// <summary>Runs one test.</summary>
    /// <param name="json">The file for the figures; null for none.</param>
    public int Run(RunRequest request, DiskFolder disks, UserPath? json) => RunAndCheck(request, disks, json).Status;

    /// <summary>Runs a test for each mode of reads, on empty disks, and prints their rates. Stops at a test that doesn't pass.</summary>
    /// <remarks>A mode may be named several times. Alternating them evens out other work on the machine.</remarks>
    public int CompareReads(RunRequest request, string[] modes)
    {
        var results = new List<(string Mode, LoadResult Result)>();
        foreach (string mode in modes)
        {
            using var disks = DiskFolder.Open(null, request.Suite.Suite.Lab.Name, request.Servers);
            var (status, result) = RunAndCheck(request with { Reads = mode, Required = modes }, disks, json: null);
            if (status != ExitStatus.Passed) return status;
            results.Add((mode, result));
            context.Print("");
        }

        var rates = results.GroupBy(test => test.Mode, test => test.Result, StringComparer.Ordinal)
            .Select(all => (Mode: all.Key, Rate: all.Sum(result => result.Operations) / all.Sum(result => result.Time.TotalSeconds)))
            .ToList();
        context.Print($"{"reads",-8}{"operations a second",21}{"ratio",8}");
        foreach (var (mode, rate) in rates)
            context.Print(string.Create(CultureInfo.InvariantCulture, $"{mode,-8}{rate,21:N0}{rate / rates[0].Rate,8:0.00}"));
        return ExitStatus.Passed;
    }

    private (int Status, LoadResult Result) RunAndCheck(RunRequest request, DiskFolder disks, UserPath? json)
    {
        var history = plan.History ?? (UserPath)Path.Combine(disks.Path, "history.jsonl");
        var report = new LoadReport(Screen.Open(context), request, plan);
        var result = RecordLoad(request, disks, report, history);
        if (result.Record.Problem is { } problem) throw new InputException(problem);

        bool hasStarted = result.Time != TimeSpan.Zero;
        if (hasStarted) report.Print(result);
        int verdict = hasStarted ? CheckHistory(request, history) : ExitStatus.Undecided;
        if (json is not null) OutputFile.Write(json, stream => LoadFile.Write(stream, request, plan, result, verdict));
        if (!hasStarted) return (Fail(result), result);

        int status = result.Failure is null ? verdict : Fail(result);
        if (status == ExitStatus.PointsLost) PrintNextSteps(request, disks, history);
        return (status, result);
    }

    private void PrintNextSteps(RunRequest request, DiskFolder disks, UserPath path)
    {
        if (plan.History is null)
        {
            // Without --history, the file is in the folder of the disks. If that is temporary, it must not be deleted.
            path = disks.Keep(path);
            context.Print($"The history is in {path}.");
        }

        if (request.Deployment is ServiceDeployment or { Model: SequentialModel })
            context.Print($"To see it as a picture: {ShellWord.Launcher} history {ShellWord.Quote(path.Shown)} --html history.html");
        foreach (string line in SimulatedFaults.Lines(request, plan.Faults)) context.Print(line);
    }

    // The history of a long load can be too large to read. Its figures are right anyway.
    private int CheckHistory(RunRequest request, UserPath path)
    {
        try
        {
            var history = HistoryText.Read(path, context.Cancel);
            return HistoryModel.Of(request.Deployment).Check(history, null, TimeLimits.History, context);
        }
        catch (InputException error)
        {
            context.Print($"UNKNOWN: {error.Message}");
            return ExitStatus.Undecided;
        }
    }

    // The stack trace was already printed.
    private int Fail(LoadResult result)
    {
        context.Print($"FAILED: {result.Failure!.Split('\n')[0]}");
        return ExitStatus.PointsLost;
    }

    private LoadResult RecordLoad(RunRequest request, DiskFolder disks, LoadReport report, UserPath path)
    {
        using var record = new LoadRecord(File.Create(path), request.Deployment.Model, report.PrintLine) { Changed = report.PrintLine };
        return report.Watch(
            record, () => new LoadRun(request, plan, disks, record, report.PrintLine, report.Update).Run(context.Cancel));
    }
}
