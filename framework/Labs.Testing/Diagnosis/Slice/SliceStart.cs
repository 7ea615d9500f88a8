using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The events from which a failure is followed back.</summary>
/// <param name="Actions">The events, the most important one first; none if the failure has no event at a node.</param>
internal sealed record SliceStart(IReadOnlyList<TraceEvent> Actions, SliceGoal Goal)
{
    public static SliceStart Of(FailureScene scene)
    {
        if (scene.IsStall)
            return From(SliceGoal.Losses, LastEventsOfStall(scene));
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return From(SliceGoal.Action, [scene.Throw]);
        if (scene.Operation is { } operation && scene.FirstSymptom.Event != EventKind.Explanation)
            return From(HasEntriesForKey(scene) ? SliceGoal.Losses : SliceGoal.Answer, [scene.FocusEvent, FirstRequest(scene, operation)]);
        // The check has refused a whole task, and not its last turn.
        if (scene.WorkerTask is { } task)
            return From(SliceGoal.Guess, [task.End]);
        if (scene.OffendingEvent is { } offending)
            return From(GoalFor(offending, scene), [ActionBehind(offending, scene), .. scene.Citations.Select(cited => cited.Event)]);
        if (scene.Run.Failure?.Kind == FailureKind.Budget && scene.Followed is null)
            return From(SliceGoal.Action, [TrafficFinder.Example(scene.Run, scene.Index)]);

        // The check has named no event, so the last thing that a node has told the suite is all that is known.
        return From(SliceGoal.Guess, [scene.Run.Failure?.Kind == FailureKind.Safety ? scene.Index.Last(EventKind.Call) : null]);
    }

    private static SliceStart From(SliceGoal goal, IEnumerable<TraceEvent?> actions) =>
        new([.. actions.OfType<TraceEvent>().Where(TracedEvents.IsAtNode).DistinctBy(action => action.Id)], goal);

    // The first state of an incarnation shows what its constructor has done.
    private static TraceEvent ActionBehind(TraceEvent offending, FailureScene scene)
    {
        var cause = offending.Event == EventKind.State ? scene.Index.CauseOf(offending) : null;
        return cause is { Event: EventKind.Start, Incarnation: > 1 } && cause.At == offending.At ? cause : offending;
    }

    // A check may cite a node's last message, although it has refused something that the node has done later.
    private static SliceGoal GoalFor(TraceEvent offending, FailureScene scene)
    {
        bool isPlainArrival = offending is { Event: EventKind.Receive or EventKind.Answer, State: null };
        return isPlainArrival && offending.At < scene.FirstSymptom.At ? SliceGoal.Guess : SliceGoal.Action;
    }

    // The end of the chain is nearest to the cause. Its calls repeat, so the last message of each node has read the final values.
    private static IEnumerable<TraceEvent?> LastEventsOfStall(FailureScene scene)
    {
        var clues = (scene.Chain?.Clues ?? []).Where(clue => clue.CountedIn is null).Reverse().Select(clue => clue.Event);
        var messages = scene.Nodes.Select(node => scene.Index.Events.LastOrDefault(one => one.Node == node && one.Is(EventRoles.Output)));
        return [.. clues, .. messages];
    }

    private static bool HasEntriesForKey(FailureScene scene) => scene.Key is { } key && scene.Fields.AllPaths.Any(key.IsEntry);

    // A client draws the number of a request only once, however often it sends it.
    private static TraceEvent? FirstRequest(FailureScene scene, TracedOperation operation) =>
        scene.Index.EffectsOf(operation.Begin).FirstOrDefault(effect => effect.Event == EventKind.Send);
}

/// <summary>What a report needs from a slice.</summary>
internal enum SliceGoal
{
    /// <summary>A node has done something wrong. The report needs its turn, what that has read, and who had set that.</summary>
    Action,

    /// <summary>The same, but the failure may not be about that action.</summary>
    Guess,

    /// <summary>The same for a wrong answer that no key leads to, such as a view.</summary>
    Answer,

    /// <summary>Other finders explain the failure. The report needs only a value that a restart or an old message has taken away.</summary>
    Losses,
}
