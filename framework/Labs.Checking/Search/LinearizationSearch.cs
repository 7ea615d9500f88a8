namespace Labs.Checking.Search;

/// <summary>
/// Looks for a legal order of one key's operations, in which each comes after those that returned before its call.
/// </summary>
/// <remarks>
/// <para>
/// This is the depth-first search of J. Wing and C. Gong, 'Testing and verifying concurrent objects', 1993: the next operation must have
/// been called before any of the remaining ones returned. As in G. Lowe, 'Testing for linearizability', 2017, no configuration is entered
/// twice. A configuration is the state, the <i>frontier</i>, and a bit for each operation that is done and still runs. The frontier is the
/// number of operations that are done without a gap, in the order of their returns.
/// </para>
/// <para>
/// For example, put(1) runs from time 0 to 9, and a get that returns 1 from 2 to 4. The get returns first, so it is <see cref="Due"/>. It
/// doesn't fit the initial state, but the put was called in time, so the search does the put, and then the get.
/// </para>
/// <para>
/// Shortcuts keep the search small, and must never change the verdict; each is explained where it is taken. A <i>blind</i> write leads to
/// the same state from every other, an <i>unobserved</i> write is one that no read will see, and an <i>optional</i> operation may not have
/// happened. The order of the steps matters, because it decides the evidence, and the number of states that counts against the limit.
/// </para>
/// </remarks>
internal sealed class LinearizationSearch : IDisposable
{
    private const int StatesPerTimeCheck = 1024;

    private readonly Problem _problem;
    private readonly SearchLimit _limit;
    private readonly long _statesMax;
    private readonly StepClass[] _classes;
    private readonly int _unobservedState;
    private readonly LookAhead _lookAhead;
    private readonly ConfigurationSet _seen;
    private readonly LongestOrder _longest;

    // Each remaining operation is in one of four rings, in the order of the calls. A ring begins and ends at its head, which is a number
    // above those of the operations.
    private readonly Links _remaining;
    private readonly int _readsHead;
    private readonly int _writesHead;
    private readonly int _optionalHead;
    private readonly int _unobservedHead;

    // The present configuration, and the operations that led to it. A dropped operation counts as done.
    private readonly bool[] _isDone;
    private readonly TrailEntry[] _trail;
    private Frame _now;

    // The present configuration as a key of _seen: one word that TryEnter fills from _now, and then the Mask.
    private readonly ulong[] _configuration;

    // The stack of the entered configurations, with a copy of each one's Mask.
    private Frame[] _frames = new Frame[64];
    private ulong[] _masks;
    private int _depth;

    /// <summary>Prepares a search.</summary>
    /// <param name="limit">The limits of the whole check.</param>
    /// <param name="statesMax">The largest number of configurations that this search can enter.</param>
    public LinearizationSearch(Problem problem, SearchLimit limit, long statesMax)
    {
        (_problem, _limit, _statesMax) = (problem, limit, statesMax);
        _classes = [.. problem.Automaton.Classes];
        _lookAhead = new LookAhead(problem);
        _seen = new ConfigurationSet(problem.Words + 1, limit);
        _unobservedState = problem.Automaton.UnobservedState;
        _readsHead = problem.Count;
        _writesHead = problem.Count + 1;
        _optionalHead = problem.Count + 2;
        _unobservedHead = problem.Count + 3;
        _remaining = new Links(problem.Count, rings: 4);
        for (int i = 0; i < problem.Count; i++) _remaining.Add(i, RingOf(i));
        _isDone = new bool[problem.Count];
        _trail = new TrailEntry[problem.Count];
        _longest = new LongestOrder(_trail);
        _configuration = new ulong[problem.Words + 1];
        _masks = new ulong[_frames.Length * problem.Words];
    }

    /// <summary>The number of visited configurations.</summary>
    public int States => _seen.Count;

    /// <summary>The number of returned operations in the longest legal order, after the search.</summary>
    /// <remarks>They are counted in the order of their returns, up to the first gap.</remarks>
    public int Reached => _longest.Frontier;

    /// <summary>The longest legal order, after the search; if it is complete, it has all operations that must have happened.</summary>
    public Operation[] Order => [.. _longest.Operations.Select(operation => _problem.Operations[operation])];

    // A bit for each operation that is done but not yet behind the frontier. Concurrent operations have different slots.
    private Span<ulong> Mask => _configuration.AsSpan(1);

    private bool IsComplete => _now.Frontier == _problem.ByReturn.Length;

    /// <summary>The operation that must be done or dropped before any that was called after its return.</summary>
    private int Due => _problem.ByReturn[_now.Frontier];

    /// <summary>Looks for an order.</summary>
    /// <returns>Whether there is one.</returns>
    /// <exception cref="SearchLimitException">The search reached a limit before it could decide.</exception>
    public bool Run()
    {
        _now.State = _problem.Automaton.Initial;
        DoAllThatKeepState();
        bool isFound = IsComplete || (_lookAhead.MayMeetDemands(_now.State) && Descend());
        _longest.KeepIfLonger(_now.Frontier, _now.Done);
        return isFound;
    }

    /// <inheritdoc/>
    public void Dispose() => _seen.Dispose();

    // The depth-first loop. A method that tries a step and returns false has left the last entered configuration in place.
    private bool Descend()
    {
        TryEnter();
        while (_depth > 0)
        {
            if (TryNextStep())
            {
                if (IsComplete) return true;
                if (!TryEnter()) Backtrack();
            }
            else
            {
                _depth--;
                if (_depth > 0) Backtrack();
            }
        }

        return false;
    }

    private int RingOf(int operation)
    {
        int classId = _problem.Class[operation];
        if (_problem.IsOptional[operation]) return _optionalHead;
        if (_classes[classId].IsRead) return _readsHead;
        return _problem.Automaton.IsUnobservedWrite(classId) ? _unobservedHead : _writesHead;
    }

    /// <summary>Takes the next untried step from the last entered configuration.</summary>
    /// <returns>Whether there is one that isn't a dead end.</returns>
    private bool TryNextStep()
    {
        ref var frame = ref _frames[_depth - 1];
        if (frame.Phase == SearchPhase.Writes)
        {
            if (TryRestOfRing(ref frame.Cursor, _writesHead)) return true;
            (frame.Phase, frame.Cursor) = (SearchPhase.OptionalOperations, _remaining.Next(_optionalHead));
        }

        if (frame.Phase == SearchPhase.OptionalOperations)
        {
            if (TryRestOfRing(ref frame.Cursor, _optionalHead)) return true;
            frame.Phase = SearchPhase.UnobservedWrites;
        }

        if (frame.Phase == SearchPhase.UnobservedWrites)
        {
            frame.Phase = SearchPhase.Drop;
            if (TryUnobservedWrites()) return true;
        }

        // The last phase, Drop, has a single step.
        if (frame.Phase == SearchPhase.Exhausted) return false;
        frame.Phase = SearchPhase.Exhausted;
        return TryDropDue();
    }

    private bool TryRestOfRing(ref int cursor, int head)
    {
        long dueReturn = _problem.Return[Due];
        while (cursor != head && _problem.Call[cursor] <= dueReturn)
        {
            int operation = cursor;
            cursor = _remaining.Next(operation);
            if (TryDo(operation)) return true;
        }

        return false;
    }

    private bool TryDo(int operation)
    {
        if (WaitsForTwin(operation)) return false;
        int classId = _problem.Class[operation];
        bool isBlind = _classes[classId].Rule == StepRule.Always;

        // If nobody reads an optional write before it is overwritten, the order without it is legal, too.
        if (isBlind && _now.HasUnreadOptionalWrite) return false;
        int next = StateAfter(operation);
        if (next == Automaton.Illegal) return false;
        bool isOptional = _problem.IsOptional[operation];
        if (isOptional && HelpsNoRead(classId, next)) return false;
        if (_lookAhead.IsDeadEnd(next, classId)) return false;

        // Unobserved writes do no harm just before they are overwritten. They may complete the order, if this write never returned.
        if (isBlind) DoUnobservedWrites();
        if (IsComplete) return true;
        MarkDone(operation);
        return TryMoveTo(next, hasUnreadOptionalWrite: isOptional);
    }

    // An operation's twin is an equal one that was called and returned no later. If a legal order has the twin second, the two can be
    // swapped. So it is enough to try the twin first.
    private bool WaitsForTwin(int operation) => _problem.Twin[operation] is >= 0 and int twin && !_isDone[twin];

    // An optional operation that keeps the state, or that no read will see, can as well be dropped.
    private bool HelpsNoRead(int classId, int next) => next == _now.State || _problem.Automaton.IsUnobservedWrite(classId);

    // Unobserved writes are a step of their own, too, because there may be no blind write to put them before.
    private bool TryUnobservedWrites()
    {
        int first = _remaining.Next(_unobservedHead);
        if (first == _unobservedHead || !CanBeNext(first)) return false;
        if (_now.HasUnreadOptionalWrite || !_lookAhead.MayMeetDemands(_unobservedState)) return false;
        DoUnobservedWrites();
        return TryMoveTo(_unobservedState, hasUnreadOptionalWrite: false);
    }

    // An optional operation is dropped only when the others can't wait for it any longer.
    private bool TryDropDue()
    {
        if (!_problem.IsOptional[Due]) return false;
        MarkDone(Due, isDropped: true);
        return TryMoveTo(_now.State, _now.HasUnreadOptionalWrite);
    }

    /// <summary>Completes a step with the reads that fit its state, or takes the step back if that state is a dead end.</summary>
    private bool TryMoveTo(int state, bool hasUnreadOptionalWrite)
    {
        (_now.State, _now.HasUnreadOptionalWrite) = (state, hasUnreadOptionalWrite);
        if (_lookAhead.MayMeetDemands(state))
        {
            DoAllThatKeepState();
            return true;
        }

        Backtrack();
        return false;
    }

    // A read that fits the state is done immediately, because any order that has it later can also have it here. The same goes for
    // unobserved writes that don't change the state.
    private void DoAllThatKeepState()
    {
        if (_now.State == _unobservedState) DoUnobservedWrites();
        if (IsComplete) return;
        long dueReturn = _problem.Return[Due];
        for (int operation = _remaining.Next(_readsHead); operation != _readsHead && _problem.Call[operation] <= dueReturn;)
        {
            int following = _remaining.Next(operation);
            if (StateAfter(operation) != Automaton.Illegal)
            {
                MarkDone(operation);
                _now.HasUnreadOptionalWrite = false;
                if (IsComplete) return;
                dueReturn = _problem.Return[Due];
            }

            operation = following;
        }
    }

    private void DoUnobservedWrites()
    {
        for (int operation = _remaining.Next(_unobservedHead); operation != _unobservedHead && !IsComplete && CanBeNext(operation);)
        {
            int following = _remaining.Next(operation);
            MarkDone(operation);
            operation = following;
        }
    }

    // No operation can come before one that had returned before its call. Of the remaining ones, Due returns first.
    private bool CanBeNext(int operation) => _problem.Call[operation] <= _problem.Return[Due];

    private int StateAfter(int operation)
    {
        int classId = _problem.Class[operation];
        ref readonly var step = ref _classes[classId];
        return step.Rule switch
        {
            StepRule.Always => step.Next,
            StepRule.If => _now.State == step.Needs ? step.Next : Automaton.Illegal,
            StepRule.Unless => _now.State != step.Needs ? _now.State : Automaton.Illegal,
            _ => _problem.Automaton.Step(_now.State, classId),
        };
    }

    /// <summary>Moves an operation from the remaining ones to the trail, and advances the frontier.</summary>
    private void MarkDone(int operation, bool isDropped = false)
    {
        _remaining.Remove(operation);
        _lookAhead.Remove(_problem.Class[operation], _problem.IsOptional[operation]);
        _isDone[operation] = true;
        _trail[_now.Done++] = new TrailEntry(operation, isDropped);

        // A word has 2^6 slots, and a shift of a ulong uses only the low 6 bits of its count.
        var mask = Mask;
        mask[_problem.Slot[operation] >> 6] |= 1UL << _problem.Slot[operation];
        // The frontier passes each due operation that is done, which frees that operation's slot.
        for (; !IsComplete && _isDone[Due]; _now.Frontier++) mask[_problem.Slot[Due] >> 6] &= ~(1UL << _problem.Slot[Due]);
    }

    /// <summary>Enters the present configuration, unless it was entered before.</summary>
    private bool TryEnter()
    {
        // The frontier gets the upper half, plus 1 because the set reserves 0. The state and the bit share the lower half.
        ulong unreadBit = _now.HasUnreadOptionalWrite ? 1UL : 0;
        _configuration[0] = ((ulong)(uint)(_now.Frontier + 1) << 32) | ((ulong)(uint)_now.State << 1) | unreadBit;
        if (!_seen.Add(_configuration)) return false;
        if (_seen.Count > _statesMax) throw new SearchLimitException("states");
        if (_seen.Count % StatesPerTimeCheck == 0) _limit.CheckTime();
        if (_depth == _frames.Length)
        {
            Array.Resize(ref _frames, 2 * _depth);
            Array.Resize(ref _masks, 2 * _masks.Length);
        }

        _frames[_depth] = _now with { Phase = SearchPhase.Writes, Cursor = _remaining.Next(_writesHead) };
        Mask.CopyTo(_masks.AsSpan(_depth * _problem.Words));
        _depth++;
        return true;
    }

    /// <summary>Returns to the last configuration that was entered.</summary>
    private void Backtrack()
    {
        _longest.KeepIfLonger(_now.Frontier, _now.Done);
        ref readonly var frame = ref _frames[_depth - 1];
        while (_now.Done > frame.Done)
        {
            int operation = _trail[--_now.Done].Operation;
            _remaining.Restore(operation);
            _lookAhead.Restore(_problem.Class[operation], _problem.IsOptional[operation]);
            _isDone[operation] = false;
        }

        _longest.TrailWasCutTo(_now.Done);
        _now = frame;
        _masks.AsSpan((_depth - 1) * _problem.Words, _problem.Words).CopyTo(Mask);
    }
}

/// <summary>A configuration on the path from the first to the present one, with the next step to try from it.</summary>
internal struct Frame
{
    /// <summary>The automaton's state.</summary>
    public int State;

    /// <summary>The number of returned operations that are done, in the order of their returns and without a gap.</summary>
    public int Frontier;

    /// <summary>The number of operations that were done or dropped on the path to this configuration.</summary>
    public int Done;

    /// <summary>The kind of step to try next.</summary>
    public SearchPhase Phase;

    /// <summary>In the first two phases, the operation to try next, or the head of the ring after the last one.</summary>
    public int Cursor;

    /// <summary>Whether the last write is optional, and no read has seen it yet.</summary>
    public bool HasUnreadOptionalWrite;
}

/// <summary>The kinds of steps from a configuration, in the order in which they are tried.</summary>
internal enum SearchPhase : byte
{
    Writes,
    OptionalOperations,
    UnobservedWrites,
    Drop,
    Exhausted,
}
