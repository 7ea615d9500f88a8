using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the fields by which code has decided what to answer, send or return, and the steps that had set them.</summary>
/// <remarks>For example, if a server keeps refusing a client, one row says <c>for that reply, reads _isLeader = false</c>, and another one
/// shows the turn that had set this field.</remarks>
internal sealed class DecisionFinder(FailureScene scene)
{
    private const int SettersMax = 2;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SliceRows _rows = new(scene);

    /// <summary>Explains the last answer that a handler has given to an operation that doesn't return.</summary>
    public IEnumerable<Evidence> FindForRefusal()
    {
        if (scene.Chain is not { Operation: not null } chain || chain.Clues.LastOrDefault(clue => clue.IsPlainAnswer) is not { } answer)
            return [];
        return Explain(answer.Event, "for that reply", _ => true);
    }

    /// <summary>Explains the result of work that has called another group, unless it is a worker's task or has thrown.</summary>
    public IEnumerable<Evidence> FindForCaller()
    {
        if (scene.Followed is not { } work || scene.WorkerTask is not null || scene.Throw is not null)
            return [];
        var events = new OperationActions(scene.Index).EventsOf(work);
        if (events.Find(IsRequestToOtherGroup) is not { } request)
            return [];
        var lastExit = events.Where(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None }).TakeLast(1);
        var ofResult = lastExit.SelectMany(exit => Explain(exit, "for its result", _ => true));

        // Only the client of a store without shards may keep a session, whose vector goes into its first request.
        bool mayHaveSession = scene.Key is { Shard: null };
        if (!mayHaveSession)
            return ofResult;
        return [.. SetbacksBefore(request), .. Explain(request, $"for its {request.Type}", IsVector), .. ofResult];
    }

    private bool IsRequestToOtherGroup(TraceEvent happened) =>
        happened.Event == EventKind.Send && scene.Index.CallOf(happened) is { IsWithinGroup: false };

    // A session remembers what it has seen in a collection of numbers.
    private bool IsVector(FieldRead read)
    {
        var paths = _fields.TreeOf(_fields.FieldOf(read.Path)).ToList();
        var values = paths.Where(path => read.State.Has(path) && !_fields.PartsOf(path).Any());
        return paths.Exists(_fields.IsItem) && values.All(path => FieldChange.NumberIn(read.State, path) is not null);
    }

    // A caller may set a field back just before it sends it.
    private IEnumerable<Evidence> SetbacksBefore(TraceEvent request)
    {
        var turn = scene.Turns.Of(request);
        var setbacks = FieldChange.In(turn, _fields).FindAll(change => change.GoesBack && !change.IsFlag);
        return setbacks.Count == 0 ? [] : [new TurnText(scene).Of(turn, setbacks)];
    }

    // Returns a row with what the code has read before an action, and rows for the steps that had set that. The last value that it has
    // read has usually decided.
    private IEnumerable<Evidence> Explain(TraceEvent action, string purpose, Predicate<FieldRead> isWanted)
    {
        var turn = scene.Turns.Of(action);
        var reads = scene.Reads.BeforeEvent(action, turn).FindAll(read => !IsConfiguration(read) && isWanted(read));
        var row = _rows.WithReads(new Evidence("", action), turn, reads);
        if (row.Reads is null)
            return [];
        var decision = row with { Text = $"{purpose}, {row.Reads}", Reads = null, Source = null, Origin = EvidenceOrigin.TestedLab };
        var setters = new BackwardSlice(scene).Behind([action])
            .Where(step => step.Distance == 1 && step.Paths.SelectMany(_fields.AncestryOf).Intersect(row.Paths).Any())
            .OrderBy(step => (step.Suspicion, reads.FindIndex(read => step.Paths.Contains(read.Path))))
            .Take(SettersMax)
            .Select((step, rank) => _rows.Of(step) with { Relevance = rank == 0 ? Relevance.Supporting : Relevance.Background });
        return setters.Prepend(decision);
    }

    // A value that only constructors set is configuration, unless it is a flag, 0 or null, which code may have forgotten to change.
    private bool IsConfiguration(FieldRead read) =>
        read.State.TextOf(read.Path) is not ("true" or "false" or "0" or ValueText.Null)
        && _fields.ChangesOf(read.State.Node, read.Path)
            .TrueForAll(stepIndex => _fields.Steps[stepIndex].IsStart || !_fields.Before(stepIndex).Has(_fields.FieldOf(read.Path)));
}
