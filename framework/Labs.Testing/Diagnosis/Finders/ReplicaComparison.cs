namespace Labs.Testing;

/// <summary>Finds the first log index at which two replicas of a state machine have different states.</summary>
/// <remarks>
/// <para>Two machines that have executed the commands up to index 5 must have equal fields. But the recording shows only when a machine was
/// <i>given</i> a command, and a correct server may execute it later. So a difference can be innocent. Let S4, S5 and S6 be the right
/// states after the commands 4, 5 and 6. A correct machine can be recorded with S4 at index 5 in three ways:</para>
/// <para>1. A queue. It gets 5 and 6 at one instant, and then executes both. Two changes at one index (6) set <c>QueuesCommands</c>. Then
/// only the last index of each such batch is compared.</para>
/// <para>2. A delay. It gets 5 at 1.0 s and 6 at 1.1 s, and executes 5 at 1.2 s. A change later than the arrival of the current index sets
/// <c>DelaysCommands</c>. Then <see cref="IsOnlyBehind"/> excuses a machine that merely lags.</para>
/// <para>3. An interruption. It gets 5, and crashes at once. <see cref="IsInterrupted"/> excuses that.</para>
/// <para>A <i>life</i> is a machine's sequence of states from one start of its server to the next crash. Lives are compared, so a restarted
/// server is also compared with its former self. A state's <c>StepIndex</c> is its position in time among the states of all servers.</para>
/// <para>Removing an excuse can make a report blame correct code, and widening one can hide a real divergence. <c>StateFactTests</c> has
/// cases of both equal and diverging machines.</para>
/// </remarks>
/// <param name="comparedPaths">The values (paths of <see cref="FieldHistory"/>) that make up the replicated state.</param>
internal sealed class ReplicaComparison(FailureScene scene, IEnumerable<string> servers, IReadOnlySet<int> comparedPaths)
{
    private readonly List<ReplicaHistory> _lives = [.. servers.SelectMany(server => LivesOf(server, scene.Fields, comparedPaths))];

    /// <summary>Finds the first state that contradicts an earlier one at the same index; returns null if there is none.</summary>
    public DivergentStates? FirstDivergence()
    {
        // All servers run the same code, so if one life shows a queue, assume it for all.
        bool isQueued = _lives.Exists(life => life.QueuesCommands);
        Dictionary<int, List<MachineState>> earlierByLogIndex = [];
        // Compare only settled states: a machine's last state at each index, by which it has had the most time to execute the command.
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

    // A machine with a delay goes through the right states, only later. So the slow machine (S4 at index 5) is excused if it later reaches
    // the state of the fast machine (S5), or if it seems to be on its way there.
    private bool IsOnlyBehind(MachineState slow, MachineState fast) => _lives.Exists(life => life.DelaysCommands)
        && (slow.History.Reaches(fast.Hash, afterStepIndex: slow.StepIndex) || LagsOnCommonPath(slow, fast));

    // The slow machine may never reach S5: it may crash first, or a snapshot may take it straight to S6. Neither event is tested for.
    // Instead, two signs are taken to mean that the machine is behind, and not wrong:
    // - Its state is the older one: S4 first occurred in the group before S5 did.
    // - Every state that it has from then on also occurs in another life. A machine that has really diverged usually has states of its own.
    private bool LagsOnCommonPath(MachineState slow, MachineState fast)
    {
        bool isOlder = FirstStepIndexOf(slow.Hash) < FirstStepIndexOf(fast.Hash);
        var otherLives = _lives.FindAll(life => life != slow.History);
        var remaining = slow.History.States.SkipWhile(state => state.StepIndex < slow.StepIndex);
        return isOlder && remaining.All(state => otherLives.Exists(life => life.Reaches(state.Hash)));
    }

    private int FirstStepIndexOf(ulong hash) =>
        _lives.Min(life => life.States.Find(state => state.Hash == hash)?.StepIndex ?? int.MaxValue);

    // Whether the machine may have been given a command without getting the chance to execute it.
    private bool IsInterrupted(MachineState state)
    {
        var step = scene.Fields.Steps[state.StepIndex];
        // The index has advanced but the fields have not changed, and the recording ends at this instant. It ends with the run, or earlier
        // if it ran out of room (FullAt).
        bool isAtEndOfRecording = step.At == (scene.Fields.Log.FullAt ?? scene.Index.Events[^1].At) && !state.IsChange;
        // Or the server crashed or was paused at this instant, and after this state. Since is the event of the crash or pause.
        var crashesAndPauses = scene.Index.ConditionsOf(step.Node).Where(condition => condition.IsDown || condition.IsPaused);
        return isAtEndOfRecording || crashesAndPauses.Any(halt => halt.Since.At == step.At && halt.Since.Id >= step.Event);
    }
}

/// <summary>Two unequal states at the same log index, in the order in which the run reached them.</summary>
internal sealed record DivergentStates(MachineState Earlier, MachineState Later);
