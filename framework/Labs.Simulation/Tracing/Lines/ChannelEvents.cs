using System.Reflection;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Adds a note to the trace when a student's code may lose an item of a <c>Channel</c>, so that a report can explain a stuck
/// run.</summary>
/// <remarks>There are two usual mistakes. Code abandons a read, for example after a timeout, and reads again; the abandoned read then
/// swallows the next item. Or a <c>TryWrite</c> fails, and the code ignores that. Instrumentation in the submission reports reads and
/// failed writes to this class.</remarks>
internal sealed class ChannelEvents(Kernel kernel)
{
    // The key is the channel's ChannelReader.
    private readonly ConditionalWeakTable<object, LastRead> _lastReads = [];

    // The virtual time, in ticks, of each line's latest failed TryWrite.
    private readonly Dictionary<(Incarnation Node, SourceLine Line), long> _lastFailedWrites = [];

    /// <summary>Records that a line is about to read from a channel.</summary>
    public void RecordRead(object reader, SourceLine line)
    {
        var lastRead = _lastReads.GetValue(reader, _ => new LastRead());
        // Several pending reads can be legitimate: different activities (chains of awaits) may share a channel, and one activity may start
        // a pool of workers in the same instant. Only a read by the same activity at a later time is suspicious.
        bool isSameActivityLater = lastRead.Activity == Activities.Current && lastRead.At < kernel.Now;
        if (!lastRead.IsJudged && HasWaitingRead(reader))
        {
            lastRead.IsJudged = true;
            if (isSameActivityLater)
                Note(EventVariant.SecondRead, "reads from a channel while its earlier read still waits", line);
        }

        lastRead.Activity = Activities.Current;
        lastRead.At = kernel.Now;
    }

    /// <summary>Records that a line's <c>TryWrite</c> returned false, at most once per node, line and instant.</summary>
    public void RecordFailedWrite(SourceLine line)
    {
        if (kernel.Current is not { } node || _lastFailedWrites.GetValueOrDefault((node, line), defaultValue: -1) == kernel.Now)
            return;
        _lastFailedWrites[(node, line)] = kernel.Now;
        Note(EventVariant.RefusedItem, "TryWrite returns false, because the channel is full or closed", line);
    }

    // Adds the note to the trace as an event of the running node. The diagnosis of a stuck run finds the note by its variant.
    private void Note(EventVariant variant, string text, SourceLine line)
    {
        if (!kernel.IsOver)
            kernel.Current?.Record(EventKind.Note, text, new Origin(line, Caller: null), note => note with { Variant = variant });
    }

    // No public API tells whether a read is pending, so this inspects private fields of .NET's channels. If .NET renames them, the note is
    // never recorded, and StallTests fails.
    private static bool HasWaitingRead(object reader) => Field(Field(reader, "_parent"), "_blockedReadersHead") is not null;

    private static object? Field(object? owner, string name) =>
        owner?.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(owner);

    // The activity and the virtual time, in ticks, of the latest read from a channel.
    private sealed class LastRead
    {
        public int Activity { get; set; }

        public long At { get; set; }

        /// <summary>Whether two reads have ever been pending together. Only the first such overlap can become a note.</summary>
        public bool IsJudged { get; set; }
    }
}
