namespace Labs.Checking.Replicas;

/// <summary>Checks the final state of an eventually consistent service: all replicas must hold the same data, with no confirmed write lost
/// and nothing invented.</summary>
/// <remarks>Call these methods only after the replicas have had time to converge. A write that its client never saw confirmed may be
/// present or absent, as long as all replicas agree. The messages name each server by its index in the list of replicas. Each check takes
/// time proportional to the size of the data.</remarks>
public static class Convergence
{
    /// <summary>Checks a grow-only set, to which clients add elements but never remove them.</summary>
    /// <param name="replicas">The elements on each replica.</param>
    /// <param name="confirmed">The elements whose addition the service confirmed to a client.</param>
    /// <param name="attempted">All elements that any client tried to add, including the confirmed ones.</param>
    /// <returns>A sentence about the first problem, without a full stop; <see langword="null"/> if all replicas hold the same elements,
    /// nothing is lost and nothing is invented.</returns>
    public static string? ProblemOfSet(
        IReadOnlyList<IReadOnlyCollection<string>> replicas, IReadOnlySet<string> confirmed, IReadOnlySet<string> attempted)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        ArgumentNullException.ThrowIfNull(confirmed);
        ArgumentNullException.ThrowIfNull(attempted);
        HashSet<string>[] sets = [.. replicas.Select(replica => replica.ToHashSet())];
        var onAnyReplica = sets.SelectMany(set => set).ToHashSet();
        for (int i = 0; i < sets.Length; i++)
        {
            if (sets[i].Count != replicas[i].Count)
                return $"server {i} returns an element twice";
            if (replicas[i].FirstOrDefault(element => !attempted.Contains(element)) is { } invented)
                return $"server {i} has {OperationText.Quote(invented)}, which no client added";
            if (confirmed.FirstOrDefault(element => !sets[i].Contains(element)) is { } lost)
                return $"server {i} lacks {OperationText.Quote(lost)}, whose addition was confirmed";
            if (sets[i].Count < onAnyReplica.Count)
            {
                string element = onAnyReplica.First(element => !sets[i].Contains(element));
                int owner = Array.FindIndex(sets, set => set.Contains(element));
                return $"server {i} lacks {OperationText.Quote(element)}, which server {owner} has";
            }
        }

        return null;
    }

    /// <summary>Checks one key of a last-writer-wins store, in which each put gets a number, its <i>stamp</i>, and the highest stamp
    /// wins.</summary>
    /// <param name="replicas">The key's value and stamp on each replica; there must be at least one replica. A deleted key has the value
    /// <see langword="null"/>, and a key that was never put has stamp 0.</param>
    /// <param name="puts">All puts of the key, each with its stamp as <see cref="Operation.Version"/> if its client knows it.</param>
    /// <returns>A sentence about the first problem, without a full stop; <see langword="null"/> if all replicas hold the same put, and no
    /// confirmed put has a higher stamp.</returns>
    public static string? ProblemOfKey(IReadOnlyList<(string? Value, long Stamp)> replicas, IReadOnlyCollection<Operation> puts)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        var (value, stamp) = replicas[0];
        for (int i = 1; i < replicas.Count; i++)
        {
            if (replicas[i] != replicas[0])
                return $"server {i} has {Describe(replicas[i], value)}, but server 0 has {Describe(replicas[0], replicas[i].Value)}";
        }

        // The replicas agree. No confirmed put may have a higher stamp than theirs. An uncertain put, whose client never learned the
        // outcome, is exempt, because it may have been lost.
        if (puts.Where(put => !put.IsUncertain).MaxBy(put => put.Version) is { } newest && newest.Version > stamp)
            return $"all servers have {Describe(replicas[0], newest.Value)}, but {OperationText.Quote(newest.Value, value)} was put with stamp {newest.Version}";
        // The value must come from a client's put. The stamp of an uncertain put is unknown, so only its value has to match.
        return stamp == 0 || puts.Any(put => put.Value == value && (put.IsUncertain || put.Version == stamp))
            ? null
            : $"all servers have {Describe(replicas[0])}, which is not a put that any client made";
    }

    // A long value is shortened so that it still shows where it differs from "beside", the other value in the same message.
    private static string Describe((string? Value, long Stamp) found, string? beside = null) =>
        found.Stamp == 0 ? "nothing" : $"{OperationText.Quote(found.Value, beside)} with stamp {found.Stamp}";
}
