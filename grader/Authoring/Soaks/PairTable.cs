using Labs.Simulation;

namespace Labs.Grader.Authoring;

/// <summary>The ordered pairs of faults and sizes that a declaration allows, and those that have met in some trials.</summary>
internal sealed class PairTable
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, HashSet<string>> _followers = new(StringComparer.Ordinal);
    private int _trials;

    /// <summary>Adds the notes of a trial; any thread may call it.</summary>
    public void Add(SearchNotes? notes)
    {
        if (notes is null || notes.Pairs.Count == 0)
            return;
        lock (_lock)
        {
            _trials++;
            foreach (var (first, seconds) in notes.Pairs)
            {
                _followers.TryAdd(first, []);
                _followers[first].UnionWith(seconds);
            }
        }
    }

    /// <summary>Prints how many pairs have met. It prints nothing for a suite without a declaration.</summary>
    public void Print(TextWriter output)
    {
        if (_trials == 0)
            return;
        int all = _followers.Count * _followers.Count;
        int reached = _followers.Values.Sum(seconds => seconds.Count);
        output.WriteLine($"Pairs of faults and sizes: {reached} of {all} met in {_trials:N0} drawn trials");
    }
}
