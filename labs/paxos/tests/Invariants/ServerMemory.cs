namespace Labs.PaxosLab.Tests;

/// <summary>Remembers the instances that a server was asked about, and their state.</summary>
internal sealed class ServerMemory
{
    // These are the instances that a server has begun and this one has not forgotten. In its current incarnation, it doesn't know the
    // decision of the first ones, and knows that of the others.
    private readonly SortedSet<int> _open = [];
    private readonly List<int> _decided = [];
    private readonly List<int> _forgotten = [];
    private int _life;
    private int _begun;
    private int _rechecked;

    /// <summary>The last incarnation that reported its Min.</summary>
    public int MinLife { get; set; } = 1;

    /// <summary>Sets the server's current incarnation.</summary>
    public void Live(int life)
    {
        if (_life == life)
            return;
        _life = life;
        _open.UnionWith(_decided);
        _decided.Clear();
    }

    /// <summary>Returns the instances to check: all open ones, and in turn one of the decided and one of the forgotten ones.</summary>
    /// <param name="begun">All instances that any server has begun, in the order in which they were begun.</param>
    public List<int> Look(IReadOnlyList<int> begun)
    {
        for (; _begun < begun.Count; _begun++)
            _open.Add(begun[_begun]);
        List<int> looked = [.. _open];
        _rechecked++;
        if (_decided.Count > 0)
            looked.Add(_decided[_rechecked % _decided.Count]);
        if (_forgotten.Count > 0)
            looked.Add(_forgotten[_rechecked % _forgotten.Count]);
        return looked;
    }

    /// <summary>Records that the server has forgotten the instance.</summary>
    public void Settle(int sequence)
    {
        if (_open.Remove(sequence) || _decided.Remove(sequence))
            _forgotten.Add(sequence);
    }

    /// <summary>Records that the server knows the decision of an instance.</summary>
    /// <returns>Whether that is new in the current incarnation.</returns>
    public bool Decide(int sequence)
    {
        if (!_open.Remove(sequence))
            return false;
        _decided.Add(sequence);
        return true;
    }

    /// <summary>Whether the server has known the decision of an instance in its current incarnation.</summary>
    public bool HasDecided(int sequence) => !_open.Contains(sequence);
}
