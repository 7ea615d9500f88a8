using System.Reflection;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Notes the two usual ways in which a node's code loses an item of a channel.</summary>
internal sealed class ChannelEvents(Kernel kernel)
{
    private readonly ConditionalWeakTable<object, Reading> _readings = [];
    private readonly Dictionary<(Incarnation Node, SourceLine Line), long> _lastRefusals = [];

    /// <summary>Records that a line is about to read from a channel.</summary>
    public void Read(object reader, SourceLine line)
    {
        var reading = _readings.GetValue(reader, _ => new Reading());
        // Different activities may well queue at one channel, and so may a pool of workers that starts together.
        bool isRepeated = reading.Activity == Activities.Current && reading.At < kernel.Now;
        if (!reading.IsJudged && HasWaitingRead(reader))
        {
            reading.IsJudged = true;
            if (isRepeated)
                Note(EventVariant.SecondRead, "reads from a channel while its earlier read still waits", line);
        }

        reading.Activity = Activities.Current;
        reading.At = kernel.Now;
    }

    public void Refuse(SourceLine line)
    {
        if (kernel.Current is not { } node || _lastRefusals.GetValueOrDefault((node, line), -1) == kernel.Now)
            return;
        _lastRefusals[(node, line)] = kernel.Now;
        Note(EventVariant.RefusedItem, "TryWrite returns false, because the channel is full or closed", line);
    }

    private void Note(EventVariant variant, string text, SourceLine line)
    {
        if (!kernel.IsOver)
            kernel.Current?.Record(EventKind.Note, text, new Origin(line, null), note => note with { Variant = variant });
    }

    // No public member tells this. If the base library renames these fields, the note is missing, and StallTests fails.
    private static bool HasWaitingRead(object reader) => Field(Field(reader, "_parent"), "_blockedReadersHead") is not null;

    private static object? Field(object? owner, string name) =>
        owner?.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(owner);

    // The last read of a channel.
    private sealed class Reading
    {
        public int Activity { get; set; }

        public long At { get; set; }

        /// <summary>Whether two reads have already waited together. Only the first time can become a note.</summary>
        public bool IsJudged { get; set; }
    }
}
