using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Records where the entries and snapshots of a replicated log come from, so that a report can follow a server's state back to the
/// server that proposed the entry or made the snapshot.</summary>
/// <remarks>
/// <para>They travel in the student's messages and on the student's disks, in formats that Labs doesn't know. So the suite reports both
/// ends of the journey, and this class matches them within a group of servers: an entry by its index and term, and a snapshot by its
/// content. Each report becomes a note in the trace.</para>
/// <para>A crashed node's code may run on for a moment. What it reports then is ignored.</para>
/// </remarks>
internal sealed class ReplicationRecorder(Kernel kernel)
{
    // The values of the two dictionaries are the numbers of notes.
    private readonly Dictionary<(string Group, int Index, int Term), int> _proposals = [];
    private readonly Dictionary<(SimulatedNode Node, int Index), int> _arrivals = [];
    private readonly List<MadeSnapshot> _made = [];

    public void RecordProposal(SimulatedNode node, int index, int term)
    {
        if (Running(node) is not { } live)
            return;
        _proposals[(node.Group, index, term)] = live.Record(
            EventKind.Note, $"proposes index {index} in term {term}", addDetails: note => note with { Variant = EventVariant.Proposal });
    }

    /// <summary>Returns the number of the note about an entry's proposal; <see cref="Trace.NoEvent"/> if there is none.</summary>
    public int ProposalOf(SimulatedNode node, int index, int term) => _proposals.GetValueOrDefault((node.Group, index, term));

    /// <summary>Returns the number of the last note in which a node got a snapshot of an index; <see cref="Trace.NoEvent"/> if there is
    /// none.</summary>
    public int ArrivalOf(SimulatedNode node, int index) => _arrivals.GetValueOrDefault((node, index));

    /// <summary>Records that a node has made a snapshot, and returns the object whose disposal ends the call that stores it.</summary>
    public IDisposable? RecordSnapshot(SimulatedNode node, int index, ReadOnlySpan<byte> snapshot)
    {
        if (Running(node) is not { } live)
            return null;
        // The save that follows needs the same line, so put it back.
        var sources = kernel.LineRecorders!.Sources;
        var origin = sources.TakeEffectOrigin();
        sources.SetEffectOrigin(origin);
        ulong content = MessageCodec.Hash(snapshot);
        string value = FieldText.OfCommand(snapshot);
        int number = live.Record(EventKind.Note, $"makes a snapshot of index {index}", origin, note =>
            note with { Variant = EventVariant.SnapshotMade, Type = $"{index}", Value = value, Content = content });
        _made.Add(new MadeSnapshot(node, index, content, number));
        kernel.FieldRecorder?.AddSuiteCall(number);
        // End the step here, or its changes so far would be placed at the call that follows.
        kernel.FieldRecorder?.Record(node);
        return new StoringCall(kernel, live, number);
    }

    /// <summary>Records that a node gets a snapshot, and returns the note's number.</summary>
    public int RecordArrival(SimulatedNode node, int index, ReadOnlySpan<byte> snapshot)
    {
        if (Running(node) is not { } live)
            return Trace.NoEvent;
        ulong content = MessageCodec.Hash(snapshot);
        // A bug may have changed the bytes or the index on the way, so one of the two suffices. Several servers may have made the very same
        // snapshot. Then prefer the node's own, which it finds on its disk after a restart, and otherwise the first.
        var made = _made.Where(one => one.Node.Group == node.Group && (one.Content == content || one.Index == index))
            .OrderBy(one => (one.Content != content, one.Index != index, one.Node != node))
            .FirstOrDefault();
        return _arrivals[(node, index)] = live.Record(EventKind.Note, $"gets a snapshot of index {index}", addDetails: note =>
            note with { Variant = EventVariant.SnapshotArrives, Type = $"{index}", Content = content, WrittenIn = made?.Event ?? 0 });
    }

    private Incarnation? Running(SimulatedNode node) => kernel.ActingNode is { } live && live.Node == node ? live : null;

    private sealed record MadeSnapshot(SimulatedNode Node, int Index, ulong Content, int Event);

    // A method without a result leaves no Exit event. The method that stores a snapshot is called from inside other code of the node, so
    // without a marked end, all that this code does afterwards would count as the method's work.
    private sealed class StoringCall(Kernel kernel, Incarnation live, int note) : IDisposable
    {
        public void Dispose()
        {
            // The call has an Enter event only if the method is the student's.
            if (!live.IsAlive || kernel.Trace.Find(note + 1) is not { Event: EventKind.Enter } entry)
                return;
            kernel.FieldRecorder?.EndCall(live.Node, entry.Id);
            kernel.Trace.Amend(entry.Id, call => call with { Wait = new WaitDetail { Event = kernel.Trace.NextNumber - 1 } });
        }
    }
}
