using System.Runtime;
using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The main loop of a worker: the sandboxed child process in which the grader runs a submission that it doesn't trust.</summary>
/// <remarks>The grader first sends one <see cref="WorkerJob"/>, with the code to load. Then it sends one <see cref="TrialRequest"/> at a
/// time, and the worker answers each with a <see cref="TrialReport"/>. <see cref="WorkerProcess"/> is the grader's end of this
/// protocol.</remarks>
internal static class Worker
{
    /// <summary>Runs trials until the grader closes the pipe.</summary>
    /// <param name="side">This process's ends of the two pipes to the grader, and the protections that its sandbox has.</param>
    /// <returns>The exit status if the pipe closes before a job arrives. After that, this method never returns: the inbox kills the process
    /// when the pipe closes, even in the middle of a trial.</returns>
    public static int Run(ChildSide side)
    {
        var reportedJitTime = JitInfo.GetCompilationTime();
        if (side.Incoming.Read<WorkerJob>() is not { } job) return ChildExit.Done;

        var inbox = new OrderInbox<TrialRequest>(side.Incoming);
        var executor = new ExactExecutor(job);
        // SandboxFeatures are flags. If a required protection is missing, each request gets an error instead of running the submission.
        var missing = job.RequiredSandbox & ~side.Sandbox;
        while (true)
        {
            var request = inbox.Take();
            var report = missing == SandboxFeatures.None
                ? executor.Answer(request)
                : new TrialReport(Broken: $"isolation is required, and this system lacks these parts of the sandbox: {SandboxFeatureNames.Of(missing)}");
            // The runtime's counter is cumulative. Each report has only the increase, which the grader deducts from the trial's cost.
            var jitTime = JitInfo.GetCompilationTime() - reportedJitTime;
            reportedJitTime += jitTime;
            side.Outgoing.Write(report with { Sandbox = side.Sandbox, HasLeftovers = HasLeftovers(report), JitTime = jitTime });
        }
    }

    // Whether a thread of the submission may still exist, so that the grader must replace this process. There are two cases:
    // - .NET can't abort a thread, so the simulator blocks ("parks") a thread that is stuck in an endless loop. If the thread belongs to a
    //   crashed node, the trial may even pass.
    // - LeftSimulation means that the code used real threads or timers, for example. It may then run on the thread pool forever.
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
/// <param name="Suite">The paths of the lab's compiled tests.</param>
/// <param name="Images">The compiled submission: the lab's assembly, then those of the labs that it builds on.</param>
internal sealed record WorkerJob(SuiteFiles Suite, IReadOnlyList<SubmissionAssembly> Images)
{
    /// <summary>The earlier labs whose code the suite replaces with its <i>models</i> (test doubles).</summary>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The student's own tests, whose scenarios a request may also name; null in every grade that gives points.</summary>
    public MyTests? MyTests { get; init; }

    /// <summary>The protections of the sandbox without which the worker refuses to run the submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }
}
