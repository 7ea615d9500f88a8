using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Condenses the remote calls and file accesses of an operation, of which there may be thousands, into a few rows of a failure
/// report.</summary>
/// <remarks>
/// <para>Each call or file access is an <i>action</i>. <see cref="Rows"/> takes three steps:</para>
/// <list type="number">
/// <item>It merges repeated actions, such as retries, into <i>folds</i>. Each fold gets one row.</item>
/// <item>It groups a long run of folds in the middle of the list into a <i>stretch</i>. The rows of a stretch share one
/// <see cref="Evidence.SummaryRow"/>, which replaces them if the report would be too long.</item>
/// <item>For each fold outside a stretch, it adds rows for what the calls' handlers did, and for who wrote the data that was read. A
/// handler has actions of its own, so this recurses, down to <see cref="HandlerDepthMax"/>.</item>
/// </list>
/// <para>Here are some abridged rows, each with the method that makes it and its <c>Kind</c>:</para>
/// <code>
/// client 1  sends Put to server 1; gets Ok                              StoreWriteRow  LastWrite
///           client 0 finds this value at 5.020 s
/// client 0  sends Get to server 0, 50 times in all; no reply            RowOfFold      Other
/// client 0  sends the same Get to server 1; gets GetReply               RowOfFold      Other
/// server 1    in its handler, sends Confirm to server 2; gets Ok        HandlerRows    Circumstance
/// </code>
/// <para>Two properties decide what becomes of a row. Its <c>Kind</c> says whether it can rank as a cause of the failure: a <c>Loss</c> or
/// a <c>LastWrite</c> can, and the other kinds here can't. Its <c>Relevance</c> says whether it must be shown: a row stays unless it is
/// made <c>Background</c>, which a long report drops. The last fold is nearest to the failure, so the handler and writer rows of earlier
/// folds are mostly background. Check an edit with <c>CallTreeTests</c>.</para>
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
        // The folds share one builder, so that a row can say "the same Get" for the request of the row before. A row outside this
        // sequence needs a builder of its own.
        var rowBuilder = new ActionRowBuilder(words, _folder);
        List<Evidence> foldRows = [];
        List<Evidence> relatedRows = [];
        foreach (var group in Groups(folds))
        {
            if (group is [var fold])
            {
                bool isLastFold = fold == folds[^1];
                foldRows.Add(RowOfFold(fold));
                relatedRows.AddRange([.. HandlerRows(fold.Actions, depth + 1, isLastFold), .. WriterRows(fold.Actions, isLastFold)]);
                continue;
            }

            var summary = Summary([.. group.SelectMany(member => member.Actions)], depth);
            foldRows.AddRange(group.Select(member => RowOfFold(member) with { SummaryRow = summary }));
            // The summary may replace this stretch, so the next row must not refer back to it.
            rowBuilder.ForgetLastRequest();
        }

        foldRows.Reverse();
        // Several folds may have read the same write, which needs only one row.
        return [.. foldRows, .. relatedRows.DistinctBy(row => row.Event.Id)];

        // VerboseRows are the less condensed rows that a verbose report shows in place of this row.
        Evidence RowOfFold(ActionFold fold) =>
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

    // Describes what the handlers of a fold's calls did, server by server.
    private IEnumerable<Evidence> HandlerRows(List<OperationAction> actions, int depth, bool isLastFold)
    {
        if (depth > HandlerDepthMax)
            return [];
        var calls = actions.Select(action => action.Call).OfType<TracedCall>().Where(call => !IsShownElsewhere(call)).ToList();
        var servers = calls.SelectMany(_extractor.OfHandlers).OrderBy(action => action.Event.Id).GroupBy(action => action.Event.Node);
        var rows = servers.SelectMany(server => RowsOfServer([.. server], depth));
        // The rows are background unless this is the last fold, and the handler of its last delivered request has any actions.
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

    // Shows who wrote the data that a fold has read. There are three cases:
    // - A call read a value from a storage server that the suite runs. The row is the request that wrote the value.
    // - A file was used while only half written. That is suspicious in any fold, so its write can rank as a cause.
    // - A complete file was used. Its last write or rename is mere background, and only the last fold gets that row.
    private IEnumerable<Evidence> WriterRows(List<OperationAction> actions, bool isLastFold)
    {
        // Writes lists the events that produced an action's data, latest first. Skip complete data that the reader's own logical thread
        // (activity) produced.
        var reads = actions.Where(action => action.UsesPartialFile || action.Writes.Any(write => write.Activity != action.Event.Activity));
        // Explain only one read: that of a half-written file if there is any, and otherwise that of the most recent write.
        if (reads.MaxBy(action => (action.UsesPartialFile, action.Writes[0].Id)) is not { } read)
            return [];
        if (read.Call is not null)
            return [StoreWriteRow(read, isLastFold)];
        if (read.UsesPartialFile)
            return UnfinishedFileRows(read);
        return isLastFold ? [AsBackground(FileRow(read.Writes[0]))] : [];
    }

    // Describes the request that wrote the value which a call has read. For a call, that request is the only element of Writes.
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

    // For example: "writes out-0". An event's Kind is a verb, here "write" or "rename".
    private static Evidence FileRow(TraceEvent writeOrRename) => new($"{writeOrRename.Kind}s {writeOrRename.Text}", writeOrRename);
}
