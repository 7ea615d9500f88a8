namespace Labs.MapReduceLab.Tests;

/// <summary>The right output, as a single machine would compute it in sequence.</summary>
internal sealed class SequentialRun
{
    private readonly SortedDictionary<string, List<string>> _values = new(StringComparer.Ordinal);

    public SequentialRun(Functions functions, IReadOnlyDictionary<string, string> inputs, int reduces)
    {
        foreach (var pair in inputs.SelectMany(input => functions.Map(input.Key, input.Value)))
        {
            if (!_values.TryGetValue(pair.Key, out var values))
                _values.Add(pair.Key, values = []);
            values.Add(pair.Value);
        }

        var lines = _values.ToLookup(key => Job.PartitionOf(key.Key, reduces), key => $"{key.Key} {functions.Reduce(key.Key, key.Value)}\n");
        Outputs = Enumerable.Range(0, reduces).ToDictionary(Job.OutputOf, reduce => string.Concat(lines[reduce]));
    }

    /// <summary>The text of each output file, by name.</summary>
    public IReadOnlyDictionary<string, string> Outputs { get; }

    /// <summary>Returns all values of a key, sorted. The list is empty if no input has the key.</summary>
    public IReadOnlyList<string> ValuesOf(string key) =>
        _values.TryGetValue(key, out var values) ? [.. values.Order(StringComparer.Ordinal)] : [];
}
