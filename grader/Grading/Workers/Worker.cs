using System.Runtime;
using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The worker process: reads trial requests from a pipe and answers each with a report.</summary>
internal static class Worker
{
    /// <summary>Runs trials until the grader closes the pipe.</summary>
    /// <returns>The process's exit status.</returns>
    public static int Run(ChildSide side)
    {
        var reportedJitTime = JitInfo.GetCompilationTime();
        if (side.Incoming.Read<WorkerJob>() is not { } job) return ChildExit.Done;

        var inbox = new OrderInbox<TrialRequest>(side.Incoming);
        var executor = new ExactExecutor(job);
        var missing = job.RequiredSandbox & ~side.Sandbox;
        while (true)
        {
            var request = inbox.Take();
            var report = missing == SandboxFeatures.None
                ? executor.Answer(request)
                : new TrialReport(Broken: $"isolation is required, and this system lacks these parts of the sandbox: {SandboxFeatureNames.Of(missing)}");
            var jitTime = JitInfo.GetCompilationTime() - reportedJitTime;
            reportedJitTime += jitTime;
            side.Outgoing.Write(report with { Sandbox = side.Sandbox, HasLeftovers = HasLeftovers(report), JitTime = jitTime });
        }
    }

    // Even a trial that passes can park a thread, that of a crashed node. Work on the thread pool may run forever.
    private static bool HasLeftovers(TrialReport report) =>
        StepBudget.ParkedThreads > 0 || report.Result?.Run.Failure?.Kind == FailureKind.LeftSimulation;
}

/// <summary>JSON types of the messages between the grader and a worker.</summary>
[JsonSourceGenerationOptions(Converters = [typeof(TraceEventJson)])]
[JsonSerializable(typeof(WorkerJob))]
[JsonSerializable(typeof(TrialRequest))]
[JsonSerializable(typeof(TrialReport))]
internal sealed partial class WorkerJson : JsonSerializerContext;

/// <summary>The suite and the submission that a worker runs.</summary>
/// <param name="Images">The compiled submission: the lab's assembly, then those of the labs that it builds on.</param>
internal sealed record WorkerJob(SuiteFiles Suite, IReadOnlyList<SubmissionAssembly> Images)
{
    /// <summary>The lower labs that the suite's models replace.</summary>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The student's own tests, which trials may name, too; null in every grade that gives points.</summary>
    public MyTests? MyTests { get; init; }

    /// <summary>The parts of the sandbox that are required to run the submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }
}
