using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains why a node replied, sent or returned what it did, by showing the fields that it read beforehand and the code that had
/// set them.</summary>
/// <remarks>
/// <para>For example, if a server keeps rejecting a client, one row of the failure report says <c>for that reply, reads _isLeader =
/// false</c>, and another row shows the <i>turn</i> (the handling of one message, call or timer) that set this field. Unlike
/// <see cref="SliceFinder"/>, this class goes back only to the direct setters.</para>
/// <para>A <i>path</i> is a number that identifies a field or anything nested in it. A <i>step</i> is a recorded set of changes within a
/// turn.</para>
/// </remarks>
internal sealed class DecisionFinder(FailureScene scene)
{
    private const int SettersMax = 2;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SliceRows _rows = new(scene);

    /// <summary>For an operation that never returns, explains the reply that holds it up, which is typically a rejection.</summary>
    /// <remarks><c>scene.Chain</c> lists what the operation waits for, what that waits for, and so on, as <i>clues</i>. The reply in
    /// question is the last clue in which a handler simply replied, without waiting for anything itself.</remarks>
    public IEnumerable<Evidence> FindForRefusal()
    {
        if (scene.Chain is not { Operation: not null } chain || chain.Clues.LastOrDefault(clue => clue.IsReplyOnly) is not { } refusal)
            return [];
        return Explain(refusal.Event, "for that reply", _ => true);
    }

    /// <summary>Explains the caller's side of a failed operation that called another group of nodes, as a client calls its
    /// servers.</summary>
    /// <remarks>It doesn't apply to the task of a MapReduce worker, or if the failure is an exception.</remarks>
    public IEnumerable<Evidence> FindForCaller()
    {
        if (scene.FollowedOperation is not { } work || scene.WorkerTask is not null || scene.ThrowEvent is not null)
            return [];
        var events = new ActionExtractor(scene.Index).EventsOf(work);
        if (events.Find(IsRequestToOtherGroup) is not { } request)
            return [];
        // An Exit without a variant is the return of a solution's method, as opposed to a method of the suite.
        var lastExit = events.Where(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None }).TakeLast(1);
        var resultRows = lastExit.SelectMany(exit => Explain(exit, "for its result", _ => true));

        // The client of a store may keep a session, and send the session's version vector with its first request. That is possible only if
        // the operation has a key and the store has no shards.
        bool mayHaveSession = scene.Key is { Shard: null };
        if (!mayHaveSession)
            return resultRows;
        return [.. RollbackRows(request), .. Explain(request, $"for its {request.Type}", IsVersionVector), .. resultRows];
    }

    private bool IsRequestToOtherGroup(TraceEvent happened) =>
        happened.Event == EventKind.Send && scene.Index.CallOf(happened) is { IsWithinGroup: false };

    // A session remembers what it has seen in a version vector, so accept any field that is a collection of nothing but numbers.
    private bool IsVersionVector(FieldRead read)
    {
        var paths = _fields.TreeOf(_fields.FieldOf(read.Path)).ToList();
        var values = paths.Where(path => read.State.Has(path) && !_fields.PartsOf(path).Any());
        return paths.Exists(_fields.IsItem) && values.All(path => FieldChange.NumberIn(read.State, path) is not null);
    }

    // Shows the fields that the caller decreased or cleared in the same turn in which it sent the request.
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
        // The empty row only collects the text of the reads (Reads) and the paths that this text shows (FieldPaths).
        var row = _rows.WithReads(new Evidence("", action), turn, reads);
        if (row.Reads is null)
            return [];
        var decision = row with { Text = $"{purpose}, {row.Reads}", Reads = null, Source = null, Origin = EvidenceOrigin.TestedLab };
        // Keep the steps that directly set a shown value (distance 1), the most suspicious first. Ties follow the order of "reads", which
        // begins with the last value read, because that value has usually decided.
        var setters = new BackwardSlice(scene).FindStepsBehind([action])
            .Where(step => step.Distance == 1 && step.Paths.SelectMany(_fields.AncestryOf).Intersect(row.FieldPaths).Any())
            .OrderBy(step => (step.Suspicion, reads.FindIndex(read => step.Paths.Contains(read.Path))))
            .Take(SettersMax)
            .Select((step, rank) => _rows.RowOf(step) with { Relevance = rank == 0 ? Relevance.Supporting : Relevance.Background });
        return setters.Prepend(decision);
    }

    // A value that only constructors set is configuration, and explains nothing. A change in which the whole field first appears counts as
    // construction, too. But a Boolean, 0 or null is never configuration, because the bug may be that the code forgot to change it.
    private bool IsConfiguration(FieldRead read) =>
        read.State.TextOf(read.Path) is not ("true" or "false" or "0" or ValueText.Null)
        && _fields.StepsThatChange(read.State.Node, read.Path)
            .TrueForAll(stepIndex => _fields.Steps[stepIndex].IsStart || !_fields.StateBefore(stepIndex).Has(_fields.FieldOf(read.Path)));
}
