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
    public static PlanStep? StepStartedBy(TraceEvent happened) => happened is { Event: EventKind.Deviates, Value: { } key }
        ? PlanStep.Of(key)
        : null;
}
