using System.Globalization;
using Labs.Checking;
using Labs.Grader.Running;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Runs the load test of <c>labs run</c>, which tries a submission outside the simulator: its servers run as real processes, while
/// clients send requests and faults are injected.</summary>
/// <remarks>
/// <para><see cref="LoadRun"/> produces the load, and the clients' operations (the <i>history</i>) are recorded in a file. This class
/// prints the measurements, and then checks the history against the service's specification (its <i>model</i>). A test fails if the history
/// is illegal, or if the run itself fails, for example because operations stay unanswered.</para>
/// <para>Every <c>int</c> that a method returns is an <see cref="ExitStatus"/>, in which <c>PointsLost</c> simply means "failed".</para>
/// </remarks>
internal sealed class LoadTest(CommandContext context, LoadPlan plan)
{
    /// <summary>Runs one load test.</summary>
    /// <param name="disks">The folder in which the servers store their data.</param>
    /// <param name="json">The file to which the measurements and the verdict are written; null for none.</param>
    public int Run(RunRequest request, DiskFolder disks, UserPath? json) => RunAndCheck(request, disks, json).Status;

    /// <summary>Runs a load test for each way of answering reads, such as <c>log</c> or <c>lease</c>, and prints each mode's throughput
    /// relative to the first mode's.</summary>
    /// <remarks>Each test starts with empty disks, and the comparison stops at the first test that doesn't pass. A mode may be listed
    /// several times, and its runs are then pooled. Alternating the modes evens out the effect of other work on the machine.</remarks>
    public int CompareReads(RunRequest request, string[] modes)
    {
        var results = new List<(string Mode, LoadResult Result)>();
        foreach (string mode in modes)
        {
            using var disks = DiskFolder.Open(given: null, request.Suite.Suite.Lab.Name, request.Servers);
            // A test refuses a submission that lacks any Required mode. So the user learns of a missing mode before the first load.
            var (status, result) = RunAndCheck(request with { Reads = mode, Required = modes }, disks, json: null);
            if (status != ExitStatus.Passed) return status;
            results.Add((mode, result));
            context.Print("");
        }

        var rates = results.GroupBy(test => test.Mode, test => test.Result, StringComparer.Ordinal)
            .Select(runs => (Mode: runs.Key, Rate: runs.Sum(result => result.Operations) / runs.Sum(result => result.Time.TotalSeconds)))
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
        // The history could not be written, for example because the disk is full. That is not the submission's fault.
        if (result.Record.WriteError is { } problem) throw new InputException(problem);

        // The load starts only after the service has answered a first operation. If it never did, Time is zero and Failure says why.
        bool hasStarted = result.Time != TimeSpan.Zero;
        if (hasStarted) report.Print(result);
        int historyStatus = hasStarted ? CheckHistory(request, history) : ExitStatus.Undecided;
        if (json is not null) OutputFile.Write(json, stream => LoadResultFile.Write(stream, request, plan, result, historyStatus));
        if (!hasStarted) return (Fail(result), result);

        int status = result.Failure is null ? historyStatus : Fail(result);
        if (status == ExitStatus.PointsLost) PrintNextSteps(request, disks, history);
        return (status, result);
    }

    private void PrintNextSteps(RunRequest request, DiskFolder disks, UserPath path)
    {
        if (plan.History is null)
        {
            // Without --history, the file is in the disks' folder, which may be temporary. Keep prevents that folder from being deleted.
            path = disks.Keep(path);
            context.Print($"The history is in {path}.");
        }

        // Only histories that are checked for linearizability can be drawn. Both of these kinds of service use that check.
        if (request.Deployment is ServiceDeployment or { Model: SequentialModel })
            context.Print($"To see it as a picture: {ShellWord.Launcher} history {ShellWord.Quote(path.Shown)} --html history.html");
        // Suggest commands that run simulated scenarios with the same kinds of faults.
        foreach (string line in SimulatedFaults.Lines(request, plan.Faults)) context.Print(line);
    }

    // Prints the verdict on the history. The history of a long load test can be too large to read. The measurements are still valid then,
    // so the result is "undecided" instead of an error.
    private int CheckHistory(RunRequest request, UserPath path)
    {
        try
        {
            var history = HistoryText.Read(path, context.Cancel);
            return HistoryModel.Of(request.Deployment).Check(history, html: null, TimeLimits.History, context);
        }
        catch (InputException error)
        {
            context.Print($"UNKNOWN: {error.Message}");
            return ExitStatus.Undecided;
        }
    }

    // Prints only the failure's first line, because any stack trace has already been printed.
    private int Fail(LoadResult result)
    {
        context.Print($"FAILED: {result.Failure!.Split('\n')[0]}");
        return ExitStatus.PointsLost;
    }

    // Runs the load with a live progress display. The history file is complete and closed when this method returns.
    private LoadResult RecordLoad(RunRequest request, DiskFolder disks, LoadReport report, UserPath path)
    {
        using var record =
            new LoadRecord(File.Create(path), request.Deployment.Model, recovered: report.PrintLine) { Changed = report.PrintLine };
        return report.RunWithProgress(
            record, () => new LoadRun(request, plan, disks, record, report.PrintLine, report.Update).Run(context.Cancel));
    }
}
