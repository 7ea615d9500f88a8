using Labs.Simulation;

namespace Labs.Grader.Authoring;

/// <summary>Measures pairwise coverage for <c>labs soak</c>: how many combinations of two stresses the trials have exercised.</summary>
/// <remarks>Some bugs appear only when two things go wrong together. A <i>stress</i> is a kind of fault or load, such as a crash or many
/// requests; the output calls these "faults and sizes". A trial covers the ordered pair (A, B) if B begins during A or shortly after it. B
/// may be the same kind as A. Only the randomized scenarios that Labs generates from a lab's specification report pairs.</remarks>
internal sealed class PairTable
{
    private readonly Lock _lock = new();

    // For each stress, those that have followed it in some trial. A trial reports a key for every stress that is allowed, even if it never
    // occurred, so n keys mean n * n possible pairs.
    private readonly SortedDictionary<string, HashSet<string>> _followers = new(StringComparer.Ordinal);

    private int _trials;

    /// <summary>Adds the pairs that a trial has covered, if it reports any. This method is thread-safe.</summary>
    public void Add(SearchNotes? notes)
    {
        if (notes is null || notes.Pairs.Count == 0)
            return;
        lock (_lock)
        {
            _trials++;
            foreach (var (first, followers) in notes.Pairs)
            {
                _followers.TryAdd(first, []);
                _followers[first].UnionWith(followers);
            }
        }
    }

    /// <summary>Prints how many of the possible pairs were covered, unless no trial has reported any. Call it after the last
    /// trial.</summary>
    public void Print(TextWriter output)
    {
        if (_trials == 0)
            return;
        int possible = _followers.Count * _followers.Count;
        int covered = _followers.Values.Sum(followers => followers.Count);
        output.WriteLine($"Pairs of faults and sizes: {covered} of {possible} met in {_trials:N0} drawn trials");
    }
}
