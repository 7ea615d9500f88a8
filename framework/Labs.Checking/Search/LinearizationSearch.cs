namespace Labs.Checking.Search;

/// <summary>Decides whether one key's history is linearizable, by searching for a sequential order of its operations that the model allows,
/// and in which each operation comes after those that returned before it was called.</summary>
/// <remarks>
/// <para>This is the depth-first search of J. Wing and C. Gong, 'Testing and verifying concurrent objects', 1993. It builds the order one
/// operation at a time; an operation in the order is <i>done</i>. Of the remaining operations, the first to return is <i>due</i>, and only
/// operations that were called by the time it returned can be done next. For example, put(1) runs from time 0 to 9, and a get that returns
/// 1 runs from 2 to 4. The get is due. It doesn't fit the initial state, but the put was called in time, so the search does the put, and
/// then the get.</para>
/// <para>As in G. Lowe, 'Testing for linearizability', 2017, no <i>configuration</i> is entered twice. A configuration is the model's state
/// and the set of done operations. That set is stored as the <i>frontier</i>, which counts the operations that returned before the due one,
/// and a bit for each other operation that is done.</para>
/// <para>Pruning rules keep the search small, and must never change the verdict. Trying the steps in a different sequence can change the
/// evidence that is reported for a violation, and the number of configurations that count against the limit.</para>
/// <para>Three kinds of operations get special treatment:</para>
/// <list type="bullet">
/// <item>An <i>optional</i> operation has an unknown outcome. The search may do it, or <i>drop</i> it as if it had no effect.</item>
/// <item>A <i>blind</i> write, such as a put, leads to the same state from every state.</item>
/// <item>An <i>unobserved</i> write has an effect that no read in the whole history shows.</item>
/// </list>
/// </remarks>
internal sealed class LinearizationSearch : IDisposable
{
    private readonly SearchInput _input;

    // The model is an automaton with numbered states. Equal operations, such as all gets that returned "a", form a class. This array says
    // what each class does to the state, and _input.Class maps an operation to its index here.
    private readonly StepClass[] _classes;

    // The one state to which all unobserved writes lead; -1 if the model has none.
    private readonly int _unobservedState;

    private readonly ConfigurationSet _seen;

    // Mutable structs, so these fields must be neither readonly nor copied. _current.At holds the model's state and the frontier.
    private Configuration _current;
    private SearchPath _path;

    /// <summary>Prepares a search that can enter at most <paramref name="statesMax"/> configurations.</summary>
    public LinearizationSearch(SearchInput input, SearchLimit limit, long statesMax)
    {
        _input = input;
        _classes = [.. input.Automaton.Classes];
        _unobservedState = input.Automaton.UnobservedState;
        _current = new Configuration(input, _classes);
        _seen = new ConfigurationSet(input.MaskWordCount + 1, limit);
        _path = new SearchPath(_seen, input.MaskWordCount, limit, statesMax);
    }

    /// <summary>The number of visited configurations.</summary>
    public int VisitedCount => _seen.Count;

    /// <summary>After the search, the furthest frontier that it reached: the number of operations, in the order of their returns, that a
    /// legal order covers without a gap.</summary>
    public int FurthestFrontier => _current.Longest.Frontier;

    /// <summary>After the search, the legal order that got furthest. If the search succeeded, this order has every operation that must have
    /// taken effect.</summary>
    public Operation[] Order => [.. _current.Longest.Operations.Select(operation => _input.Operations[operation])];

    /// <summary>Runs the search, and returns whether a legal order exists.</summary>
    /// <exception cref="SearchLimitException">The search reached a limit before it could decide.</exception>
    public bool Run()
    {
        _current.At.State = _input.Automaton.Initial;
        DoAllThatKeepState();
        // The order is complete once every operation that returned is done or dropped. MayMeetDemands is false only in a dead end: a state
        // from which some remaining operation can never fit, such as a get of "a" after the last put of "a" was overwritten.
        bool isFound = _current.IsComplete || (_current.LookAhead.MayMeetDemands(_current.At.State) && Descend());
        // Backtracking records the longest order so far, but the final order has not been recorded yet.
        _current.Longest.KeepIfLonger(_current.At.Frontier, _current.At.Done);
        return isFound;
    }

    public void Dispose() => _seen.Dispose();

    // The depth-first loop, with _path as its stack. Invariant: at the start of each iteration, _current equals the configuration on top of
    // the stack. So a method that tries a step must undo its changes before it returns false.
    private bool Descend()
    {
        _path.TryEnter(_current);
        while (!_path.IsEmpty)
        {
            if (TryNextStep())
            {
                if (_current.IsComplete) return true;
                // TryEnter pushes the configuration unless it is in _seen already. It throws if the search has reached a limit.
                if (!_path.TryEnter(_current)) Backtrack();
            }
            else
            {
                _path.LeaveLast();
                if (!_path.IsEmpty) Backtrack();
            }
        }

        return false;
    }

    /// <summary>Takes the next untried step from the configuration on top of the stack, whose frame remembers where to resume.</summary>
    /// <returns>False if all remaining steps are illegal or pruned.</returns>
    private bool TryNextStep()
    {
        ref var frame = ref _path.Last;
        // TryEnter starts a frame in this phase, with its cursor at the first remaining write. Reads need no phase: see DoAllThatKeepState.
        if (frame.Phase == SearchPhase.Writes)
        {
            if (TryRestOfList(ref frame.Cursor, _current.WritesHead)) return true;
            (frame.Phase, frame.Cursor) = (SearchPhase.OptionalOperations, _current.Next(_current.OptionalHead));
        }

        if (frame.Phase == SearchPhase.OptionalOperations)
        {
            if (TryRestOfList(ref frame.Cursor, _current.OptionalHead)) return true;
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

    // _current keeps the remaining operations in circular lists, one for each kind, sorted by call time. A list begins and ends at a
    // sentinel, its head. This tries a list's operations from the cursor on, until one can be done, or the rest were called too late to be
    // next.
    private bool TryRestOfList(ref int cursor, int head)
    {
        long dueReturn = _input.ReturnTime[_current.Due];
        while (cursor != head && _input.CallTime[cursor] <= dueReturn)
        {
            int operation = cursor;
            cursor = _current.Next(operation);
            if (TryDo(operation)) return true;
        }

        return false;
    }

    private bool TryDo(int operation)
    {
        if (WaitsForEquivalent(operation)) return false;
        int classId = _input.Class[operation];
        bool isBlind = _classes[classId].Rule == StepRule.Always;

        // Don't overwrite an optional write before a read has seen it. If that order is legal, so is the order without the optional write.
        if (isBlind && _current.At.HasUnreadOptionalWrite) return false;
        int next = StateAfter(operation);
        if (next == Automaton.Illegal) return false;
        bool isOptional = _input.IsOptional[operation];
        if (isOptional && HelpsNoRead(classId, next)) return false;
        // A cheap early test, which can save undoing the step. TryMoveTo tests again, when this operation no longer counts as remaining.
        if (_current.LookAhead.IsDeadEnd(next, classId)) return false;

        // Unobserved writes are harmless just before a blind write overwrites them, so do them here. If the blind write never returned, the
        // order doesn't need it, and so may be complete after the unobserved writes alone.
        if (isBlind) DoUnobservedWrites();
        if (_current.IsComplete) return true;
        _current.MarkDone(operation);
        return TryMoveTo(next, hasUnreadOptionalWrite: isOptional);
    }

    // EarlierEquivalent is an equal operation that was called no later and returned no later, or -1. If a legal order has that operation
    // second, the two can be swapped. So it is enough to try the orders that have it first.
    private bool WaitsForEquivalent(int operation) =>
        _input.EarlierEquivalent[operation] is >= 0 and int earlier && !_current.IsDone(earlier);

    // An optional operation that leaves the state unchanged, or that is an unobserved write, may as well be left out.
    private bool HelpsNoRead(int classId, int next) => next == _current.At.State || _input.Automaton.IsUnobservedWrite(classId);

    // Does all unobserved writes that can be next, as a single step. This covers the orders in which no blind write follows them, and which
    // TryDo therefore doesn't build.
    private bool TryUnobservedWrites()
    {
        int first = _current.Next(_current.UnobservedHead);
        if (first == _current.UnobservedHead || !CanBeNext(first)) return false;
        // As in TryDo, don't overwrite an optional write before a read has seen it.
        if (_current.At.HasUnreadOptionalWrite || !_current.LookAhead.MayMeetDemands(_unobservedState)) return false;
        DoUnobservedWrites();
        return TryMoveTo(_unobservedState, hasUnreadOptionalWrite: false);
    }

    // An optional operation is dropped only when it is due, because only then does it hold up other operations.
    private bool TryDropDue()
    {
        if (!_input.IsOptional[_current.Due]) return false;
        _current.MarkDone(_current.Due, isDropped: true);
        return TryMoveTo(_current.At.State, _current.At.HasUnreadOptionalWrite);
    }

    /// <summary>Finishes a step whose operations are already marked as done: sets the new state and does the reads that fit it, or undoes
    /// the step if that state is a dead end.</summary>
    private bool TryMoveTo(int state, bool hasUnreadOptionalWrite)
    {
        (_current.At.State, _current.At.HasUnreadOptionalWrite) = (state, hasUnreadOptionalWrite);
        if (_current.LookAhead.MayMeetDemands(state))
        {
            DoAllThatKeepState();
            return true;
        }

        Backtrack();
        return false;
    }

    // A read that can be next and fits the state is done immediately, without branching, because any legal order that has it later can also
    // have it here. The same goes for unobserved writes, if the state is the unobserved state already.
    private void DoAllThatKeepState()
    {
        if (_current.At.State == _unobservedState) DoUnobservedWrites();
        if (_current.IsComplete) return;
        long dueReturn = _input.ReturnTime[_current.Due];
        int operation = _current.Next(_current.ReadsHead);
        while (operation != _current.ReadsHead && _input.CallTime[operation] <= dueReturn)
        {
            int following = _current.Next(operation);
            if (StateAfter(operation) != Automaton.Illegal)
            {
                _current.MarkDone(operation);
                _current.At.HasUnreadOptionalWrite = false;
                if (_current.IsComplete) return;
                // If this read was due, a later operation is due instead, which may let more reads be next.
                dueReturn = _input.ReturnTime[_current.Due];
            }

            operation = following;
        }
    }

    private void DoUnobservedWrites()
    {
        int operation = _current.Next(_current.UnobservedHead);
        while (operation != _current.UnobservedHead && !_current.IsComplete && CanBeNext(operation))
        {
            int following = _current.Next(operation);
            _current.MarkDone(operation);
            operation = following;
        }
    }

    // An operation can't be next while one that returned before its call remains. Equal times count as concurrent.
    private bool CanBeNext(int operation) => _input.CallTime[operation] <= _input.ReturnTime[_current.Due];

    // Returns Automaton.Illegal if the operation can't have had its result in the current state.
    private int StateAfter(int operation)
    {
        int classId = _input.Class[operation];
        ref readonly var step = ref _classes[classId];
        return step.Rule switch
        {
            StepRule.Always => step.Next,
            StepRule.If => _current.At.State == step.Needs ? step.Next : Automaton.Illegal,
            StepRule.Unless => _current.At.State != step.Needs ? _current.At.State : Automaton.Illegal,
            _ => _input.Automaton.Step(_current.At.State, classId),
        };
    }

    /// <summary>Restores the configuration on top of the stack.</summary>
    private void Backtrack() => _current.ReturnTo(_path.Last.At, _path.LastMask);
}
