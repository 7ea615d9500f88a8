using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Decides which line of the submission a reply's event names.</summary>
/// <remarks>
/// <para>A reply is sent only after its handler has returned, so its line is attached to the reply object. Usually that is the line that
/// created or last changed the object. But a server may store a reply, and send it for a later request, for which that line hasn't run.
/// Such a reply gets the line that returns it instead. So one object has a line for each <i>activity</i> (the handling of one request, or a
/// background loop) that has made or returned it.</para>
/// <para>A line passes from one activity to another in only one way, a <i>hand-over</i>. For example, a loop makes a reply, and at once
/// calls <c>done.SetResult(reply)</c> on the task for which the handler is waiting. It is not enough that the handler wakes up at the same
/// instant: after a wait for a lock, the newest reply is that of the lock's previous holder.</para>
/// </remarks>
internal sealed class ReplyOrigins(Kernel kernel)
{
    private readonly ConditionalWeakTable<object, Entry> _entries = [];

    // Counts the calls of SetResult and TrySetResult.
    private long _completions;

    public void RecordCreation(object reply, Origin maker)
    {
        var entry = _entries.GetOrCreateValue(reply);
        entry.Lines[Activities.Current] = maker;
        entry.Offer = OfferOf(maker);
    }

    /// <summary>Records that a line sets a field of an object, which need not be a reply.</summary>
    public void RecordWrite(object owner, string file, int line)
    {
        if (!_entries.TryGetValue(owner, out var entry))
            return;
        var writer = new Origin(new SourceLine(file, line), Caller: null);
        // An object initializer belongs to the line that created the object, whose caller is known.
        if (entry.Lines.GetValueOrDefault(Activities.Current)?.Line == writer.Line)
            return;
        // The write changes the reply for all activities that have yet to send it.
        foreach (int activity in entry.Lines.Keys.ToList())
            entry.Lines[activity] = writer;
        RecordCreation(owner, writer);
    }

    /// <summary>Records that a line returns a reply. Of nested methods that pass a stored reply on, the innermost keeps it.</summary>
    public void RecordReturn(object reply, SourceLine line)
    {
        var entry = _entries.GetOrCreateValue(reply);
        var returner = new Origin(line, Caller: null);
        entry.Lines.TryAdd(Activities.Current, returner);
        // A loop is one activity for all requests, so its own line may be that of an earlier request.
        if (!IsFresh(entry.Offer, completionsSince: 0))
            entry.Offer = OfferOf(returner);
    }

    /// <summary>Records that a line is about to call <c>SetResult</c> or <c>TrySetResult</c>.</summary>
    public void RecordCompletion() => _completions++;

    /// <summary>Records that the running activity waits for a task, through which another activity may hand it a reply.</summary>
    public void Expect(Task? task)
    {
        // No line calls SetResult for an async method's task, or for one with a description, such as that of a remote call.
        if (task is not { IsCompleted: false } || kernel.ActingNode is not { } node || AwaitTracker.IsOfAsyncMethod(task)
            || kernel.WaitRecorders!.Targets.Of(task) != WaitTarget.Unknown
            || task.GetType().GetProperty(nameof(Task<>.Result)) is not { PropertyType.IsClass: true } result)
            return;
        int waiter = Activities.Current;
        kernel.LineRecorders!.Tasks.Watch(node, task, completer =>
        {
            if (completer is not null && result.GetValue(task) is { } reply)
                HandOver(reply, waiter);
        });
    }

    /// <summary>Returns the line behind a reply that the running handler sends, and forgets it; null if it is unknown.</summary>
    public Origin? TakeOriginOf(object reply) =>
        _entries.TryGetValue(reply, out var entry) && entry.Lines.Remove(Activities.Current, out var origin) ? origin : null;

    // Runs in the activity that has just completed the task. If several activities wait for that task, only the first gets the line,
    // because the others are duplicates, for which nothing has run.
    private void HandOver(object reply, int waiter)
    {
        if (!_entries.TryGetValue(reply, out var entry) || !IsFresh(entry.Offer, completionsSince: 1))
            return;
        entry.Lines.TryAdd(waiter, entry.Offer!.Origin);
        entry.Offer = null;
    }

    private Offer OfferOf(Origin origin) => new(origin, kernel.Now, Activities.Current, _completions);

    // A loop may serve several requests at one instant. Once it has completed another task, its reply may be that of another request.
    private bool IsFresh(Offer? offer, int completionsSince) =>
        offer is not null && offer.At == kernel.Now && offer.Activity == Activities.Current
        && _completions - offer.Completions == completionsSince;

    private sealed class Entry
    {
        public Dictionary<int, Origin> Lines { get; } = [];

        /// <summary>The line that a hand-over of the reply would pass on; null if one has already done so.</summary>
        public Offer? Offer { get; set; }
    }

    private sealed record Offer(Origin Origin, long At, int Activity, long Completions);
}
