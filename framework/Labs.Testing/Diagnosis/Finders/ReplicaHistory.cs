using System.Runtime.InteropServices;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>The sequence of states that one replicated state machine went through during one incarnation of its server, from a start to the
/// next crash. Comparing these sequences reveals replicas that differ at the same log index.</summary>
/// <remarks>Each state is reduced to a hash of the machine's fields. A student's server need not execute a command as soon as it gets it,
/// so its state at an index may be provisional. <see cref="QueuesCommands"/> and <see cref="DelaysCommands"/> detect such designs, so that
/// the comparison can allow for them. For example, a server gets indexes 5 and 6 together, and executes both afterwards. Its machine then
/// seems not to change at index 5, and to change twice at index 6.</remarks>
internal sealed class ReplicaHistory
{
    // For each hash, the step of the last state with that hash.
    private readonly Dictionary<ulong, int> _lastStepIndexes = [];

    /// <param name="stepIndexes">The incarnation's steps in order, at least one. A step is the changes that the node's code made without a
    /// pause.</param>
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
    /// <param name="isQueued">Whether the server queues commands. Then, of a batch of indexes that arrive at the same instant, only the
    /// last has its final state, so the others are skipped.</param>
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
