using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Recognizes the trace events that mark a test's progress through its plan: the list of steps, such as faults and client calls,
/// that it carries out in one trial.</summary>
internal static class PlanEvents
{
    /// <summary>Whether an event is the <i>repair</i>: the point after the plan's last step at which the test ends all faults.</summary>
    public static bool IsRepair(TraceEvent happened) => happened is { Event: EventKind.Story, Variant: EventVariant.EndsFault };

    /// <summary>Returns the step that begins with an event; null if the event begins no step.</summary>
    /// <remarks>The trace has a <c>Deviates</c> event for each step, but also for other faults and delays. <c>PlanStep.Of</c> parses a
    /// step's key, such as <c>step 3 wait 1 s</c>, and returns null for the others.</remarks>
    public static PlanStep? StepStartedBy(TraceEvent happened) =>
        happened is { Event: EventKind.Deviates, Value: { } key } ? PlanStep.Of(key) : null;
}
