using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses, for each kind of failure, the events from which <see cref="SliceFinder"/> traces the failure back through the
/// student's data, and what the report needs from that search.</summary>
/// <remarks>The search follows the values that the code read before these events, so a good start is the moment at which a node acted on
/// wrong data. A check often fails much later. <c>scene.FirstSymptom</c> is the first sign of trouble, and <c>scene.OffendingEvent</c> is
/// the event on a node that led to that sign. <c>scene.Citations</c> are the events that the failed check pointed to.</remarks>
/// <param name="Actions">The events, the most important first; empty if the failure has no event at a node.</param>
internal sealed record SliceStart(IReadOnlyList<TraceEvent> Actions, SliceGoal Goal)
{
    /// <summary>Chooses the start for a failure. Several cases may apply, and the first one wins.</summary>
    public static SliceStart Of(FailureScene scene)
    {
        if (scene.IsStall)
            return From(SliceGoal.Losses, LastEventsOfStall(scene));
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return From(SliceGoal.Action, [scene.ThrowEvent]);
        // An operation has a wrong result, so start from the server's reply or the operation's end (FocusEvent). But if a probe (the
        // student's hook for showing state) saw a wrong state earlier, that Explanation event is a better start.
        if (scene.Operation is { } operation && scene.FirstSymptom.Event != EventKind.Explanation)
            return From(HasEntriesForKey(scene) ? SliceGoal.Losses : SliceGoal.Answer, [scene.FocusEvent, FirstRequest(scene, operation)]);
        // The check rejected a MapReduce worker's task as a whole, so the mistake need not be at the task's end.
        if (scene.WorkerTask is { } task)
            return From(SliceGoal.Guess, [task.End]);
        if (scene.OffendingEvent is { } offending)
            return From(GoalFor(offending, scene), [ActionBehind(offending, scene), .. scene.Citations.Select(cited => cited.Event)]);
        // A limit was exceeded, and the report has no operation whose calls it could list. If it is a limit on traffic, start from a
        // typical one of the counted messages.
        if (scene.Run.Failure?.Kind == FailureKind.Budget && scene.FollowedOperation is null)
            return From(SliceGoal.Action, [TrafficFinder.FindTypicalMessage(scene.Run, scene.Index)]);

        // The check named no event, so the best guess is the last call that a node made to the suite.
        return From(SliceGoal.Guess, [scene.Run.Failure?.Kind == FailureKind.Safety ? scene.Index.Last(EventKind.Call) : null]);
    }

    private static SliceStart From(SliceGoal goal, IEnumerable<TraceEvent?> actions) =>
        new([.. actions.OfType<TraceEvent>().Where(TracedEvents.IsAtNode).DistinctBy(action => action.Id)], goal);

    // The first state that a node shows after a restart is the work of its constructor, so start from the restart itself.
    private static TraceEvent ActionBehind(TraceEvent offending, FailureScene scene)
    {
        var cause = offending.Event == EventKind.State ? scene.Index.CauseOf(offending) : null;
        return cause is { Event: EventKind.Start, Incarnation: > 1 } && cause.At == offending.At ? cause : offending;
    }

    // A check may cite the last message that a node received, although it objects to something that the node did later. So the arrival of a
    // request (Receive) or a reply (Answer) is only a guess if it came before the symptom, and changed no state that the suite watches,
    // such as the node's term.
    private static SliceGoal GoalFor(TraceEvent offending, FailureScene scene)
    {
        bool isPlainArrival = offending is { Event: EventKind.Receive or EventKind.Answer, State: null };
        return isPlainArrival && offending.At < scene.FirstSymptom.At ? SliceGoal.Guess : SliceGoal.Action;
    }

    // A stall (a timeout) has no wrong event, so start from two lists:
    // - The clues of scene.Chain, which say what the late work waits for, what that waits for, and so on. They are reversed because the
    //   last clue is nearest to the cause. Clues in the middle of a long list of calls have a SummaryRow, and are skipped.
    // - The last output, such as a send, of each node involved. The calls of a stall repeat, so the last one has read the final values.
    private static IEnumerable<TraceEvent?> LastEventsOfStall(FailureScene scene)
    {
        var clues = (scene.Chain?.Clues ?? []).Where(clue => clue.SummaryRow is null).Reverse().Select(clue => clue.Event);
        var lastOutputs =
            scene.Nodes.Select(node => scene.Index.Events.LastOrDefault(one => one.Node == node && one.HasRole(EventRoles.Output)));
        return [.. clues, .. lastOutputs];
    }

    // If the operation's key appears in the student's tables, KeyFinder tells its history, and little is left for the slice to add.
    private static bool HasEntriesForKey(FailureScene scene) => scene.Key is { } key && scene.Fields.AllPaths.Any(key.IsEntry);

    // A client chooses a request's number only once, however often it retries, so only the first send leads back to that choice.
    private static TraceEvent? FirstRequest(FailureScene scene, TracedOperation operation) =>
        scene.Index.EffectsOf(operation.Begin).FirstOrDefault(effect => effect.Event == EventKind.Send);
}

/// <summary>What a failure report needs from the backward slice.</summary>
internal enum SliceGoal
{
    /// <summary>A node did something wrong. Show the code that ran, the values that it read, and the code that had set them.</summary>
    Action,

    /// <summary>Like <see cref="Action"/>, but the failure may not be about the chosen event.</summary>
    Guess,

    /// <summary>Like <see cref="Action"/>, for a wrong result that can't be traced by its key, such as a view.</summary>
    Answer,

    /// <summary>Other finders explain the failure. Show only a value that a restart or an old message has destroyed.</summary>
    Losses,
}
