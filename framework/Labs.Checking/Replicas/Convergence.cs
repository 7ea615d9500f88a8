namespace Labs.Checking.Replicas;

/// <summary>Checks whether replicas hold the right data, after they have had time to agree.</summary>
/// <remarks>The time for each check is proportional to the size of the data.</remarks>
public static class Convergence
{
    /// <summary>Checks a set to which clients only add.</summary>
    /// <param name="replicas">The elements on each replica.</param>
    /// <param name="confirmed">The elements whose addition was confirmed.</param>
    /// <param name="attempted">All elements that any client tried to add.</param>
    /// <returns>A sentence about the first problem, without a full stop; <see langword="null"/> if all replicas hold the same elements,
    /// nothing is lost and nothing is invented.</returns>
    public static string? ProblemOfSet(
        IReadOnlyList<IReadOnlyCollection<string>> replicas, IReadOnlySet<string> confirmed, IReadOnlySet<string> attempted)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        ArgumentNullException.ThrowIfNull(confirmed);
        ArgumentNullException.ThrowIfNull(attempted);
        HashSet<string>[] sets = [.. replicas.Select(replica => replica.ToHashSet())];
        var anywhere = sets.SelectMany(set => set).ToHashSet();
        for (int i = 0; i < sets.Length; i++)
        {
            if (sets[i].Count != replicas[i].Count)
                return $"server {i} returns an element twice";
            if (replicas[i].FirstOrDefault(element => !attempted.Contains(element)) is { } invented)
                return $"server {i} has {OperationText.Quote(invented)}, which no client added";
            if (confirmed.FirstOrDefault(element => !sets[i].Contains(element)) is { } lost)
                return $"server {i} lacks {OperationText.Quote(lost)}, whose addition was confirmed";
            if (sets[i].Count < anywhere.Count)
            {
                string element = anywhere.First(element => !sets[i].Contains(element));
                int owner = Array.FindIndex(sets, set => set.Contains(element));
                return $"server {i} lacks {OperationText.Quote(element)}, which server {owner} has";
            }
        }

        return null;
    }

    /// <summary>Checks a key of a store in which the put with the highest stamp wins.</summary>
    /// <param name="replicas">The key's value and stamp on each replica. A deleted key has the value <see langword="null"/>, and one that
    /// was never put has stamp 0.</param>
    /// <param name="puts">All puts of the key, each with its stamp as <see cref="Operation.Version"/> if its client knows it.</param>
    /// <returns>A sentence about the first problem, without a full stop; <see langword="null"/> if all replicas have the same put, and none
    /// that was confirmed is newer.</returns>
    public static string? ProblemOfKey(IReadOnlyList<(string? Value, long Stamp)> replicas, IReadOnlyCollection<Operation> puts)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        var (value, stamp) = replicas[0];
        for (int i = 1; i < replicas.Count; i++)
        {
            if (replicas[i] != replicas[0])
                return $"server {i} has {Describe(replicas[i], value)}, but server 0 has {Describe(replicas[0], replicas[i].Value)}";
        }

        if (puts.Where(put => !put.IsUncertain).MaxBy(put => put.Version) is { } newest && newest.Version > stamp)
            return $"all servers have {Describe(replicas[0], newest.Value)}, but {OperationText.Quote(newest.Value, value)} was put with stamp {newest.Version}";
        return stamp == 0 || puts.Any(put => put.Value == value && (put.IsUncertain || put.Version == stamp))
            ? null
            : $"all servers have {Describe(replicas[0])}, which is not a put that any client made";
    }

    private static string Describe((string? Value, long Stamp) found, string? beside = null) =>
        found.Stamp == 0 ? "nothing" : $"{OperationText.Quote(found.Value, beside)} with stamp {found.Stamp}";
}
