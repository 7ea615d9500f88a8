using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Shrinking;

public sealed class PassingRunTests
{
    [TestCase(EventKind.Invoke)]
    [TestCase(EventKind.Called)]
    public void Faults_come_first_and_neither_an_operation_nor_a_wait_explains_a_failure(EventKind call)
    {
        Deviation[] steps =
        [
            Step(1, "crash", StepRole.Crash), Step(2, "cut", StepRole.Cut), Step(3, "elect", StepRole.Input),
            Step(4, "wait", StepRole.Passive), Step(5, "read", StepRole.Input),
        ];
        TraceEvent[] trace =
        [
            .. steps.Select((step, i) => TraceEvent.Of(default, "world", EventKind.Deviates, "") with { Id = i + 1, Value = step.Key }),
            TraceEvent.Of(default, "client/0", call, "") with { Id = 6, Cause = 5 },
        ];
        var run = new RunResult(null, null, default, 0, 0, 0, 0, [], trace) { Deviations = steps };

        Assert.That(PassingRun.Candidates(run).Select(step => step.Text), Is.EqualTo(["cut", "crash", "elect"]));
    }

    private static Deviation Step(int number, string text, StepRole role) =>
        new(new PlanStep(number, text).Key, text, TimeSpan.Zero) { Role = role };
}
