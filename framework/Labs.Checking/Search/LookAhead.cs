using System.Numerics;

namespace Labs.Checking.Search;

/// <summary>Recognizes a dead end long before the search reaches the operation that can't be done.</summary>
/// <remarks>For example, a remaining get has returned "a", so it <i>demands</i> that value. Once the last put that <i>produces</i> "a" is
/// done, the demand is <i>unsupplied</i>: only the present state can still lead to it. So a put of "b" before that get is a dead
/// end.</remarks>
internal sealed class LookAhead
{
    // If each demand is a state, no state meets two. Otherwise, the automaton gives the first numbers to those that must be met soonest.
    // Checking too few can only miss a dead end.
    private const int CheckedDemandsMax = 2;

    private readonly Automaton _automaton;
    private readonly int[] _demandOf;
    private readonly ArraySegment<int>[] _producedBy;

    // For each demand, the number of remaining operations that have it and are not optional, and the number of those that produce it.
    private readonly int[] _demanders;
    private readonly int[] _producers;

    // A bit for each demand that has demanders, but no producers.
    private readonly ulong[] _unsupplied;

    public LookAhead(Problem problem)
    {
        _automaton = problem.Automaton;
        _demandOf = _automaton.DemandOf;
        _producedBy = _automaton.ProducedBy;
        _demanders = new int[_automaton.DemandCount];
        _producers = new int[_automaton.DemandCount];
        _unsupplied = new ulong[(_automaton.DemandCount + 63) / 64];
        for (int i = 0; i < problem.Count; i++)
        {
            int classId = problem.Class[i];
            if (!problem.IsOptional[i] && _demandOf[classId] != Automaton.NoDemand) _demanders[_demandOf[classId]]++;
            foreach (int demand in _producedBy[classId].AsSpan()) _producers[demand]++;
        }

        for (int demand = 0; demand < _demanders.Length; demand++) UpdateUnsupplied(demand);
    }

    /// <summary>Removes an operation that was done, or can no longer be done.</summary>
    public void Remove(int classId, bool isOptional) => Change(classId, isOptional, -1);

    public void Restore(int classId, bool isOptional) => Change(classId, isOptional, 1);

    /// <summary>Whether a step that has not been removed yet would lead to a dead end.</summary>
    /// <remarks>A step with a demand is not judged: its own demand still counts here, although the step meets it.</remarks>
    public bool IsDeadEnd(int state, int classId) => _demandOf[classId] == Automaton.NoDemand && !MayMeetDemands(state);

    /// <summary>Whether a state may lead to the unsupplied demands; false only if it certainly does not.</summary>
    public bool MayMeetDemands(int state)
    {
        int checkedCount = 0;
        for (int word = 0; word < _unsupplied.Length; word++)
        {
            for (ulong rest = _unsupplied[word]; rest != 0; rest &= rest - 1)
            {
                if (!_automaton.CanLeadTo(state, (word * 64) + BitOperations.TrailingZeroCount(rest))) return false;
                checkedCount++;
                if (checkedCount == CheckedDemandsMax) return true;
            }
        }

        return true;
    }

    private void Change(int classId, bool isOptional, int by)
    {
        int demanded = isOptional ? Automaton.NoDemand : _demandOf[classId];
        if (demanded != Automaton.NoDemand)
        {
            _demanders[demanded] += by;
            UpdateUnsupplied(demanded);
        }

        foreach (int demand in _producedBy[classId].AsSpan())
        {
            _producers[demand] += by;
            UpdateUnsupplied(demand);
        }
    }

    private void UpdateUnsupplied(int demand)
    {
        ulong bit = 1UL << demand;
        if (_demanders[demand] > 0 && _producers[demand] == 0) _unsupplied[demand >> 6] |= bit;
        else _unsupplied[demand >> 6] &= ~bit;
    }
}
