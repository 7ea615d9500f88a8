namespace Labs.MapReduceLab.Tests;

/// <summary>The test oracle: computes a job on a single machine, to get the output and the reduce arguments that a solution must
/// match.</summary>
internal sealed class SequentialRun
{
    private readonly SortedDictionary<string, List<string>> _valuesByKey = new(StringComparer.Ordinal);

    public SequentialRun(Functions functions, IReadOnlyDictionary<string, string> inputs, int reduces)
    {
        foreach (var pair in inputs.SelectMany(input => functions.Map(input.Key, input.Value)))
        {
            if (!_valuesByKey.TryGetValue(pair.Key, out var values))
                _valuesByKey.Add(pair.Key, values = []);
            values.Add(pair.Value);
        }

        // The keys are in ordinal order, and the lookup keeps that order within each partition.
        var linesByPartition = _valuesByKey.ToLookup(
            entry => Job.PartitionOf(entry.Key, reduces), entry => $"{entry.Key} {functions.Reduce(entry.Key, entry.Value)}\n");
        Outputs = Enumerable.Range(0, reduces).ToDictionary(Job.OutputOf, reduce => string.Concat(linesByPartition[reduce]));
    }

    /// <summary>The text of each output file, by name.</summary>
    public IReadOnlyDictionary<string, string> Outputs { get; }

    /// <summary>Returns all values of a key, sorted. The list is empty if no input has the key.</summary>
    public IReadOnlyList<string> ValuesOf(string key) =>
        _valuesByKey.TryGetValue(key, out var values) ? [.. values.Order(StringComparer.Ordinal)] : [];
}
