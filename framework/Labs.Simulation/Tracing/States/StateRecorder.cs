namespace Labs.Simulation;

/// <summary>Records in the trace how each node's state changes, so that a report can show such events as a change of leader.</summary>
/// <remarks>
/// <para>The state is a set of named values. They come from functions that the suite (the lab's tests) or the student's code has
/// registered, and from the network's partitions. This class compares each value's text with the last one recorded, and records only the
/// differences.</para>
/// <para>The functions run only in a traced run, which must match the untraced one. So reading a value must not change the run.</para>
/// </remarks>
internal sealed class StateRecorder(Trace trace)
{
    private readonly List<Func<SimulatedNode, IEnumerable<StateValue>?>> _stateReaders = [];
    private readonly List<Func<SimulatedNode, object, IEnumerable<StateValue>?>> _messageReaders = [];

    // The last recorded text of each value, by the node's index. A missing entry counts as empty, so an initially empty value is skipped.
    private readonly Dictionary<(int Node, string Name, bool IsOwn), string> _lastTexts = [];
    private readonly OrderedDictionary<(string Node, string Name), StateValue> _wholeValues = [];

    /// <summary>The latest of the suite's values that have an unabridged form, by which a stall's report compares servers.</summary>
    /// <remarks>That form is <see cref="StateValue.Whole"/> for a long text, and <see cref="StateValue.Elements"/> for a set. Trace events
    /// omit both.</remarks>
    public IReadOnlyList<FinalValue> FinalValues => [.. _wholeValues.Select(last => new FinalValue(last.Key.Node, last.Value))];

    /// <summary>Registers a function that reads a node's values, or returns null if it has none for that node.</summary>
    public void Add(Func<SimulatedNode, IEnumerable<StateValue>?> read) => _stateReaders.Add(read);

    /// <summary>Registers a function that infers a node's values from a message, for labs that can't inspect the node itself.</summary>
    public void Add(Func<SimulatedNode, object, IEnumerable<StateValue>?> read) => _messageReaders.Add(read);

    /// <summary>Records the state that a message reveals about its sender, or about the receiver of a reply.</summary>
    public void RecordFromMessage(SimulatedNode node, object message)
    {
        if (node.Kernel.IsTraced && _messageReaders.Count > 0)
            Note(node, _messageReaders.SelectMany(read => read(node, message) ?? []));
    }

    /// <summary>Records how a node's state has changed after its code has run.</summary>
    public void Record(SimulatedNode node)
    {
        // Shown holds the values that the student's code has registered with INode.Show.
        if (node.LiveIncarnation?.Shown is { } shown)
            Note(node, shown.Read());
        if (node.IsRunning && _stateReaders.Count > 0)
            Note(node, _stateReaders.SelectMany(read => read(node) ?? []));
    }

    // Trace.RecordState attaches the changes to the event that triggered the node's code, such as a request's arrival, or adds a new event.
    private void Note(SimulatedNode node, IEnumerable<StateValue> state)
    {
        var changed = TakeChanges(node, state);
        if (changed.Count > 0)
            trace.RecordState(node.Kernel.Now, node.Address, node.Incarnation, changed);
    }

    /// <summary>Records which nodes a node is cut off from, if that has changed.</summary>
    /// <param name="fault">The number of the trace event that began or ended the network fault.</param>
    public void RecordCut(SimulatedNode node, int fault)
    {
        var cutPeers = node.World.Network.ListCutPeers(node);
        // Each peer's Arrow gives the direction of a one-way cut, and is empty if both directions are cut.
        string text = string.Join(' ', cutPeers.Select(other => other.Arrow + other.Address));
        if (TakeChanges(node, [new StateValue("cut off from", text, StateRole.Cut)]) is not [_] changed)
            return;
        trace.Record(TraceEvent.Of(node.World.Now, node.Address, EventKind.State, "") with
        {
            Cause = fault,
            State = changed,
            CutOff = [.. cutPeers.Select(other => other.Address)],
        });
    }

    // Returns the values whose text has changed, and remembers them as recorded. The caller must therefore put them into the trace.
    private List<StateValue> TakeChanges(SimulatedNode node, IEnumerable<StateValue> state)
    {
        var changed = new List<StateValue>();
        foreach (var value in state)
        {
            // The suite and the student's code (the role Own) may use the same name for different values.
            var key = (node.Index, value.Name, value.Role == StateRole.Own);
            if (value.Role != StateRole.Own)
                UpdateWholeValue(node, value);
            if (value.Text == _lastTexts.GetValueOrDefault(key, ""))
                continue;
            _lastTexts[key] = value.Text;
            // Keep only the text. A copy of a growing set in every event would exhaust the memory.
            changed.Add(value with { Whole = null, Elements = null });
        }

        return changed;
    }

    private void UpdateWholeValue(SimulatedNode node, StateValue value)
    {
        if (value is { Whole: null, Elements: null })
            _wholeValues.Remove((node.Address, value.Name));
        else
            _wholeValues[(node.Address, value.Name)] = value;
    }
}
