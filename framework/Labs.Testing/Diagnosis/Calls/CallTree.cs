using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Builds the part of a failure report that shows what an operation did: its calls and file accesses (its <i>actions</i>), what
/// the handlers of those calls did in turn, and who wrote the data that it read.</summary>
/// <remarks>
/// <para>An operation can make thousands of calls, so the list is condensed in two stages. First, <see cref="ActionFolder"/> merges
/// repeated actions into <i>folds</i>, and <see cref="ActionRowBuilder"/> words each fold as one row. For example, 50 requests to a server
/// that is down, followed by a request that is answered, give two rows.</para>
/// <para>Second, a long run of folds in the middle of the list forms a <i>stretch</i>. Its rows share one summary row,
/// <see cref="Evidence.SummaryRow"/>, which replaces them if the report would be too long. In the other direction,
/// <see cref="Evidence.VerboseRows"/> holds the less condensed rows for a verbose report.</para>
/// <para>A row's <c>Relevance</c> and <c>Kind</c> decide how the report treats it. <c>Background</c> rows are dropped if space is short. A
/// <c>Loss</c> or a <c>LastWrite</c> can rank as a cause of the failure, and a <c>Circumstance</c> can't. The last fold is nearest to the
/// failure, so the rows related to it count for more. The tests are in <c>CallTreeTests</c>.</para>
/// </remarks>
internal sealed class CallTree(RunIndex index, PhraseFormatter words)
{
    // How many levels of nested handlers get rows: those that the operation called, those that they called, and so on.
    private const int HandlerDepthMax = 2;

    // With more folds than this, FoldsOf tries a coarser folding.
    private const int FoldsByOutcomeMax = 6;

    // Must be at least 1, because a stretch is closed only by a later fold that stands alone.
    private const int LastFoldsOutsideStretch = 3;

    // Must be at least 2, because Rows takes a group of one for a single fold.
    private const int FoldsInStretchMin = 4;

    // If a server's handlers broadcast, and need more folds than this, they get a single summary row instead.
    private const int BroadcastFoldsMax = 2;

    // In a verbose report, one row expands to at most this many folds. Any earlier folds share a summary row.
    private const int VerboseFoldsMax = 1000;

    private readonly ActionExtractor _extractor = new(index);
    private readonly ActionFolder _folder = new();

    /// <summary>Selects the calls whose handlers are described elsewhere in the report, and so get no rows here.</summary>
    public Predicate<TracedCall> IsShownElsewhere { get; init; } = _ => false;

    /// <summary>Returns the rows of the actions, latest first, followed by the rows of their handlers and of the writes that they
    /// read.</summary>
    /// <remarks>The order matters: to shorten a report, <see cref="RowLimit"/> drops background rows from the end of the list.</remarks>
    /// <param name="depth">How deeply the actions are nested: 0 for the operation's own, 1 for those of a handler that it called.</param>
    public List<Evidence> Rows(List<OperationAction> actions, int depth = 0)
    {
        var folds = FoldsOf(actions);
        var rowBuilder = new ActionRowBuilder(words, _folder);
        List<Evidence> foldRows = [];
        List<Evidence> relatedRows = [];
        foreach (var group in Groups(folds))
        {
            if (group is [var fold])
            {
                bool isLastFold = fold == folds[^1];
                foldRows.Add(RowOf(fold));
                relatedRows.AddRange([.. HandlerRows(fold.Actions, depth + 1, isLastFold), .. WriterRows(fold.Actions, isLastFold)]);
                continue;
            }

            var summary = Summary([.. group.SelectMany(member => member.Actions)], depth);
            foldRows.AddRange(group.Select(member => RowOf(member) with { SummaryRow = summary }));
            // The builder shortens a repeated request to "the same Get". The next row must not refer back like that, because the summary
            // may replace this stretch.
            rowBuilder.ForgetLastRequest();
        }

        foldRows.Reverse();
        return [.. foldRows, .. relatedRows.DistinctBy(row => row.Event.Id)];

        Evidence RowOf(ActionFold fold) =>
            AtDepth(rowBuilder.RowOf(fold), depth) with { VerboseRows = VerboseRows(fold.Actions, depth) };
    }

    /// <summary>Returns a single row for calls of one type from one node, including what became of them.</summary>
    public Evidence Row(IEnumerable<TracedCall> calls) =>
        new ActionRowBuilder(words, _folder).RowOf(new ActionFold([[.. calls.Select(_extractor.OfCall)]]));

    /// <summary>Returns a key that is equal for calls with the same kind of request and the same outcome.</summary>
    public object OutcomeKeyOf(TracedCall call) => _folder.OutcomeKeyOf(_extractor.OfCall(call));

    private static Evidence AsBackground(Evidence row) =>
        row with { Relevance = Relevance.Background, SummaryRow = row.SummaryRow is { } summary ? AsBackground(summary) : null };

    // Usually a change of outcome starts a new fold. But random message loss breaks a retry loop into many short folds. In that case, fold
    // by the type of request alone, if that gives fewer folds.
    private List<ActionFold> FoldsOf(List<OperationAction> actions)
    {
        var byOutcome = _folder.FoldByOutcome(actions);
        if (byOutcome.Count <= FoldsByOutcomeMax)
            return byOutcome;
        var byType = _folder.FoldByRequestType(actions);
        return byType.Count < byOutcome.Count ? byType : byOutcome;
    }

    // Splits the folds into groups, each of which is either a stretch or a single fold. The most informative folds stand alone: the first,
    // the last few, the longest, and the first with an uncertain effect (such as a request that arrived but got no reply). The folds
    // between two of these form a stretch if there are enough of them. For example, ten folds may give groups of 1, 6, 1, 1 and 1.
    private static List<ActionFold[]> Groups(List<ActionFold> folds)
    {
        var firstUncertain = folds.Find(fold => fold.Actions.Exists(action => action.HasUncertainEffect));
        var longest = folds.MaxBy(fold => fold.Actions.Count);
        List<ActionFold[]> groups = [];
        List<ActionFold> between = [];
        foreach (var (i, fold) in folds.Index())
        {
            bool standsAlone = i == 0 || i >= folds.Count - LastFoldsOutsideStretch || fold == firstUncertain || fold == longest;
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

    // The rows for a verbose report, in which only identical actions are folded. It is an iterator, so the work is done only on demand.
    private IEnumerable<Evidence> VerboseRows(List<OperationAction> actions, int depth)
    {
        var rowBuilder = new ActionRowBuilder(words, _folder);
        var folds = _folder.FoldIdentical(actions);
        if (folds.Count > VerboseFoldsMax)
            yield return Summary([.. folds.SkipLast(VerboseFoldsMax).SelectMany(fold => fold.Actions)], depth);
        foreach (var fold in folds.TakeLast(VerboseFoldsMax))
            yield return AtDepth(rowBuilder.RowOf(fold), depth);
    }

    // Indents a handler's row, and makes it mere context. The operation's own rows (depth 0) are left as they are.
    private static Evidence AtDepth(Evidence row, int depth) =>
        depth == 0 ? row : row with { Text = $"in its handler, {row.Text}", Depth = depth, Kind = FactKind.Circumstance };

    // Describes what the handlers of a fold's calls did, server by server. These rows are background unless this is the last fold, and the
    // handler of its last delivered request made a call or accessed a file.
    private IEnumerable<Evidence> HandlerRows(List<OperationAction> actions, int depth, bool isLastFold)
    {
        if (depth > HandlerDepthMax)
            return [];
        var calls = actions.Select(action => action.Call).OfType<TracedCall>().Where(call => !IsShownElsewhere(call)).ToList();
        var servers = calls.SelectMany(_extractor.OfHandlers).OrderBy(action => action.Event.Id).GroupBy(action => action.Event.Node);
        var rows = servers.SelectMany(server => RowsOfServer([.. server], depth));
        bool isRelevant = isLastFold && calls.FindLast(call => call.Receive is not null) is { } last && _extractor.OfHandlers(last).Any();
        return isRelevant ? rows : rows.Select(AsBackground);
    }

    // Calls of one type at the same instant are taken to be a broadcast. Showing some calls of a broadcast would say nothing about the
    // others, so broadcasts that need many rows are only counted.
    private List<Evidence> RowsOfServer(List<OperationAction> actions, int depth)
    {
        bool hasBroadcasts = actions.DistinctBy(action => (action.Event.At, action.Event.Type)).Count() < actions.Count;
        if (!hasBroadcasts || _folder.FoldByOutcome(actions).Count <= BroadcastFoldsMax)
            return Rows(actions, depth);
        return [AsBackground(Summary(actions, depth))];
    }

    private Evidence Summary(List<OperationAction> actions, int depth) =>
        AtDepth(new ActionRowBuilder(words, _folder).SummaryRow(actions), depth) with { VerboseRows = VerboseRows(actions, depth) };

    // Shows who wrote the data that a fold's actions read from other activities (logical threads). Only one read is explained: a use of a
    // half-written file if there is any, and otherwise the read of the most recent write. An action's Writes are latest first: for a file,
    // any renames and then the write; for a call, just the request that wrote the value.
    private IEnumerable<Evidence> WriterRows(List<OperationAction> actions, bool isLastFold)
    {
        var reads = actions.Where(action => action.UsesPartialFile || action.Writes.Any(write => write.Activity != action.Event.Activity));
        if (reads.MaxBy(action => (action.UsesPartialFile, action.Writes[0].Id)) is not { } read)
            return [];
        if (read.Call is not null)
            return [StoreWriteRow(read, isLastFold)];
        if (read.UsesPartialFile)
            return UnfinishedFileRows(read);
        return isLastFold ? [AsBackground(FileRow(read.Writes[0]))] : [];
    }

    // A call has read a value from a store that the test suite provides. This describes the request that wrote the value.
    private Evidence StoreWriteRow(OperationAction read, bool isLastFold)
    {
        var row = new ActionRowBuilder(words, _folder).RowOf(new ActionFold([[_extractor.OfSend(read.Writes[0])]])) with
        {
            Details = [$"{words.NameNode(read.Event.Node)} finds this value at {PhraseFormatter.FormatTime(read.Reply ?? read.Event)}"],
        };
        return isLastFold ? row with { Kind = FactKind.LastWrite } : AsBackground(row) with { Kind = FactKind.Circumstance };
    }

    // Describes the write of a file that was used while only half written, and any renames of that file by others in between.
    private IEnumerable<Evidence> UnfinishedFileRows(OperationAction read)
    {
        string suffix = $"; {words.NameNode(read.Event.Node)} uses the file before the rest is written";
        var renames = read.Writes.SkipLast(1).Where(rename => rename.Activity != read.Event.Activity);
        return [FileRow(read.Writes[^1]) with { TextSuffix = suffix, Kind = FactKind.Loss }, .. renames.Select(FileRow)];
    }

    private static Evidence FileRow(TraceEvent writeOrRename) => new($"{writeOrRename.Kind}s {writeOrRename.Text}", writeOrRename);
}
