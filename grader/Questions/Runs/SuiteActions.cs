using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>What a suite has done that may affect one incarnation of a node: its setup, and the steps that call the node.</summary>
/// <param name="Shown">The events that a table must show.</param>
/// <param name="HiddenSteps">The keys of the steps that may have called the node, but are not shown.</param>
internal sealed record SuiteActions(IReadOnlyList<TraceEvent> Shown, IReadOnlyList<string> HiddenSteps)
{
    /// <summary>Finds the actions among the first events of a run.</summary>
    public static SuiteActions On(string node, TraceEvent start, Run run, List<TraceEvent> events)
    {
        // The setup is what the suite announces at time zero, before its first step.
        var shown = events.TakeWhile(happened => happened.At == TimeSpan.Zero && Steps.At(happened) is null)
            .Where(happened => happened.Event == EventKind.Story).ToList();
        List<string> hiddenSteps = [];
        var effectsOf = events.Where(happened => happened.Node == node && happened.Id > start.Id).ToLookup(happened => happened.Cause);
        foreach (var stepEvent in events)
        {
            if (Steps.At(stepEvent) is not { } step || !run.IsInput(step)) continue;
            var effects = effectsOf[stepEvent.Id];
            // A client's operation has its own event.
            if (effects.Any(effect => effect.Event == EventKind.Invoke)) continue;
            bool? namesNodeFirst = Wording.IsAbout(step.Action, node);
            bool mayConcernAllNodes = namesNodeFirst is null;
            if (stepEvent.Id <= start.Id && !mayConcernAllNodes) continue;
            if (mayConcernAllNodes || namesNodeFirst == true || effects.Any(effect => effect.Is(EventRoles.Output))) shown.Add(stepEvent);
            else hiddenSteps.Add(step.Key);
        }

        // Of equal actions before the start, only the last one is shown.
        var earlier = shown.Where(action => action.Id < start.Id).Reverse().DistinctBy(new Wording(run).Action);
        return new([.. earlier, .. shown.Where(action => action.Id > start.Id)], hiddenSteps);
    }
}
