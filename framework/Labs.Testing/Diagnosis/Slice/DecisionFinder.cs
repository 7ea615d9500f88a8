using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells a student why their code replied, sent or returned what it did, by adding to a failure report the values that the code
/// read and the places that had set them.</summary>
/// <remarks>
/// <para>Suppose that a test times out because a server keeps rejecting a client. <see cref="FindForRefusal"/> adds rows like these:</para>
/// <code>
/// server 0  for that reply, reads _isLeader = false    (the decision)
/// server 0  gets Vote(Term=3) from server 1            (a setter: the earlier code that changed a value in the first row)
///           _isLeader: true -> false
/// </code>
/// <para><see cref="FindForCaller"/> does the same for the client's side.</para>
/// <para>A <i>turn</i> is a node's handling of one message, call or timer. A <i>path</i> is a number that identifies a field or a part of
/// it.</para>
/// <para>Looser conditions add rows to the reports of all labs, so check a change with the grader's <c>TimelineTruthTests</c>.</para>
/// </remarks>
internal sealed class DecisionFinder(FailureScene scene)
{
    private const int SettersMax = 2;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SliceRows _rows = new(scene);

    /// <summary>For an operation that never returns, explains the reply that holds it up, which is typically a rejection.</summary>
    public IEnumerable<Evidence> FindForRefusal()
    {
        // The chain lists what the operation waits for, what that waits for, and so on. Take its last link in which a handler simply
        // replied, without waiting for anything itself.
        if (scene.Chain is not { Operation: not null } chain || chain.Clues.LastOrDefault(clue => clue.IsReplyOnly) is not { } refusal)
            return [];
        return Explain(refusal.Event, "for that reply", _ => true);
    }

    /// <summary>Explains what a client sent and returned in the operation that failed.</summary>
    /// <remarks>For example, a client's session must remember which writes it has seen, so that no server gives it an older value. If the
    /// session forgets them in the turn that sends the request, a row shows that reset (<c>_seen[1]: 4 -> 0</c>). If it forgot them
    /// earlier, a row shows what the request was built from (<c>for its Get, reads _seen[1] = 0</c>). Another row shows what the result was
    /// built from (<c>for its result, reads ...</c>).</remarks>
    public IEnumerable<Evidence> FindForCaller()
    {
        // A MapReduce task and an exception are left to SliceFinder, which starts from the task's end or from the throw.
        if (scene.FollowedOperation is not { } operation || scene.WorkerTask is not null || scene.ThrowEvent is not null)
            return [];
        var events = new ActionExtractor(scene.Index).EventsOf(operation);
        if (events.Find(IsRequestToOtherGroup) is not { } request)
            return [];
        // Exit is the return of a method. EventVariant.None restricts this to the solution's methods, as opposed to the suite's.
        var lastReturn = events.Where(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None }).TakeLast(1);
        var resultRows = lastReturn.SelectMany(exit => Explain(exit, "for its result", _ => true));

        // Guess whether the client keeps a session, whose version vector goes out with the first request. The lab with sessions (eventual)
        // has keys but no shards, so rule out an operation that has no key, or whose key is in a shard.
        bool mayHaveSession = scene.Key is { Shard: null };
        if (!mayHaveSession)
            return resultRows;
        return [.. RollbackRows(request), .. Explain(request, $"for its {request.Type}", IsVersionVector), .. resultRows];
    }

    private bool IsRequestToOtherGroup(TraceEvent happened) =>
        happened.Event == EventKind.Send && scene.Index.CallOf(happened) is { IsWithinGroup: false };

    // Whether a read is from a field that looks like a version vector. Students name their own fields, so this goes by shape: the field
    // must contain collection items, and all its leaves must be numbers, as in _seen = [4, 0, 2].
    private bool IsVersionVector(FieldRead read)
    {
        var pathsInField = _fields.TreeOf(_fields.FieldOf(read.Path)).ToList();
        var leaves = pathsInField.Where(path => read.State.Has(path) && !_fields.PartsOf(path).Any());
        return pathsInField.Exists(_fields.IsItem) && leaves.All(path => FieldChange.NumberIn(read.State, path) is not null);
    }

    // Reveals a session that forgets what it has seen: shows the fields that the client decreased or cleared in the turn that sent the
    // request. Booleans, times and tasks (IsRoutine) are skipped, because correct code resets them all the time.
    private IEnumerable<Evidence> RollbackRows(TraceEvent request)
    {
        var turn = scene.Turns.OfEvent(request);
        var rollbacks = FieldChange.ListInTurn(turn, _fields).FindAll(change => change.IsRollback && !change.IsRoutine);
        return rollbacks.Count == 0 ? [] : [new TurnRows(scene).RowOf(turn, rollbacks)];
    }

    // Returns a row with the values that the code read before an action, followed by rows for the changes that had set them. Returns
    // nothing if no read is worth showing. "purpose" opens the first row's text.
    private IEnumerable<Evidence> Explain(TraceEvent action, string purpose, Predicate<FieldRead> isWanted)
    {
        var turn = scene.Turns.OfEvent(action);
        var reads = scene.Reads.BeforeEvent(action, turn).FindAll(read => !IsConfiguration(read) && isWanted(read));
        // WithReads can only format reads into a row, so give it a blank one. It fills in Reads, such as "reads _term = 3", and FieldPaths,
        // the values that made it into that text.
        var formatted = _rows.WithReads(new Evidence("", action), turn, reads);
        if (formatted.Reads is null)
            return [];
        // Move the reads into the row's text, and clear Reads so that they aren't printed twice. Reports can hide rows that would reveal
        // our secret solutions. This row names only the student's own fields, so TestedLab exempts it.
        var decision =
            formatted with { Text = $"{purpose}, {formatted.Reads}", Reads = null, Source = null, Origin = EvidenceOrigin.TestedLab };
        // A step is one recorded set of changes. Keep the steps that directly (distance 1) set a shown value or a part of it, in this
        // order:
        // 1. By Suspicion, which is declared from the strongest (a late message undid the value) to None.
        // 2. By position in 'reads', which begins with the read that most likely decided. A step whose paths are not themselves in 'reads'
        //    gets -1, and so comes first.
        // A long report drops Background rows, so only the first setter is sure to be shown.
        var setters = new BackwardSlice(scene).FindStepsBehind([action])
            .Where(step => step.Distance == 1 && step.Paths.SelectMany(_fields.AncestryOf).Intersect(formatted.FieldPaths).Any())
            .OrderBy(step => (step.Suspicion, reads.FindIndex(read => step.Paths.Contains(read.Path))))
            .Take(SettersMax)
            .Select((step, rank) => _rows.RowOf(step) with { Relevance = rank == 0 ? Relevance.Supporting : Relevance.Background });
        return setters.Prepend(decision);
    }

    // Whether a value is a fixed setting, such as a server's ID, and so explains nothing. Both of these must hold:
    // - It is not a Boolean, 0 or null. With such a value, the bug may be that the code forgot to change it.
    // - Every change of it happened at the node's start, or when the whole field first appeared.
    private bool IsConfiguration(FieldRead read) =>
        read.State.TextOf(read.Path) is not ("true" or "false" or "0" or ValueText.Null)
        && _fields.StepsThatChange(read.State.Node, read.Path)
            .TrueForAll(stepIndex => _fields.Steps[stepIndex].IsStart || !_fields.StateBefore(stepIndex).Has(_fields.FieldOf(read.Path)));
}
