using System.Runtime.InteropServices;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>The states that the state machine of one incarnation has gone through, each as a hash.</summary>
internal sealed class MachineLife
{
    private readonly Dictionary<ulong, int> _lastStepIndexes = [];

    /// <param name="compared">The paths that make up a state.</param>
    public MachineLife(FieldHistory fields, IReadOnlyList<int> stepIndexes, IReadOnlySet<int> compared)
    {
        // The first step has only the differences from the previous incarnation.
        ulong hash = HashOf(fields.Before(stepIndexes[0]), compared);
        foreach (int stepIndex in stepIndexes)
        {
            var step = fields.Steps[stepIndex];
            List<int> changed = [.. step.Changes.Keys.Where(compared.Contains)];
            // The hash is the XOR of all values, so a step replaces only those that it changes.
            hash ^= HashOf(fields.Before(stepIndex), changed) ^ HashOf(fields.After(stepIndex), changed);
            var previous = States.LastOrDefault();
            if (previous?.LogIndex == step.Applied && changed.Count == 0)
                continue;
            bool isAtSameIndex = previous?.LogIndex == step.Applied && step.Applied > 0;
            IsQueued |= isAtSameIndex && previous!.IsChange;
            IsDelayed |= isAtSameIndex && previous!.At < step.At;
            bool isChange = changed.Count > 0 && !step.IsStart;
            States.Add(new MachineState(this, stepIndex, step.At, step.Applied, hash) { IsChange = isChange });
            _lastStepIndexes[hash] = stepIndex;
        }
    }

    /// <summary>A state for each new index and for each change, oldest first.</summary>
    public List<MachineState> States { get; } = [];

    /// <summary>Whether the machine has ever changed twice at one index, as it does if commands wait in a queue.</summary>
    public bool IsQueued { get; }

    /// <summary>Whether the machine has ever changed some time after it got its index.</summary>
    public bool IsDelayed { get; }

    /// <summary>Whether the machine ever has a state; if a step is given, only the time after it counts.</summary>
    public bool Reaches(ulong hash, int afterStepIndex = -1) => _lastStepIndexes.GetValueOrDefault(hash, -1) > afterStepIndex;

    /// <summary>Lists the last state at each index. If commands are queued, only the last index of a batch has its final state.</summary>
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
            if (state.TextOf(path) is { } text)
                hash ^= MessageCodec.Hash(MemoryMarshal.AsBytes($"{path} {text}".AsSpan()));
        }

        return hash;
    }
}

/// <summary>The state of a machine from one step on.</summary>
/// <param name="LogIndex">The index of the log that the suite has last passed to the machine; 0 if there is none.</param>
internal sealed record MachineState(MachineLife Life, int StepIndex, TimeSpan At, int LogIndex, ulong Hash)
{
    /// <summary>Whether its fields differ from those of the state before it.</summary>
    public bool IsChange { get; init; }
}
