using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Decides which line of the submission a reply's event names.</summary>
/// <remarks>A reply is sent only after its handler has returned, so its line is attached to the reply object. Usually that is the line that
/// created or last changed the object. But a server may store a reply, and send it for a later request, for which that line hasn't run.
/// Such a reply gets the line that returns it instead.</remarks>
internal sealed class ReplyOrigins(Kernel kernel)
{
    private readonly ConditionalWeakTable<object, Entry> _entries = [];

    public void RecordCreation(object reply, Origin maker) =>
        _entries.AddOrUpdate(reply, new Entry(maker, kernel.Now, Activities.Current, kernel.Trace.Activities.Newest));

    /// <summary>Records that a line sets a field of an object, which need not be a reply.</summary>
    public void RecordWrite(object owner, string file, int line)
    {
        // An object initializer belongs to the line that created the object, whose caller is known.
        if (_entries.TryGetValue(owner, out _) && OriginOf(owner)?.Line != new SourceLine(file, line))
            RecordCreation(owner, new Origin(new SourceLine(file, line), Caller: null));
    }

    /// <summary>Records that a line returns a reply. Of nested methods that pass a stored reply on, the innermost keeps it.</summary>
    public void RecordReturn(object reply, SourceLine line)
    {
        if (OriginOf(reply) is null)
            RecordCreation(reply, new Origin(line, Caller: null));
    }

    /// <summary>Returns the line behind a reply; null if it is unknown, or didn't run for the request that is being handled.</summary>
    public Origin? OriginOf(object reply)
    {
        if (!_entries.TryGetValue(reply, out var entry))
            return null;
        // Each request begins an activity, with a higher number than all before it. Another activity may have made the reply for this
        // handler just now, as when it completes a task for which the handler has been waiting.
        bool isMadeForWaiter = entry.At == kernel.Now && entry.NewestActivity >= Activities.Current;
        return entry.Activity == Activities.Current || isMadeForWaiter ? entry.Origin : null;
    }

    private sealed record Entry(Origin Origin, long At, int Activity, int NewestActivity);
}
