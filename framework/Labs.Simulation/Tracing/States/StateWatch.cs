namespace Labs.Simulation;

/// <summary>Records changes of the nodes' states in the trace.</summary>
internal sealed class StateWatch(Trace trace)
{
    private readonly List<Func<SimulatedNode, IEnumerable<StateValue>?>> _stateReaders = [];
    private readonly List<Func<SimulatedNode, object, IEnumerable<StateValue>?>> _messageReaders = [];
    private readonly Dictionary<(int Node, string Name, bool IsOwn), string> _known = [];
    private readonly OrderedDictionary<(string Node, string Name), StateValue> _wholeValues = [];

    /// <summary>The newest values that have more than their text.</summary>
    public IReadOnlyList<FinalValue> FinalValues => [.. _wholeValues.Select(last => new FinalValue(last.Key.Node, last.Value))];

    public void Add(Func<SimulatedNode, IEnumerable<StateValue>?> read) => _stateReaders.Add(read);

    public void Add(Func<SimulatedNode, object, IEnumerable<StateValue>?> read) => _messageReaders.Add(read);

    /// <summary>Records the state that a message shows of its sender or receiver.</summary>
    public void RecordFromMessage(SimulatedNode node, object message)
    {
        if (node.Kernel.IsTraced && _messageReaders.Count > 0)
            Note(node, _messageReaders.SelectMany(read => read(node, message) ?? []));
    }

    /// <summary>Records the state of a node after its code has run.</summary>
    public void Record(SimulatedNode node)
    {
        if (node.Live?.Shown is { } shown)
            Note(node, shown.Read());
        if (node.IsRunning && _stateReaders.Count > 0)
            Note(node, _stateReaders.SelectMany(read => read(node) ?? []));
    }

    private void Note(SimulatedNode node, IEnumerable<StateValue> state)
    {
        var changed = Changed(node, state);
        if (changed.Count > 0)
            trace.RecordState(node.Kernel.Now, node.Address, node.Incarnation, changed);
    }

    /// <summary>Records from which other nodes a node is cut off, after a fault or its end.</summary>
    public void NoteCut(SimulatedNode node, int fault)
    {
        var others = node.World.Network.CutFrom(node);
        string text = string.Join(' ', others.Select(other => other.Arrow + other.Address));
        if (Changed(node, [new StateValue("cut off from", text, StateRole.Cut)]) is not [_] changed)
            return;
        trace.Record(TraceEvent.Of(node.World.Now, node.Address, EventKind.State, "") with
        {
            Cause = fault,
            State = changed,
            CutOff = [.. others.Select(other => other.Address)],
        });
    }

    private List<StateValue> Changed(SimulatedNode node, IEnumerable<StateValue> state)
    {
        var changed = new List<StateValue>();
        foreach (var value in state)
        {
            // The suite and the node's code may show different values under one name.
            var key = (node.Index, value.Name, value.Role == StateRole.Own);
            if (value.Role != StateRole.Own)
                KeepWhole(node, value);
            if (value.Text == _known.GetValueOrDefault(key, ""))
                continue;
            _known[key] = value.Text;
            // A copy of a growing set in each event would fill the memory.
            changed.Add(value with { Whole = null, Elements = null });
        }

        return changed;
    }

    private void KeepWhole(SimulatedNode node, StateValue value)
    {
        if (value is { Whole: null, Elements: null })
            _wholeValues.Remove((node.Address, value.Name));
        else
            _wholeValues[(node.Address, value.Name)] = value;
    }
}
