namespace Labs.Testing;

/// <summary>Compares the state machines of one group of servers, log index by log index, to find where the replicas first
/// diverge.</summary>
/// <remarks>
/// <para>Two machines that have both been given the commands up to index 7 must have equal fields. But a correct server may execute a
/// command some time after it receives it, so a difference is excused if either machine may not have executed its commands yet. Removing an
/// excuse can make a report blame correct code.</para>
/// <para>A <i>life</i> (<see cref="ReplicaHistory"/>) is the sequence of a machine's states from one start of its server to the next crash,
/// so a restarted server is also compared with its former self. States are compared by hash. A <c>StepIndex</c> orders the states of all
/// servers in time, whereas a <c>LogIndex</c> is a position in the replicated log.</para>
/// </remarks>
/// <param name="comparedPaths">The values (paths of <see cref="FieldHistory"/>) that make up the replicated state.</param>
internal sealed class ReplicaComparison(FailureScene scene, IEnumerable<string> servers, IReadOnlySet<int> comparedPaths)
{
    private readonly List<ReplicaHistory> _lives = [.. servers.SelectMany(server => LivesOf(server, scene.Fields, comparedPaths))];

    /// <summary>Finds the first state that contradicts an earlier one at the same index; returns null if there is none.</summary>
    public DivergentStates? FirstDivergence()
    {
        // SettledStates yields a life's last state at each log index. If commands wait in a queue, it yields only the last state of each
        // batch that arrives at one instant. All servers run the same code, so a queue that shows in one life is assumed for all lives.
        bool isQueued = _lives.Exists(life => life.QueuesCommands);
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

    // Splits a server's steps (recorded changes of its fields) into lives. A summary step is skipped, because it lumps together everything
    // that changed after the recording ran out of room.
    private static IEnumerable<ReplicaHistory> LivesOf(string server, FieldHistory fields, IReadOnlySet<int> comparedPaths) =>
        fields.StepIndexesOf(server).Where(stepIndex => !fields.Steps[stepIndex].IsSummary)
            .GroupBy(stepIndex => fields.Steps[stepIndex].Incarnation, (_, life) => new ReplicaHistory(fields, [.. life], comparedPaths));

    private bool IsExcused(MachineState state, MachineState other) =>
        IsInterrupted(state) || IsInterrupted(other) || IsOnlyBehind(state, other) || IsOnlyBehind(other, state);

    // A machine that executes its commands with a delay goes through the right states, only later. So a slow machine is excused if it later
    // reaches the state of the fast machine, or is stopped on its way there. This applies only if some machine of the group has been seen
    // to change at a later time than it was given a command (DelaysCommands).
    private bool IsOnlyBehind(MachineState slow, MachineState fast) => _lives.Exists(life => life.DelaysCommands)
        && (slow.History.Reaches(fast.Hash, afterStepIndex: slow.StepIndex) || StopsWhileCatchingUp(slow, fast));

    // A slow machine may crash, or receive a snapshot, before it has caught up. It still counts as merely behind if its state first
    // occurred in the group before the fast machine's state did, and if all its remaining states occur in other lives, too.
    private bool StopsWhileCatchingUp(MachineState slow, MachineState fast)
    {
        bool isOlder = FirstStepIndexOf(slow.Hash) < FirstStepIndexOf(fast.Hash);
        var otherLives = _lives.FindAll(life => life != slow.History);
        var remaining = slow.History.States.SkipWhile(state => state.StepIndex < slow.StepIndex);
        return isOlder && remaining.All(state => otherLives.Exists(life => life.Reaches(state.Hash)));
    }

    private int FirstStepIndexOf(ulong hash) =>
        _lives.Min(life => life.States.Find(state => state.Hash == hash)?.StepIndex ?? int.MaxValue);

    // Whether the machine may have been given a command without getting the chance to execute it. There are two cases:
    // - The recording ended at the instant of this state, and only the log index had advanced (IsChange is false). FullAt is the time at
    //   which the recording ran out of room, if it did.
    // - The server crashed or was paused right after this state, at the same instant.
    private bool IsInterrupted(MachineState state)
    {
        var step = scene.Fields.Steps[state.StepIndex];
        bool isAtEndOfRecording = step.At == (scene.Fields.Log.FullAt ?? scene.Index.Events[^1].At) && !state.IsChange;
        var halts = scene.Index.ConditionsOf(step.Node).Where(condition => condition.IsDown || condition.IsPaused);
        return isAtEndOfRecording || halts.Any(halt => halt.Since.At == step.At && halt.Since.Id >= step.Event);
    }
}

/// <summary>Two unequal states at the same log index, in the order in which the run reached them.</summary>
internal sealed record DivergentStates(MachineState Earlier, MachineState Later);
