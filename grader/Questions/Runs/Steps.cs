using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Finds the steps of a plan among the events of a run.</summary>
internal static class Steps
{
    /// <summary>Whether an event says that all faults end, after the last step of a plan.</summary>
    public static bool IsRepair(TraceEvent happened) => happened is { Event: EventKind.Story, Variant: EventVariant.EndsFault };

    /// <summary>Returns the step that an event begins; null for other events.</summary>
    public static PlanStep? At(TraceEvent happened) => happened is { Event: EventKind.Deviates, Value: { } key } ? PlanStep.Of(key) : null;
}
