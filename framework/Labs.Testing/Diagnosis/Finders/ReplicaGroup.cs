namespace Labs.Testing;

/// <summary>Compares the state machines of all incarnations of one group's servers, index by index.</summary>
internal sealed class ReplicaGroup
{
    private readonly RunIndex _index;
    private readonly FieldHistory _fields;
    private readonly List<MachineLife> _lives = [];

    public ReplicaGroup(FailureScene scene, IEnumerable<string> servers, IReadOnlySet<int> compared)
    {
        _index = scene.Index;
        _fields = scene.Fields;
        foreach (string server in servers)
        {
            var stepIndexes = _fields.StepIndexesOf(server).Where(stepIndex => !_fields.Steps[stepIndex].IsSummary);
            foreach (var life in stepIndexes.GroupBy(stepIndex => _fields.Steps[stepIndex].Incarnation))
                _lives.Add(new MachineLife(_fields, [.. life], compared));
        }
    }

    /// <summary>Finds the first state that differs from an earlier one at the same index; returns null if there is none.</summary>
    public Parting? FirstParting()
    {
        bool isQueued = _lives.Exists(life => life.IsQueued);
        Dictionary<int, List<MachineState>> earlier = [];
        foreach (var state in _lives.SelectMany(life => life.SettledStates(isQueued)).OrderBy(state => state.StepIndex))
        {
            earlier.TryAdd(state.Index, []);
            var others = earlier[state.Index];
            if (others.Find(other => other.Hash != state.Hash && !IsBehind(state, other) && !IsBehind(other, state)) is { } different)
                return new Parting(different, state);
            others.Add(state);
        }

        return null;
    }

    // A server may execute a command some time after it got it. Its machine then goes through the right states, only later.
    private bool IsBehind(MachineState slow, MachineState fast)
    {
        if (IsInterrupted(slow))
            return true;
        if (!_lives.Exists(life => life.IsDelayed))
            return false;
        if (slow.Life.Reaches(fast.Hash, after: slow.StepIndex))
            return true;
        // It may crash, or get a snapshot, before it has caught up.
        var others = _lives.FindAll(life => life != slow.Life);
        var fromNowOn = slow.Life.States.SkipWhile(state => state.StepIndex < slow.StepIndex);
        bool isOlder = FirstStepIndexOf(slow.Hash) < FirstStepIndexOf(fast.Hash);
        return isOlder && fromNowOn.All(state => others.Exists(life => life.Reaches(state.Hash)));
    }

    private int FirstStepIndexOf(ulong hash) =>
        _lives.Min(life => life.States.Find(state => state.Hash == hash)?.StepIndex ?? int.MaxValue);

    // Whether the server or the recording stopped at that instant, perhaps before the command was executed.
    private bool IsInterrupted(MachineState state)
    {
        var step = _fields.Steps[state.StepIndex];
        bool isAtEnd = step.At == (_fields.Log.FullAt ?? _index.Events[^1].At) && !state.IsChange;
        var halts = _index.ConditionsOf(step.Node).Where(condition => condition.IsDown || condition.IsPaused);
        return isAtEnd || halts.Any(halt => halt.Since.At == step.At && halt.Since.Id >= step.Event);
    }
}

/// <summary>Two different states at the same index.</summary>
internal sealed record Parting(MachineState Earlier, MachineState Later);
