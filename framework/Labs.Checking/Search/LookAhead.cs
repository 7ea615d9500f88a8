using System.Numerics;

namespace Labs.Checking.Search;

/// <summary>Prunes the linearizability search, by recognizing a dead end long before the search reaches the operation that won't
/// fit.</summary>
/// <remarks>
/// <para>The search builds a legal order one operation at a time. Suppose that a get that is not yet in the order returned "a". That get
/// <i>demands</i> the value "a", and each put of "a" <i>produces</i> that demand. Once the last such put is in the order, the demand is
/// <i>unsupplied</i>: it can be met only if the current state leads to it. So doing a put of "b" before that get is a dead end.</para>
/// <para>The <see cref="Automaton"/> defines and numbers the demands, and this class counts their remaining demanders and producers.
/// Missing a dead end only costs time, but a false dead end could reject a correct history.</para>
/// </remarks>
internal sealed class LookAhead
{
    // Checking two unsupplied demands is a cheap approximation of checking all. It is exact if each demand is a single state, as for a
    // register, because no state meets two. Other automata give the lowest numbers to the demands that must be met soonest.
    private const int CheckedDemandsMax = 2;

    private readonly Automaton _automaton;

    // Equal operations, such as all gets that returned "a", form a class. For each class, these hold its demand (or NoDemand), and the
    // demands that it produces.
    private readonly int[] _demandOf;
    private readonly ArraySegment<int>[] _producedBy;

    // For each demand, how many remaining operations have it, and how many produce it. An optional operation may never have taken effect,
    // so it counts as a producer, but not as a demander.
    private readonly int[] _demanders;
    private readonly int[] _producers;

    // A bit for each demand that has demanders, but no producers.
    private readonly ulong[] _unsupplied;

    public LookAhead(SearchInput input)
    {
        _automaton = input.Automaton;
        _demandOf = _automaton.DemandOf;
        _producedBy = _automaton.ProducedBy;
        _demanders = new int[_automaton.DemandCount];
        _producers = new int[_automaton.DemandCount];
        _unsupplied = new ulong[(_automaton.DemandCount + 63) / 64];
        for (int i = 0; i < input.Count; i++)
        {
            int classId = input.Class[i];
            if (!input.IsOptional[i] && _demandOf[classId] != Automaton.NoDemand) _demanders[_demandOf[classId]]++;
            foreach (int demand in _producedBy[classId].AsSpan()) _producers[demand]++;
        }

        for (int demand = 0; demand < _demanders.Length; demand++) UpdateUnsupplied(demand);
    }

    /// <summary>Stops counting an operation that the search has put in its order, or has dropped.</summary>
    public void Remove(int classId, bool isOptional) => AdjustCounts(classId, isOptional, -1);

    /// <summary>Undoes <see cref="Remove"/> when the search backtracks.</summary>
    public void Restore(int classId, bool isOptional) => AdjustCounts(classId, isOptional, 1);

    /// <summary>Whether doing an operation of the given class, which leads to <paramref name="state"/>, would be a dead end.</summary>
    /// <remarks>The search asks this before <see cref="Remove"/>, so the operation's own demand is still counted. That demand might look
    /// impossible to meet from the state after the operation. To avoid a false dead end, only operations without a demand are
    /// tested.</remarks>
    public bool IsDeadEnd(int state, int classId) => _demandOf[classId] == Automaton.NoDemand && !MayMeetDemands(state);

    /// <summary>Whether all unsupplied demands might still be met from a state. False is certain, but true is not.</summary>
    public bool MayMeetDemands(int state)
    {
        int checkedCount = 0;
        for (int word = 0; word < _unsupplied.Length; word++)
        {
            // Visit the set bits from the lowest up.
            for (ulong rest = _unsupplied[word]; rest != 0; rest &= rest - 1)
            {
                // CanLeadTo says whether the demand may still be met from the state without any producer, for example through appends.
                if (!_automaton.CanLeadTo(state, (word * 64) + BitOperations.TrailingZeroCount(rest))) return false;
                checkedCount++;
                if (checkedCount == CheckedDemandsMax) return true;
            }
        }

        return true;
    }

    private void AdjustCounts(int classId, bool isOptional, int delta)
    {
        int demanded = isOptional ? Automaton.NoDemand : _demandOf[classId];
        if (demanded != Automaton.NoDemand)
        {
            _demanders[demanded] += delta;
            UpdateUnsupplied(demanded);
        }

        foreach (int demand in _producedBy[classId].AsSpan())
        {
            _producers[demand] += delta;
            UpdateUnsupplied(demand);
        }
    }

    private void UpdateUnsupplied(int demand)
    {
        // A shift of a ulong uses only the low 6 bits of its count, so this is bit (demand % 64) of word (demand / 64).
        ulong bit = 1UL << demand;
        if (_demanders[demand] > 0 && _producers[demand] == 0) _unsupplied[demand >> 6] |= bit;
        else _unsupplied[demand >> 6] &= ~bit;
    }
}
