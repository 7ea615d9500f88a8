using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses the events from which a failure is traced back through the student's data, and how much of the result the report
/// shows.</summary>
/// <remarks>
/// <para>The search (<see cref="SliceFinder"/>) follows the values that the code read before these events. A good start is therefore the
/// moment at which a node acted on wrong data, which is often long before the test notices. For example:</para>
/// <list type="number">
/// <item>At 1 s, a server sets <c>_primary</c> wrongly.</item>
/// <item>At 2 s, it reads <c>_primary</c> to answer a client's query. The client's wrong result is the <i>symptom</i>, the first sign of
/// trouble.</item>
/// <item>At 5 s, the test checks all results, and fails.</item>
/// </list>
/// <para>The start is the reply at 2 s, with the goal <see cref="SliceGoal.Answer"/>. The report then shows the read at 2 s and the change
/// at 1 s. Starting at 5 s would find nothing, because the check reads none of the student's fields.</para>
/// <para>Check a change with <c>SliceTests</c>.</para>
/// </remarks>
/// <param name="Actions">The events to start from, the most important first. If there are none, the search adds no rows.</param>
internal sealed record SliceStart(IReadOnlyList<TraceEvent> Actions, SliceGoal Goal)
{
    /// <summary>Chooses the start for a failure.</summary>
    /// <remarks>The cases overlap, and the first one wins. A wrong result and a rejected task also have an <c>OffendingEvent</c>, so a new
    /// case for a particular kind of failed check belongs above the general case for that event.</remarks>
    public static SliceStart Of(FailureScene scene)
    {
        // The test timed out. That is usually about something that didn't happen, which leaves no wrong read to show.
        if (scene.IsStall)
            return From(SliceGoal.Losses, LastEventsOfStall(scene));
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return From(SliceGoal.Action, [scene.ThrowEvent]);
        // A client's operation has a wrong result. Start from the server's reply or, without one, from the operation's end (FocusEvent).
        // Skip this case if the symptom is a wrong state that the student's own code exposed earlier (Explanation), which is nearer to the
        // bug.
        if (scene.Operation is { } operation && scene.FirstSymptom.Event != EventKind.Explanation)
            return From(HasEntriesForKey(scene) ? SliceGoal.Losses : SliceGoal.Answer, [scene.FocusEvent, FirstRequest(scene, operation)]);
        // The check rejected a MapReduce worker's task as a whole, so the mistake need not be at the task's end.
        if (scene.WorkerTask is { } task)
            return From(SliceGoal.Guess, [task.End]);
        // The general case: some event on a node led to the symptom, such as a second server becoming leader. Also follow the other events
        // that the checks pointed to (citations), such as the first server's election.
        if (scene.OffendingEvent is { } offending)
        {
            var cited = scene.StateCitations.Concat(scene.Citations).Select(citation => citation.Event);
            return From(GoalFor(offending, scene), [ActionBehind(offending, scene), .. cited]);
        }

        // A limit was exceeded, and no single operation is held responsible (FollowedOperation). For a limit on traffic, start from a
        // typical one of the counted messages. For other limits, FindTypicalMessage finds no start.
        if (scene.Run.Failure?.Kind == FailureKind.Budget && scene.FollowedOperation is null)
            return From(SliceGoal.Action, [TrafficFinder.FindTypicalMessage(scene.Run, scene.Index)]);

        // If a check failed (Safety) without naming an event, guess that it objects to the last call that a node made to the suite, such as
        // applying a command. Any other failure gets no start.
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

    // A check may point to the last message that a node received, although it objects to something that the node did later. Suppose that a
    // request arrives and changes nothing that the suite watches (State), such as the node's term. If the symptom appears only later, the
    // arrival may be innocent, so it is a Guess. EventKind.Answer is the arrival of a reply, and is unrelated to the goal.
    private static SliceGoal GoalFor(TraceEvent offending, FailureScene scene)
    {
        bool isPlainArrival = offending is { Event: EventKind.Receive or EventKind.Answer, State: null };
        return isPlainArrival && offending.At < scene.FirstSymptom.At ? SliceGoal.Guess : SliceGoal.Action;
    }

    // A stall (a timeout) has no wrong event, so start from two lists:
    // - The links of scene.Chain, which say what the late work waits for, what that waits for, and so on. They are reversed because the
    //   last link is nearest to the cause. Links that a long report may fold into one SummaryRow, such as repeated calls, are skipped.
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

/// <summary>Selects the rows that <see cref="SliceFinder"/> makes from the search, and which of them may be blamed.</summary>
internal enum SliceGoal
{
    /// <summary>A node did something wrong: show the event, the code that ran with the values that it read, and the code that had set them,
    /// and let the report mark the code that ran as the cause.</summary>
    Action,

    /// <summary>The event may be innocent: show it with its reads and their setters, but blame at most a late message that undid a
    /// value.</summary>
    Guess,

    /// <summary>An operation returned a wrong result: show the reads and their setters, but not the reply, which has a row
    /// already.</summary>
    Answer,

    /// <summary>Other classes explain the failure: add at most one row, for a value that a restart or an old message has
    /// destroyed.</summary>
    Losses,
}
