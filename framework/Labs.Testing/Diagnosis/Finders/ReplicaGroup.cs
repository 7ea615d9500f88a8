namespace Labs.Testing;

/// <summary>Compares the state machines of all incarnations of one group's servers, index by index of the log.</summary>
/// <remarks>For example, two machines that have both got the commands up to index 7 must have equal fields. A difference is excused only if
/// one of them may not have executed these commands yet. A <i>life</i> is the sequence of one incarnation's states.</remarks>
/// <param name="compared">The paths that make up a state.</param>
internal sealed class ReplicaGroup(FailureScene scene, IEnumerable<string> servers, IReadOnlySet<int> compared)
{
    private readonly List<MachineLife> _lives = [.. servers.SelectMany(server => LivesOf(server, scene.Fields, compared))];

    /// <summary>Finds the first state that contradicts an earlier one at the same index; returns null if there is none.</summary>
    public DivergentStates? FirstDivergence()
    {
        // All servers run the same code, so one life with a queue shows that the design has one.
        bool isQueued = _lives.Exists(life => life.IsQueued);
        Dictionary<int, List<MachineState>> earlierByLogIndex = [];
        foreach (var state in _lives.SelectMany(life => life.SettledStates(isQueued)).OrderBy(state => state.StepIndex))
        {
            earlierByLogIndex.TryAdd(state.LogIndex, []);
            var earlier = earlierByLogIndex[state.LogIndex];
            if (earlier.Find(other => other.Hash != state.Hash && !IsExcused(state, other)) is { } contradicted)
                return new DivergentStates(contradicted, state);
            earlier.Add(state);
        }

        return null;
    }

    private static IEnumerable<MachineLife> LivesOf(string server, FieldHistory fields, IReadOnlySet<int> compared) =>
        fields.StepIndexesOf(server).Where(stepIndex => !fields.Steps[stepIndex].IsSummary)
            .GroupBy(stepIndex => fields.Steps[stepIndex].Incarnation, (_, life) => new MachineLife(fields, [.. life], compared));

    private bool IsExcused(MachineState state, MachineState other) =>
        IsInterrupted(state) || IsInterrupted(other) || IsOnlyBehind(state, other) || IsOnlyBehind(other, state);

    // A server may execute a command some time after it got it. Its machine then goes through the right states, only later.
    private bool IsOnlyBehind(MachineState slow, MachineState fast) => _lives.Exists(life => life.IsDelayed)
        && (slow.Life.Reaches(fast.Hash, afterStepIndex: slow.StepIndex) || StopsWhileCatchingUp(slow, fast));

    // A slow machine may crash, or get a snapshot, before it has caught up. Then its state has occurred in the group before that of the
    // fast one, and each of its remaining states occurs in another life, too.
    private bool StopsWhileCatchingUp(MachineState slow, MachineState fast)
    {
        bool isOlder = FirstStepIndexOf(slow.Hash) < FirstStepIndexOf(fast.Hash);
        var otherLives = _lives.FindAll(life => life != slow.Life);
        var remaining = slow.Life.States.SkipWhile(state => state.StepIndex < slow.StepIndex);
        return isOlder && remaining.All(state => otherLives.Exists(life => life.Reaches(state.Hash)));
    }

    private int FirstStepIndexOf(ulong hash) =>
        _lives.Min(life => life.States.Find(state => state.Hash == hash)?.StepIndex ?? int.MaxValue);

    // Whether the server or the recording stopped at that instant, perhaps before the command was executed.
    private bool IsInterrupted(MachineState state)
    {
        var step = scene.Fields.Steps[state.StepIndex];
        bool isAtEnd = step.At == (scene.Fields.Log.FullAt ?? scene.Index.Events[^1].At) && !state.IsChange;
        var halts = scene.Index.ConditionsOf(step.Node).Where(condition => condition.IsDown || condition.IsPaused);
        return isAtEnd || halts.Any(halt => halt.Since.At == step.At && halt.Since.Id >= step.Event);
    }
}

internal sealed record DivergentStates(MachineState Earlier, MachineState Later);
