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

    /// <summary>Prints the pairs that have never met. It prints nothing for a suite without a declaration.</summary>
    /// <param name="output">The writer.</param>
    /// <param name="optionsOfGrade">The options with which a soak runs the trials of a default grade; null if this one has.</param>
    public void Print(TextWriter output, string? optionsOfGrade)
    {
        if (_trials == 0)
            return;
        int all = _followers.Count * _followers.Count;
        int reached = _followers.Values.Sum(seconds => seconds.Count);
        output.WriteLine($"Pairs of faults and sizes: {reached} of {all} met in {_trials:N0} drawn trials");
        foreach (var (first, seconds) in _followers.Where(row => row.Value.Count < _followers.Count))
            output.WriteLine($"  never during or just after '{first}': {string.Join(", ", _followers.Keys.Except(seconds))}");
        if (optionsOfGrade is not null)
            output.WriteLine($"  for the pairs of a default grade, soak all scenarios with {optionsOfGrade}");
    }
}
