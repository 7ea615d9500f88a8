namespace Labs.PaxosLab.Tests;

/// <summary>Remembers which Paxos instances one server has reported as decided or forgotten, so that the checks after each event needn't
/// query all instances.</summary>
/// <remarks>A trial can have hundreds of instances, and querying all of them after every event would be slow. The pending (undecided) ones
/// matter most, so <see cref="NextInstancesToCheck"/> returns all of those, but only a rotating sample of the others. A lost decision may
/// therefore be noticed only some events later. For each check, call <see cref="RecordIncarnation"/>, then
/// <see cref="NextInstancesToCheck"/>, and then record the server's answers with <see cref="MarkDecided"/> and
/// <see cref="MarkForgotten"/>.</remarks>
internal sealed class ServerMemory
{
    // Each instance that NextInstancesToCheck has seen is in exactly one of these three collections.
    private readonly SortedSet<int> _pending = [];
    private readonly List<int> _decided = [];
    private readonly List<int> _forgotten = [];

    private int _incarnation;

    // How many of the begun instances NextInstancesToCheck has already seen.
    private int _begunCount;

    private int _roundRobin;

    /// <summary>The incarnation in which the server's <c>Min</c> (its lowest unforgotten instance) was last read, so that a failure message
    /// can say whether the server has restarted since.</summary>
    public int IncarnationOfLastMin { get; set; } = 1;

    /// <summary>Notes the server's current incarnation. A restart may lose decisions, so it makes the decided instances pending again.
    /// Forgotten instances must stay forgotten.</summary>
    public void RecordIncarnation(int incarnation)
    {
        if (_incarnation == incarnation)
            return;
        _incarnation = incarnation;
        _pending.UnionWith(_decided);
        _decided.Clear();
    }

    /// <summary>Returns the instances to check: all pending ones, and in round-robin order one decided and one forgotten
    /// instance.</summary>
    /// <param name="begun">All instances that any server has begun. Between calls, the list may only grow at its end.</param>
    public List<int> NextInstancesToCheck(IReadOnlyList<int> begun)
    {
        for (; _begunCount < begun.Count; _begunCount++)
            _pending.Add(begun[_begunCount]);
        List<int> toCheck = [.. _pending];
        _roundRobin++;
        if (_decided.Count > 0)
            toCheck.Add(_decided[_roundRobin % _decided.Count]);
        if (_forgotten.Count > 0)
            toCheck.Add(_forgotten[_roundRobin % _forgotten.Count]);
        return toCheck;
    }

    /// <summary>Records that the server has forgotten the instance.</summary>
    public void MarkForgotten(int sequence)
    {
        if (_pending.Remove(sequence) || _decided.Remove(sequence))
            _forgotten.Add(sequence);
    }

    /// <summary>Records that the server knows the decision of an instance.</summary>
    /// <returns>Whether that is new in the current incarnation.</returns>
    public bool MarkDecided(int sequence)
    {
        if (!_pending.Remove(sequence))
            return false;
        _decided.Add(sequence);
        return true;
    }

    /// <summary>Whether the server has reported the decision of an instance since its last restart, or has forgotten the instance. Ask only
    /// about instances that <see cref="NextInstancesToCheck"/> has returned.</summary>
    public bool HasDecided(int sequence) => !_pending.Contains(sequence);
}
