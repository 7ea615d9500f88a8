namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Traces the value that a get returned back to the writes (puts and appends) that produced it.</summary>
/// <remarks>
/// <para>In asynchronous mode (part C), a failover may lose some writes, and the checks of the randomized test need to know which. Each
/// text that this test writes begins with '[', so a value can be split into <i>pieces</i>, one per write. For example, if the appends of
/// "[1]", "[2]" and "[3]" have returned, and a get then returns "[1][3]", two writes were kept and "[2]" was lost.</para>
/// <para>An operation's <c>Value</c> is the text that it wrote or read. <c>Called</c> and <c>Returned</c> are times. <c>Returned</c> is
/// null while the operation is pending, which makes every &lt; comparison with it false.</para>
/// <para><c>Kept</c> and <c>Lost</c> hold only what is certain. If several writes have the same text, a value that contains the text
/// doesn't show which of them survived, so they count as neither kept nor lost.</para>
/// </remarks>
/// <param name="Get">A get that has returned.</param>
/// <param name="Kept">The writes that the value contains, in the order of its pieces.</param>
/// <param name="Lost">The writes that returned before the get began, are missing from the value, and can't have been overwritten.</param>
internal sealed record Reading(ClientOperation Get, IReadOnlyList<ClientOperation> Kept, IReadOnlyList<ClientOperation> Lost)
{
    /// <summary>Analyzes all gets that have returned, and fails the run at a value that no order of the writes can produce.</summary>
    /// <remarks>A key is skipped if its values can't be split into one piece per write. That happens only if someone has edited the
    /// test's generated steps by hand.</remarks>
    public static IEnumerable<Reading> AnalyzeGets(ClientHistory history)
    {
        var writes = history.Operations.Where(operation => operation.Kind != OperationKind.Get).ToLookup(write => write.Key);
        return history.Operations
            .Where(get => get is { Kind: OperationKind.Get, Returned: not null, Value: not null } && writes[get.Key].All(IsOnePiece))
            .Select(get => Of(history, get, [.. writes[get.Key].Where(write => write.Called < get.Returned)]));
    }

    public override string ToString() => Describe(Get);

    // "writes" are the writes to the get's key that began before the get returned.
    private static Reading Of(ClientHistory history, ClientOperation get, List<ClientOperation> writes)
    {
        var pieces = Split(get.Value!);
        var writesByText = writes.ToLookup(write => write.Value!);
        CheckPieces(history, get, pieces, writesByText);
        List<ClientOperation> kept = [.. pieces.Where(piece => writesByText[piece].Count() == 1).SelectMany(piece => writesByText[piece])];
        CheckOrder(history, get, kept);

        // If the value starts with a put, that put may have overwritten a missing write. So the write counts as lost only if it began after
        // every put with that first text had returned.
        var basePuts = pieces.Take(1).SelectMany(piece => writesByText[piece]).Where(write => write.Kind == OperationKind.Put).ToList();
        var shown = pieces.ToHashSet();
        var missing = writes.Where(write => write.Returned < get.Called && !shown.Contains(write.Value!));
        return new Reading(get, kept, [.. missing.Where(write => basePuts.TrueForAll(put => put.Returned < write.Called))]);
    }

    // Each piece must come from a write, and must not occur more often than it was written. history.Unsafe fails the run; its arguments
    // are the message, a name that selects the rule and the hints to cite, and the operations to highlight.
    private static void CheckPieces(
        ClientHistory history, ClientOperation get, List<string> pieces, ILookup<string, ClientOperation> writesByText)
    {
        foreach (var (piece, times) in pieces.CountBy(piece => piece))
        {
            if (writesByText[piece].LastOrDefault() is { } repeatedWrite && times > writesByText[piece].Count())
                throw history.Unsafe($"{repeatedWrite}, but {Describe(get)}", "done-twice", repeatedWrite, get);
        }

        // Only the first piece can come from a put.
        var isWritten = pieces.TrueForAll(writesByText.Contains);
        var isAppended = pieces.Skip(1).All(piece => writesByText[piece].Any(write => write.Kind == OperationKind.Append));
        if (!isWritten || !isAppended)
            throw history.Unsafe($"{Describe(get)}, which no order of the writes can produce", "wrong-answer", get);
    }

    // The pieces must respect real time: a write that returned before another write began can't come after that write in the value.
    private static void CheckOrder(ClientHistory history, ClientOperation get, List<ClientOperation> kept)
    {
        var latestStart = TimeSpan.MinValue;
        foreach (var write in kept)
        {
            if (write.Returned < latestStart)
                throw history.Unsafe(
                    $"{write} before an earlier part of the value was written, but {Describe(get)}", "hole", write, get);
            if (write.Called > latestStart)
                latestStart = write.Called;
        }
    }

    // Whether a write's text can be recognized in any value. A put's text is always at the start of the value, so it needs no bracket.
    private static bool IsOnePiece(ClientOperation write) =>
        Split(write.Value!) is [var piece] && (write.Kind == OperationKind.Put || piece.StartsWith('['));

    // For example, "a[1][2]" gives "a", "[1]" and "[2]".
    private static List<string> Split(string value)
    {
        var parts = value.Split('[');
        return [.. parts.Take(1).Where(part => part.Length > 0), .. parts.Skip(1).Select(part => $"[{part}")];
    }

    private static string Describe(ClientOperation get) => $"{get} and is told \"{get.Value}\"";
}
