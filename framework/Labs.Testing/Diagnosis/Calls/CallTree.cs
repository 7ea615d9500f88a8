using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Makes the rows of an operation's actions, each with the actions of its handlers and the write that it has read.</summary>
/// <remarks>
/// <para>A report lists the calls of one operation, <see cref="FailureScene.Followed"/>. <see cref="OperationActions"/> finds these calls
/// and what became of each, <see cref="Folding"/> joins those that repeat, and <see cref="ActionText"/> puts them into words. The
/// explanation of a timeout only chooses calls, and leaves their rows to this folder. <c>CallTreeTests</c> has the cases.</para>
/// <para>For example, a clerk sends 50 requests to a server that is down, and then one that is answered. These are two <i>folds</i>, with
/// one row each. Many folds in the middle of a list form a <i>stretch</i>. Its rows share a summary, <see cref="Evidence.CountedIn"/>,
/// which a long report shows in their place.</para>
/// </remarks>
internal sealed class CallTree(RunIndex index, Wording words)
{
    private const int HandlerDepthMax = 2;
    private const int FoldsByFateMax = 6;
    private const int LastFoldsAlone = 3;
    private const int FoldsInStretchMin = 4;
    private const int BroadcastFoldsMax = 2;
    private const int VerboseFoldsMax = 1000;

    private readonly OperationActions _actions = new(index);
    private readonly Folding _folding = new();

    /// <summary>The calls whose handlers other rows follow.</summary>
    public Predicate<TracedCall> IsFollowed { get; init; } = _ => false;

    /// <summary>Returns the rows of some actions, the latest first, and then the rows of their handlers and of the writes that they read.
    /// Of the background rows, <see cref="RowLimit"/> leaves out the last ones first.</summary>
    /// <param name="depth">The number of handlers between the operation and these actions.</param>
    public List<Evidence> Rows(List<OperationAction> actions, int depth = 0)
    {
        var folds = FoldsOf(actions);
        var text = new ActionText(words, _folding);
        List<Evidence> foldRows = [];
        List<Evidence> relatedRows = [];
        foreach (var group in Groups(folds))
        {
            if (group is [var fold])
            {
                bool isLast = fold == folds[^1];
                foldRows.Add(RowOf(fold));
                relatedRows.AddRange([.. HandlerRows(fold.Actions, depth + 1, isLast), .. WriterRows(fold.Actions, isLast)]);
                continue;
            }

            var summary = Summary([.. group.SelectMany(member => member.Actions)], depth);
            foldRows.AddRange(group.Select(member => RowOf(member) with { CountedIn = summary }));
            // The next row must not refer to a request that may be left out.
            text.ForgetLastRequest();
        }

        foldRows.Reverse();
        return [.. foldRows, .. relatedRows.DistinctBy(row => row.Event.Id)];

        Evidence RowOf(Fold fold) => AtDepth(text.Of(fold), depth) with { InFull = VerboseRows(fold.Actions, depth) };
    }

    /// <summary>Returns one row for a node's calls of one type, with their fates.</summary>
    public Evidence Row(IEnumerable<TracedCall> calls) =>
        new ActionText(words, _folding).Of(new Fold([[.. calls.Select(_actions.OfCall)]]));

    public object OutcomeKeyOf(TracedCall call) => _folding.OutcomeKeyOf(_actions.OfCall(call));

    private static Evidence AsBackground(Evidence row) =>
        row with { Relevance = Relevance.Background, CountedIn = row.CountedIn is { } summary ? AsBackground(summary) : null };

    // Random losses break a loop into many short folds. Then the calls are folded by their type alone, if that gives fewer.
    private List<Fold> FoldsOf(List<OperationAction> actions)
    {
        var byFate = _folding.ByFate(actions);
        if (byFate.Count <= FoldsByFateMax)
            return byFate;
        var byType = _folding.ByType(actions);
        return byType.Count < byFate.Count ? byType : byFate;
    }

    // Cuts the folds into groups, each of which is a stretch or a single fold that stands alone.
    // The first fold, the first doubtful one, the longest one and the last ones stand alone. The folds between two of these form one
    // stretch if they are many, and otherwise stand alone, too. So ten folds may be cut into 1, 6, 1, 1 and 1.
    private static List<Fold[]> Groups(List<Fold> folds)
    {
        var doubtful = folds.Find(fold => fold.Actions.Exists(action => action.IsDoubtful));
        var longest = folds.MaxBy(fold => fold.Actions.Count);
        List<Fold[]> groups = [];
        List<Fold> between = [];
        foreach (var (i, fold) in folds.Index())
        {
            bool standsAlone = i == 0 || i >= folds.Count - LastFoldsAlone || fold == doubtful || fold == longest;
            if (!standsAlone)
            {
                between.Add(fold);
                continue;
            }

            if (between.Count >= FoldsInStretchMin)
                groups.Add([.. between]);
            else
                groups.AddRange(between.Select(single => new[] { single }));
            between.Clear();
            groups.Add([fold]);
        }

        return groups;
    }

    private IEnumerable<Evidence> VerboseRows(List<OperationAction> actions, int depth)
    {
        var text = new ActionText(words, _folding);
        var folds = _folding.Exactly(actions);
        if (folds.Count > VerboseFoldsMax)
            yield return Summary([.. folds.SkipLast(VerboseFoldsMax).SelectMany(fold => fold.Actions)], depth);
        foreach (var fold in folds.TakeLast(VerboseFoldsMax))
            yield return AtDepth(text.Of(fold), depth);
    }

    // Marks the row of a handler's action as such. It becomes a circumstance, so it is never a cause.
    private static Evidence AtDepth(Evidence row, int depth) =>
        depth == 0 ? row : row with { Text = $"in its handler, {row.Text}", Depth = depth, Kind = FactKind.Circumstance };

    // What the handlers have done is background, except in the last fold, if the last call that arrived there has led to an action.
    private IEnumerable<Evidence> HandlerRows(List<OperationAction> actions, int depth, bool isLast)
    {
        if (depth > HandlerDepthMax)
            return [];
        var calls = actions.Select(action => action.Call).OfType<TracedCall>().Where(call => !IsFollowed(call)).ToList();
        var servers = calls.SelectMany(_actions.OfHandlers).OrderBy(action => action.Event.Id).GroupBy(action => action.Event.Node);
        var rows = servers.SelectMany(server => RowsOfServer([.. server], depth));
        bool isCurrent = isLast && calls.FindLast(call => call.Receive is not null) is { } last && _actions.OfHandlers(last).Any();
        return isCurrent ? rows : rows.Select(AsBackground);
    }

    // One call of a broadcast says nothing about the others, so broadcasts that give many folds are only counted.
    private List<Evidence> RowsOfServer(List<OperationAction> actions, int depth)
    {
        bool hasBroadcasts = actions.DistinctBy(action => (action.Event.At, action.Event.Type)).Count() < actions.Count;
        if (!hasBroadcasts || _folding.ByFate(actions).Count <= BroadcastFoldsMax)
            return Rows(actions, depth);
        return [AsBackground(Summary(actions, depth))];
    }

    private Evidence Summary(List<OperationAction> actions, int depth) =>
        AtDepth(new ActionText(words, _folding).Summary(actions), depth) with { InFull = VerboseRows(actions, depth) };

    // Tells who has written what the actions have read. A read of half a file says most, and then the read of the latest write.
    private IEnumerable<Evidence> WriterRows(List<OperationAction> actions, bool isLast)
    {
        var reads = actions.Where(action => action.IsOfPart || action.Writes.Any(write => write.Activity != action.Event.Activity));
        if (reads.MaxBy(action => (action.IsOfPart, action.Writes[0].Id)) is not { } read)
            return [];
        if (read.Call is not null)
            return [WriteInStore(read, isLast)];
        if (read.IsOfPart)
            return UnfinishedFileWrite(read);
        return isLast ? [AsBackground(FileRow(read.Writes[0]))] : [];
    }

    // The request that has written the value which a call has read. Only the write behind the last fold can be a cause.
    private Evidence WriteInStore(OperationAction read, bool isLast)
    {
        var row = new ActionText(words, _folding).Of(new Fold([[_actions.OfSend(read.Writes[0])]])) with
        {
            Details = [$"{words.Name(read.Event.Node)} finds this value at {Wording.When(read.Reply ?? read.Event)}"],
        };
        return isLast ? row with { Kind = FactKind.LastWrite } : AsBackground(row) with { Kind = FactKind.Circumstance };
    }

    // The write of a file that was used too early, and the renames by others in between.
    private IEnumerable<Evidence> UnfinishedFileWrite(OperationAction read)
    {
        string sequel = $"; {words.Name(read.Event.Node)} uses the file before the rest is written";
        var renames = read.Writes.SkipLast(1).Where(rename => rename.Activity != read.Event.Activity);
        return [FileRow(read.Writes[^1]) with { Sequel = sequel, Kind = FactKind.Loss }, .. renames.Select(FileRow)];
    }

    private static Evidence FileRow(TraceEvent writeOrRename) => new($"{writeOrRename.Kind}s {writeOrRename.Text}", writeOrRename);
}
