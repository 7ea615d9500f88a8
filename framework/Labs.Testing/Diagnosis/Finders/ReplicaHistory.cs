using System.Runtime.InteropServices;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Lists the states that one replica went through between a start and the next crash, so that a failure report can find replicas
/// that differ after the same commands.</summary>
/// <remarks>
/// <para>Each state is a log index and a hash of the state machine's fields. The index says which command the server has been given, but a
/// correct server may execute that command later. Let S5 be the state after command 5. Three correct servers may then record:</para>
/// <code>
/// executes at once   1.0 s: (5, S5) (6, S6)
/// QueuesCommands     1.0 s: (5, S4) (6, S4) (6, S5) (6, S6)    two changes at one index
/// DelaysCommands     1.0 s: (5, S4)    1.2 s: (5, S5)          a change later than its index
/// </code>
/// <para>This class only detects the two patterns, and both can hold at once. <see cref="ReplicaComparison"/> allows for them. For a queue,
/// it has <see cref="SettledStates"/> skip (5, S4). For a delay, it excuses a replica that is behind but later <see cref="Reaches"/> the
/// other's state. Missing a pattern makes the report blame correct code. Run <c>StateFactTests</c> after a change.</para>
/// </remarks>
internal sealed class ReplicaHistory
{
    // For each hash, the step of the last state with that hash.
    private readonly Dictionary<ulong, int> _lastStepIndexes = [];

    /// <param name="stepIndexes">The steps from the server's start to its crash, at least one. A step is the changes that the node's code
    /// made without a pause.</param>
    /// <param name="compared">The values that make up a state, as <i>paths</i>: numbers that identify fields or their parts.</param>
    public ReplicaHistory(FieldHistory fields, IReadOnlyList<int> stepIndexes, IReadOnlySet<int> compared)
    {
        // The first step records only the differences from the previous incarnation, so start from that incarnation's last state.
        ulong hash = HashOf(fields.StateBefore(stepIndexes[0]), compared);
        foreach (int stepIndex in stepIndexes)
        {
            var step = fields.Steps[stepIndex];
            List<int> changed = [.. step.Changes.Keys.Where(compared.Contains)];
            // The hash is the XOR of the hashes of all values, so it can be updated by XORing the old values out and the new values in.
            hash ^= HashOf(fields.StateBefore(stepIndex), changed) ^ HashOf(fields.StateAfter(stepIndex), changed);
            var previous = States.LastOrDefault();
            // Applied is the last log index that the machine has been given, or 0 before the first command.
            if (previous?.LogIndex == step.Applied && changed.Count == 0)
                continue;
            // An unchanged machine was skipped above, so here the same index means that fields have changed.
            bool changesAtSameIndex = previous?.LogIndex == step.Applied && step.Applied > 0;
            QueuesCommands |= changesAtSameIndex && previous!.IsChange;
            DelaysCommands |= changesAtSameIndex && previous!.At < step.At;
            bool isChange = changed.Count > 0 && !step.IsStart;
            States.Add(new MachineState(this, stepIndex, step.At, step.Applied, hash) { IsChange = isChange });
            _lastStepIndexes[hash] = stepIndex;
        }
    }

    /// <summary>The states, oldest first. A new state begins whenever the log index or a compared value changes.</summary>
    public List<MachineState> States { get; } = [];

    /// <summary>Whether the machine has ever changed twice at one index, as it does if commands wait in a queue.</summary>
    public bool QueuesCommands { get; }

    /// <summary>Whether the machine has ever changed at a later virtual time than that at which it reached its current log index.</summary>
    public bool DelaysCommands { get; }

    /// <summary>Whether the machine ever enters the state with this hash. If a step is given, only states entered after that step
    /// count.</summary>
    public bool Reaches(ulong hash, int afterStepIndex = -1) => _lastStepIndexes.GetValueOrDefault(hash, -1) > afterStepIndex;

    /// <summary>Lists the states that can be compared with those of other replicas: the last state at each log index.</summary>
    /// <param name="isQueued">Whether <see cref="QueuesCommands"/> holds for any history of the group, whose servers all run the same code.
    /// If so, of several indexes that arrive at the same instant, only the last is listed.</param>
    public IEnumerable<MachineState> SettledStates(bool isQueued)
    {
        foreach (var (i, state) in States.Index())
        {
            var next = States.ElementAtOrDefault(i + 1);
            bool isSuperseded = next?.LogIndex == state.LogIndex || (isQueued && next?.At == state.At);
            if (state.LogIndex > 0 && !isSuperseded)
                yield return state;
        }
    }

    private static ulong HashOf(NodeState state, IEnumerable<int> paths)
    {
        ulong hash = 0;
        foreach (int path in paths)
        {
            // TextOf is null for a value that doesn't exist in this state, such as a removed item.
            if (state.TextOf(path) is { } text)
                hash ^= MessageCodec.Hash(MemoryMarshal.AsBytes($"{path} {text}".AsSpan()));
        }

        return hash;
    }
}

/// <summary>A state of a replicated state machine, which holds from the given step until the next state.</summary>
/// <param name="LogIndex">The last log index that the test suite has passed to the machine; 0 if there is none.</param>
internal sealed record MachineState(ReplicaHistory History, int StepIndex, TimeSpan At, int LogIndex, ulong Hash)
{
    /// <summary>Whether the fields differ from those of the previous state. It is false if only the log index advanced, and for the start
    /// of an incarnation.</summary>
    public bool IsChange { get; init; }
}
