using Labs.Grader.Grading;
using Labs.Grader.Processes;

namespace Labs.Grader.Tests;

/// <summary>Tests what the grader can ask about a child process.</summary>
public sealed class ChildProcessTests
{
    private static readonly ChildKind Kind = new(WorkerProcess.Verb, WorkerJson.Default);

    // The child must disappear in the middle of a question, which happens only in some tries.
    [Test]
    [Repeat(50)]
    [Platform("Linux")]
    [Category("Thorough")]
    public void A_child_may_end_while_its_processor_time_is_read()
    {
        using var child = new ChildProcess<TrialReport>(Kind, WorkerLimits.DefaultMemory);
        var first = child.ProcessorTime;

        child.Signal(ProcessSignal.Kill);
        while (Directory.Exists($"/proc/{child.Id}")) _ = child.ProcessorTime;

        Assert.That(child.ProcessorTime, Is.AtLeast(first));
        Assert.That(child.IsRunnable, Is.False);
    }
}
