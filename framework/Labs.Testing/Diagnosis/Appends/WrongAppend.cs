using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>An append that explains a wrong read, because the read lacks the appended text or contains it too often.</summary>
/// <remarks>
/// <para>For example, if clients append "[1]" and "[2]", then the second append is <i>missing</i> from a later read of "[1]", and
/// <i>doubled</i> in a read of "[1][2][2]". The failure report then follows that text through the servers' fields.</para>
/// <para>Both cases compare two counts from <see cref="KeyWrites"/>. <c>TimesWritten</c> counts the writes of a text, and is at least 1.
/// <c>CountCopies</c> counts the text in a value, except inside a longer write's text, as "1;" is inside "11;".</para>
/// </remarks>
/// <param name="Text">The appended text.</param>
/// <param name="BeginEventId">The number of the trace event with which the append began.</param>
/// <param name="EndEventId">The number of the trace event with which it returned; 0 if it hasn't returned.</param>
/// <param name="Writes">The puts and appends of the same key that began before the read returned.</param>
/// <param name="ReadValue">The value that the wrong read returned.</param>
internal sealed record WrongAppend(string Text, int BeginEventId, int EndEventId, KeyWrites Writes, string ReadValue)
{
    /// <summary>The groups of nodes that form the service. A scenario may start several services, which use the same keys.</summary>
    public required IReadOnlySet<string> Groups { get; init; }

    /// <summary>Whether the read contains the text more often than clients have written it. If not, the append is missing.</summary>
    public bool IsDoubled => Writes.CountCopies(Text, ReadValue) > Writes.TimesWritten(Text);

    /// <summary>Whether no other write of the key has the same text. Only then can a copy of the text be traced to this append.</summary>
    public bool IsUnique => Writes.TimesWritten(Text) == 1;

    // An append that hasn't returned need not have taken effect, so it can't be missing.
    private bool IsMissing => EndEventId > 0 && Writes.CountCopies(Text, ReadValue) < Writes.TimesWritten(Text);

    /// <summary>Returns the append that explains the failing read; null if there is none, or if no read has failed.</summary>
    /// <remarks>A doubled append is preferred to a missing one.</remarks>
    public static WrongAppend? FindIn(FailureScene scene)
    {
        // The events of a client's operation have its key in Type.
        if (scene.Operation is not { IsRead: true, Begin.Type: { } key, End: { Operation.Value: { } valueRead } end } get)
            return null;
        var ofKey = scene.Index.Operations.Where(operation => operation.Begin.Type == key && operation.Begin.Id < end.Id);
        var groups = scene.Index.GroupsInServiceOf(end.Node);
        var writes = new KeyWrites([.. ofKey.Where(write => write.IsWrite && groups.Contains(TracedEvents.GroupOf(write.Begin.Node)))]);

        // Usually the check of the clients' history has already picked the append, and marked it with a Conflict event. That event survives
        // even if a long trace drops the append's own events. Its Call is the ID of the append's begin, and its Cause is the ID of the
        // append's return.
        var marks = scene.Index.Events.Where(mark => mark.Event == EventKind.Conflict && mark.Type == key && TextOf(mark) is not null);
        List<WrongAppend> marked = [.. marks.Select(mark => Create(mark, mark.Call, mark.Cause))];
        if (marked.Count > 0 || scene.Formatter.TraceHasGaps)
            return marked.Find(append => append.IsDoubled) ?? marked.Find(append => append.IsMissing);

        // A scenario that only compares the read with an expected value marks no append. So test every append. This needs all writes of the
        // key, which is why a trace with gaps (dropped events) never gets here.
        var appends = writes.All.Where(write => TextOf(write.Begin) is not null)
            .Select(write => Create(write.Begin, write.Begin.Id, write.End?.Id ?? 0))
            .ToList();
        return appends.Find(append => append.IsDoubled)
            ?? appends.Find(append => append is { IsUnique: true, IsMissing: true } && append.MustBeSeenBy(get));

        WrongAppend Create(TraceEvent append, int began, int ended) =>
            new(TextOf(append)!, began, ended, writes, valueRead) { Groups = groups };
    }

    /// <summary>Returns the text of the first append that began after this one had returned, and that the read contains; null if there is
    /// none.</summary>
    /// <remarks>It serves to find the server that stored a later append without this one. Use it only for a missing append, which has
    /// always returned.</remarks>
    public string? FindNextText() => Writes.All.Where(write => write.Begin.Id > EndEventId).Select(write => TextOf(write.Begin))
        .FirstOrDefault(text => text is not null && Writes.CountCopies(text, ReadValue) > 0);

    // Returns null if the event is not about an append, or if the append's text is empty.
    private static string? TextOf(TraceEvent happened) =>
        happened.Operation is { Kind: nameof(OperationKind.Append), Value: [_, ..] text } ? text : null;

    // The read must contain the append if the append returned before the read began, and no put can have overwritten it. For a put that
    // hasn't returned, End is null, so the comparison is false, as it should be.
    private bool MustBeSeenBy(TracedOperation get) => EndEventId < get.Begin.Id
        && Writes.All.TrueForAll(write => write.Begin.Operation!.Kind != nameof(OperationKind.Put) || write.End?.Id < BeginEventId);
}
