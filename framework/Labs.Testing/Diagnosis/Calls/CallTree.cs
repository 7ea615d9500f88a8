namespace Labs.Testing;

/// <summary>Makes the rows of an operation's steps, each with the steps of its handlers and the write that it has read.</summary>
/// <remarks>A report lists the calls of one operation, <see cref="FailureScene.Followed"/>. <see cref="OperationSteps"/> finds these calls
/// and what became of each, <see cref="Folding"/> joins those that repeat, and <see cref="StepText"/> puts them into words. The explanation
/// of a timeout only chooses calls, and leaves their rows to this folder. <c>CallTreeTests</c> has the cases.</remarks>
internal sealed class CallTree(RunIndex index, Wording words)
{
    private const int DepthMax = 2;
    private const int FoldsByFateMax = 6;
    private const int LastFolds = 3;
    private const int MiddleMin = 4;
    private const int FullFoldsMax = 1000;

    private readonly OperationSteps _steps = new(index);
    private readonly Folding _folding = new();

    /// <summary>The calls whose handlers other rows follow.</summary>
    public Predicate<TracedCall> IsFollowed { get; init; } = _ => false;

    /// <summary>Returns the rows of some steps.</summary>
    public List<Evidence> Rows(List<OperationStep> steps, int depth = 0)
    {
        var folds = _folding.ByFate(steps);
        // Random losses break a loop into many short series.
        if (folds.Count > FoldsByFateMax && _folding.ByType(steps) is var byType && byType.Count < folds.Count)
            folds = byType;
        var text = new StepText(words, _folding);
        List<Evidence> own = [];
        List<Evidence> others = [];
        foreach (var part in Parts(folds))
        {
            var count = part.Length == 1 ? null : Summary([.. part.SelectMany(fold => fold.Steps)], depth);
            own.AddRange(part.Select(fold => AtDepth(text.Of(fold), depth) with { InFull = InFull(fold.Steps, depth), CountedIn = count }));
            if (part is [var only])
                others.AddRange([.. HandlerRows(only.Steps, depth + 1, only == folds[^1]), .. WriterRows(only.Steps, only == folds[^1])]);
            else
                text = new StepText(words, _folding); // The next row must not refer to a request that may be left out.
        }

        own.Reverse();
        return [.. own, .. others.DistinctBy(row => row.Event.Id)];
    }

    /// <summary>Returns one row for a node's calls of one type, with their fates.</summary>
    public Evidence Row(IEnumerable<TracedCall> calls) => new StepText(words, _folding).Of(new Fold([[.. calls.Select(_steps.Of)]]));

    /// <summary>Returns a value that is equal for calls that end alike.</summary>
    public object FateOf(TracedCall call) => _folding.FateOf(_steps.Of(call));

    private static Evidence AsBackground(Evidence row) =>
        row with { Relevance = Relevance.Background, CountedIn = row.CountedIn is { } count ? AsBackground(count) : null };

    // Each fold is a part, except in a long stretch between the first one, the first doubtful one, the longest one and the last ones.
    private static IEnumerable<Fold[]> Parts(List<Fold> folds)
    {
        var doubtful = folds.Find(fold => fold.Steps.Exists(step => step.IsDoubtful));
        var longest = folds.MaxBy(fold => fold.Steps.Count);
        int begin = 0;
        for (int end = 1; end <= folds.Count; end++)
        {
            if (!StandsAlone(end - 1) && !StandsAlone(end))
                continue;
            foreach (var part in folds[begin..end].Chunk(end - begin < MiddleMin ? 1 : end - begin))
                yield return part;
            begin = end;
        }

        bool StandsAlone(int i) => i == 0 || i >= folds.Count - LastFolds || folds[i] == doubtful || folds[i] == longest;
    }

    private IEnumerable<Evidence> InFull(List<OperationStep> steps, int depth)
    {
        var text = new StepText(words, _folding);
        var folds = _folding.Exactly(steps);
        if (folds.Count > FullFoldsMax)
            yield return Summary([.. folds.SkipLast(FullFoldsMax).SelectMany(fold => fold.Steps)], depth);
        foreach (var fold in folds.TakeLast(FullFoldsMax))
            yield return AtDepth(text.Of(fold), depth);
    }

    private static Evidence AtDepth(Evidence row, int depth) =>
        depth == 0 ? row : row with { Text = $"in its handler, {row.Text}", Depth = depth, Kind = FactKind.Circumstance };

    // What the handlers have done for earlier calls is history.
    private IEnumerable<Evidence> HandlerRows(List<OperationStep> steps, int depth, bool isLast)
    {
        if (depth > DepthMax)
            return [];
        var calls = steps.Select(step => step.Call).OfType<TracedCall>().Where(call => !IsFollowed(call)).ToList();
        var servers = calls.SelectMany(_steps.OfHandlers).OrderBy(step => step.Event.Id).GroupBy(step => step.Event.Node);
        var rows = servers.SelectMany(server => RowsOfServer([.. server], depth));
        bool isCurrent = isLast && calls.FindLast(call => call.Receive is not null) is { } last && _steps.OfHandlers(last).Any();
        return isCurrent ? rows : rows.Select(AsBackground);
    }

    // One call of a round to several peers says nothing about the others.
    private List<Evidence> RowsOfServer(List<OperationStep> steps, int depth)
    {
        bool hasRounds = steps.DistinctBy(step => (step.Event.At, step.Event.Type)).Count() < steps.Count;
        if (!hasRounds || _folding.ByFate(steps).Count <= 2)
            return Rows(steps, depth);
        return [AsBackground(Summary(steps, depth))];
    }

    private Evidence Summary(List<OperationStep> steps, int depth) =>
        AtDepth(new StepText(words, _folding).Summary(steps), depth) with { InFull = InFull(steps, depth) };

    // Of several reads, one that has found half a file says most, and then the one with the latest write.
    private IEnumerable<Evidence> WriterRows(List<OperationStep> steps, bool isLast)
    {
        var reads = steps.Where(step => step.IsOfPart || step.Writes.Any(write => write.Activity != step.Event.Activity));
        if (reads.MaxBy(step => (step.IsOfPart, step.Writes[0].Id)) is not { } read)
            return [];
        string reader = words.Name(read.Event.Node);
        if (read.Call is not null)
        {
            var put = new StepText(words, _folding).Of(new Fold([[_steps.At(read.Writes[0])]]));
            put = put with { Details = [$"{reader} finds this value at {Wording.When(read.Reply ?? read.Event)}"] };
            return [isLast ? put with { Kind = FactKind.LastWrite } : AsBackground(put) with { Kind = FactKind.Circumstance }];
        }

        var rows = read.Writes.Select(write => new Evidence($"{write.Kind}s {write.Text}", write)).ToList();
        if (!read.IsOfPart)
            return isLast ? [AsBackground(rows[0])] : [];
        var part = rows[^1] with { Sequel = $"; {reader} uses the file before the rest is written", Kind = FactKind.Loss };
        return rows.SkipLast(1).Where(rename => rename.Event.Activity != read.Event.Activity).Prepend(part);
    }
}
