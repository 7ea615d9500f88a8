namespace Labs.Testing;

/// <summary>Makes the rows of an operation's steps, each with the steps of its handlers and the write that it has read.</summary>
internal sealed class CallTree(RunIndex index, Wording words)
{
    private const int DepthMax = 2;
    private const int RowsOfHandler = 4;
    private const int CharactersOfRow = 56;
    private const int FoldsTriedMax = 12;
    private const int FullFoldsMax = 1000;

    private readonly OperationSteps _steps = new(index);
    private readonly Folding _folding = new();

    /// <summary>The calls whose handlers other rows follow.</summary>
    public Predicate<TracedCall> IsFollowed { get; init; } = _ => false;

    /// <summary>Returns the rows of some steps. Those of the steps themselves take about this many rows of a small terminal.</summary>
    public List<Evidence> Rows(List<OperationStep> steps, int rowsMax) => Rows(steps, rowsMax, depth: 0);

    /// <summary>Returns one brief row for calls of one type.</summary>
    public Evidence Row(List<OperationStep> steps) => new StepText(words, _folding) { IsBrief = true }.Of(new Fold([steps]));

    private static Evidence AsBackground(Evidence row) => row with { Relevance = Relevance.Background };

    private static int CountIn(List<Fold> folds) => folds.Sum(fold => fold.Steps.Count);

    private static int RowsOf(Evidence row) => row.Lines.Prepend(row.Text).Sum(line => (line.Length / CharactersOfRow) + 1);

    // The rows are in the order in which they get room.
    private List<Evidence> Rows(List<OperationStep> steps, int rowsMax, int depth)
    {
        var folds = Shown(steps, rowsMax);
        var text = new StepText(words, _folding) { IsBrief = depth > 0 || folds.Exists(fold => fold.Lines.Count > 1) };
        List<Evidence> own = [];
        List<Evidence> summaries = [];
        List<Evidence> others = [];
        foreach (var (part, fold) in WithGaps(steps, folds))
        {
            bool isLast = part[^1] == steps[^1];
            if (fold is null)
            {
                summaries.Add(Summary(part, depth));
                continue;
            }

            own.Insert(0, AtDepth(text.Of(fold), depth) with { InFull = InFull(part, depth) });
            others.AddRange(HandlerRows(part, depth + 1, isLast));
            others.AddRange(WriterRows(part, isLast));
        }

        return [.. own, .. summaries, .. others.DistinctBy(row => row.Event.Id)];
    }

    // Fates say more than types, unless they leave too little room for the steps.
    private List<Fold> Shown(List<OperationStep> steps, int rowsMax)
    {
        var byFate = Fitting(_folding.ByFate(steps), rowsMax);
        if (4 * CountIn(byFate) >= 3 * steps.Count)
            return byFate;
        var byType = Fitting(_folding.ByType(steps), rowsMax);
        return CountIn(byType) > CountIn(byFate) ? byType : byFate;
    }

    // The last steps are nearest to the failure, and the first doubtful one may have changed what the later ones find.
    private List<Fold> Fitting(List<Fold> folds, int room)
    {
        var doubtful = folds.Where(fold => fold.Steps.Exists(step => step.IsDoubtful)).Take(1);
        var text = new StepText(words, _folding) { IsBrief = true };
        HashSet<Fold> kept = [];
        foreach (var fold in folds.TakeLast(1).Union(doubtful).Union(folds.TakeLast(FoldsTriedMax).Reverse()))
        {
            int rows = RowsOf(text.Of(fold));
            if (kept.Count > 0 && rows > room)
                break;
            kept.Add(fold);
            room -= rows;
        }

        return folds.FindAll(kept.Contains);
    }

    // Lists all steps in parts. The steps between two folds are a part without a fold.
    private static IEnumerable<(List<OperationStep> Steps, Fold? Fold)> WithGaps(List<OperationStep> steps, List<Fold> folds)
    {
        int next = 0;
        foreach (var fold in folds)
        {
            int first = steps.IndexOf(fold.Steps[0], next);
            if (first > next)
                yield return (steps[next..first], null);
            yield return (fold.Steps, fold);
            next = first + fold.Steps.Count;
        }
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
            return Rows(steps, RowsOfHandler, depth);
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
            put = put with { Details = [$"{reader} finds this value at {Wording.When(read.Event)}"] };
            return [isLast ? put with { Kind = FactKind.LastWrite } : AsBackground(put) with { Kind = FactKind.Circumstance }];
        }

        var rows = read.Writes.Select(write => new Evidence($"{write.Kind}s {write.Text}", write)).ToList();
        if (!read.IsOfPart)
            return isLast ? [AsBackground(rows[0])] : [];
        var part = rows[^1] with { Sequel = $"; {reader} uses the file before the rest is written", Kind = FactKind.Loss };
        return rows.SkipLast(1).Where(rename => rename.Event.Activity != read.Event.Activity).Prepend(part);
    }
}
