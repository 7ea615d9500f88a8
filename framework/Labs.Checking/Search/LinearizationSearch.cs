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
/// For example, put(1) runs from time 0 to 9, and a get that returns 1 from 2 to 4. The get returns first, so it is <i>due</i>. It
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
    private readonly Problem _problem;
    private readonly StepClass[] _classes;
    private readonly int _unobservedState;
    private readonly ConfigurationSet _seen;
    private Configuration _now;
    private SearchPath _path;

    /// <summary>Prepares a search that can enter at most <paramref name="statesMax"/> configurations.</summary>
    public LinearizationSearch(Problem problem, SearchLimit limit, long statesMax)
    {
        _problem = problem;
        _classes = [.. problem.Automaton.Classes];
        _unobservedState = problem.Automaton.UnobservedState;
        _now = new Configuration(problem, _classes);
        _seen = new ConfigurationSet(problem.Words + 1, limit);
        _path = new SearchPath(_seen, problem.Words, limit, statesMax);
    }

    /// <summary>The number of visited configurations.</summary>
    public int States => _seen.Count;

    /// <summary>The number of returned operations in the longest legal order, after the search.</summary>
    /// <remarks>They are counted in the order of their returns, up to the first gap.</remarks>
    public int Reached => _now.Longest.Frontier;

    /// <summary>The longest legal order, after the search; if it is complete, it has all operations that must have happened.</summary>
    public Operation[] Order => [.. _now.Longest.Operations.Select(operation => _problem.Operations[operation])];

    /// <summary>Looks for an order.</summary>
    /// <returns>Whether there is one.</returns>
    /// <exception cref="SearchLimitException">The search reached a limit before it could decide.</exception>
    public bool Run()
    {
        _now.At.State = _problem.Automaton.Initial;
        DoAllThatKeepState();
        bool isFound = _now.IsComplete || (_now.LookAhead.MayMeetDemands(_now.At.State) && Descend());
        _now.Longest.KeepIfLonger(_now.At.Frontier, _now.At.Done);
        return isFound;
    }

    public void Dispose() => _seen.Dispose();

    // The depth-first loop. A method that tries a step and returns false has left the last entered configuration in place.
    private bool Descend()
    {
        _path.TryEnter(_now);
        while (!_path.IsEmpty)
        {
            if (TryNextStep())
            {
                if (_now.IsComplete) return true;
                if (!_path.TryEnter(_now)) Backtrack();
            }
            else
            {
                _path.LeaveLast();
                if (!_path.IsEmpty) Backtrack();
            }
        }

        return false;
    }

    /// <summary>Takes the next untried step from the last entered configuration.</summary>
    /// <returns>Whether there is one that isn't a dead end.</returns>
    private bool TryNextStep()
    {
        ref var frame = ref _path.Last;
        if (frame.Phase == SearchPhase.Writes)
        {
            if (TryRestOfRing(ref frame.Cursor, _now.WritesHead)) return true;
            (frame.Phase, frame.Cursor) = (SearchPhase.OptionalOperations, _now.Next(_now.OptionalHead));
        }

        if (frame.Phase == SearchPhase.OptionalOperations)
        {
            if (TryRestOfRing(ref frame.Cursor, _now.OptionalHead)) return true;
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
        long dueReturn = _problem.Return[_now.Due];
        while (cursor != head && _problem.Call[cursor] <= dueReturn)
        {
            int operation = cursor;
            cursor = _now.Next(operation);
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
        if (isBlind && _now.At.HasUnreadOptionalWrite) return false;
        int next = StateAfter(operation);
        if (next == Automaton.Illegal) return false;
        bool isOptional = _problem.IsOptional[operation];
        if (isOptional && HelpsNoRead(classId, next)) return false;
        if (_now.LookAhead.IsDeadEnd(next, classId)) return false;

        // Unobserved writes do no harm just before they are overwritten. They may complete the order, if this write never returned.
        if (isBlind) DoUnobservedWrites();
        if (_now.IsComplete) return true;
        _now.MarkDone(operation);
        return TryMoveTo(next, hasUnreadOptionalWrite: isOptional);
    }

    // An operation's twin is an equal one that was called and returned no later. If a legal order has the twin second, the two can be
    // swapped. So it is enough to try the twin first.
    private bool WaitsForTwin(int operation) => _problem.Twin[operation] is >= 0 and int twin && !_now.IsDone(twin);

    // An optional operation that keeps the state, or that no read will see, can as well be dropped.
    private bool HelpsNoRead(int classId, int next) => next == _now.At.State || _problem.Automaton.IsUnobservedWrite(classId);

    // Unobserved writes are also tried as a separate step, because there may be no blind write to put them before.
    private bool TryUnobservedWrites()
    {
        int first = _now.Next(_now.UnobservedHead);
        if (first == _now.UnobservedHead || !CanBeNext(first)) return false;
        if (_now.At.HasUnreadOptionalWrite || !_now.LookAhead.MayMeetDemands(_unobservedState)) return false;
        DoUnobservedWrites();
        return TryMoveTo(_unobservedState, hasUnreadOptionalWrite: false);
    }

    // An optional operation is dropped only when the others can't wait for it any longer.
    private bool TryDropDue()
    {
        if (!_problem.IsOptional[_now.Due]) return false;
        _now.MarkDone(_now.Due, isDropped: true);
        return TryMoveTo(_now.At.State, _now.At.HasUnreadOptionalWrite);
    }

    /// <summary>Completes a step with the reads that fit its state, or takes the step back if that state is a dead end.</summary>
    private bool TryMoveTo(int state, bool hasUnreadOptionalWrite)
    {
        (_now.At.State, _now.At.HasUnreadOptionalWrite) = (state, hasUnreadOptionalWrite);
        if (_now.LookAhead.MayMeetDemands(state))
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
        if (_now.At.State == _unobservedState) DoUnobservedWrites();
        if (_now.IsComplete) return;
        long dueReturn = _problem.Return[_now.Due];
        int operation = _now.Next(_now.ReadsHead);
        while (operation != _now.ReadsHead && _problem.Call[operation] <= dueReturn)
        {
            int following = _now.Next(operation);
            if (StateAfter(operation) != Automaton.Illegal)
            {
                _now.MarkDone(operation);
                _now.At.HasUnreadOptionalWrite = false;
                if (_now.IsComplete) return;
                dueReturn = _problem.Return[_now.Due];
            }

            operation = following;
        }
    }

    private void DoUnobservedWrites()
    {
        int operation = _now.Next(_now.UnobservedHead);
        while (operation != _now.UnobservedHead && !_now.IsComplete && CanBeNext(operation))
        {
            int following = _now.Next(operation);
            _now.MarkDone(operation);
            operation = following;
        }
    }

    // No operation can come before one that had returned before its call.
    private bool CanBeNext(int operation) => _problem.Call[operation] <= _problem.Return[_now.Due];

    private int StateAfter(int operation)
    {
        int classId = _problem.Class[operation];
        ref readonly var step = ref _classes[classId];
        return step.Rule switch
        {
            StepRule.Always => step.Next,
            StepRule.If => _now.At.State == step.Needs ? step.Next : Automaton.Illegal,
            StepRule.Unless => _now.At.State != step.Needs ? _now.At.State : Automaton.Illegal,
            _ => _problem.Automaton.Step(_now.At.State, classId),
        };
    }

    /// <summary>Returns to the last configuration that was entered.</summary>
    private void Backtrack() => _now.ReturnTo(_path.Last.At, _path.LastMask);
}
