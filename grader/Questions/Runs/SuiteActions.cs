using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The actions of the test that may have affected a node since its latest start: the test's setup, and the steps that call the
/// node or move its clock.</summary>
/// <remarks>A quiz asks the student to predict a node's behavior from a table of its events. But the test can also call a node directly,
/// which the node's own events may not show. The trace doesn't always say which nodes a step has called, so this is inferred from the
/// step's text and effects.</remarks>
/// <param name="Shown">The events that the node's table must show.</param>
/// <param name="HiddenSteps">The keys of the steps that seem to concern other nodes, and so are not shown, but may still have called this
/// node.</param>
internal sealed record SuiteActions(IReadOnlyList<TraceEvent> Shown, IReadOnlyList<string> HiddenSteps)
{
    /// <summary>Finds the actions that may have affected a node.</summary>
    /// <param name="start">The event with which the node last started.</param>
    /// <param name="events">The events of all nodes, from the beginning of the run to the table's last event.</param>
    public static SuiteActions FindAffecting(string node, TraceEvent start, QuizRun run, List<TraceEvent> events)
    {
        // The setup is what the suite announces in Story events at time zero, before its first step.
        var shown = events.TakeWhile(happened => happened.At == TimeSpan.Zero && PlanEvents.StepStartedBy(happened) is null)
            .Where(happened => happened.Event == EventKind.Story).ToList();
        List<string> hiddenSteps = [];
        // An event's Cause is the id of the event that led to it, so this maps a step's event to its direct effects at this node.
        var effectsOf = events.Where(happened => happened.Node == node && happened.Id > start.Id).ToLookup(happened => happened.Cause);
        foreach (var stepEvent in events)
        {
            // Only an "input" step can call a node or move its clock. Other steps, such as crashes, show in the node's own events.
            if (PlanEvents.StepStartedBy(stepEvent) is not { } step || !run.IsInput(step)) continue;
            var effects = effectsOf[stepEvent.Id];
            // If the step starts a client operation at this node, the operation's own event already gives the table a row.
            if (effects.Any(effect => effect.Event == EventKind.Invoke)) continue;
            // A step is taken to be about the first node that its text names. IsAbout returns null if the text names no node. Such a step
            // may concern all nodes, and is shown even if it came before this node's start.
            bool? namesNodeFirst = RunDescriber.IsAbout(step.Action, node);
            bool mayConcernAllNodes = namesNodeFirst is null;
            if (stepEvent.Id <= start.Id && !mayConcernAllNodes) continue;
            // A step about another node is shown, too, if it made this node send, save or produce another output.
            if (mayConcernAllNodes || namesNodeFirst == true || effects.Any(effect => effect.HasRole(EventRoles.Output)))
            {
                shown.Add(stepEvent);
            }
            else hiddenSteps.Add(step.Key);
        }

        // To save rows, if an action was repeated before the node's start, show only its last occurrence.
        var earlier = shown.Where(action => action.Id < start.Id).Reverse().DistinctBy(new RunDescriber(run).DescribeEvent);
        return new([.. earlier, .. shown.Where(action => action.Id > start.Id)], hiddenSteps);
    }
}
