namespace Labs.Checking.Search;

/// <summary>Decides whether one key's history is linearizable, by searching for a sequential order of its operations that the model allows,
/// and in which each operation comes after those that returned before it was called.</summary>
/// <remarks>
/// <para>The search builds the order depth-first, one operation at a time. An operation in the order is <i>done</i>. Of the remaining
/// operations, the first to return is <i>due</i>, and only operations that were called by the time it returned can be next. A
/// <i>configuration</i> is the set of done operations and the model's state after them. No configuration is entered twice.</para>
/// <para>For example, put(1) runs from time 0 to 9, put(2) from 1 to 8, a get of 1 from 3 to 4, and a get of 2 from 10 to 11:</para>
/// <list type="number">
/// <item>The get of 1 is due, but doesn't fit the initial state. Both puts were called in time, so the search may try either.</item>
/// <item>After put(1), that get fits, and is done at once. Reads never cause a branch (<see cref="DoAllThatKeepState"/>).</item>
/// <item>Now put(2) is due. After it, the get of 2 completes the order. Had no step been legal, the search would have backtracked.</item>
/// </list>
/// <para>An operation with an unknown outcome is <i>optional</i>: the search may do it, or drop it as if it had no effect.</para>
/// <para><see cref="Descend"/> is the loop, and <see cref="TryNextStep"/> lists the branches. Most other code prunes. It may skip a legal
/// order only if the search still tries another legal order. <c>RandomHistoryTests</c>, with its Thorough tests, checks that against a
/// brute-force checker. Reordering the branches keeps the verdict, but can change the reported evidence, and whether a limit is
/// reached.</para>
/// <para>Sources: J. Wing and C. Gong, 'Testing and verifying concurrent objects', 1993; G. Lowe, 'Testing for linearizability',
/// 2017.</para>
/// </remarks>
internal sealed class LinearizationSearch : IDisposable
{
    private readonly SearchInput _input;

    // The model is an automaton with numbered states. Equal operations, such as all gets that returned "a", form a class. This array says
    // what each class does to the state, and _input.Class maps an operation to its index here.
    private readonly StepClass[] _classes;

    // A write is "unobserved" if no read in the whole history shows its effect, like a put of a value that no get returned. All such writes
    // lead to this one state; -1 if the model has none. The model guarantees that whatever is legal in this state is legal in all states.
    // So the order among these writes doesn't matter, and the search does them in bulk.
    private readonly int _unobservedState;

    private readonly ConfigurationSet _seen;

    // Mutable structs, so these fields must be neither readonly nor copied. _current.At holds the scalars of the configuration, such as the
    // model's state and the number of done operations (Done).
    private Configuration _current;
    private SearchPath _path;

    /// <summary>Prepares a search that enters at most <paramref name="configurationsMax"/> configurations.</summary>
    /// <remarks><paramref name="limit"/> adds the memory budget and the cancellation, which the searches of all keys share.</remarks>
    public LinearizationSearch(SearchInput input, SearchLimit limit, long configurationsMax)
    {
        _input = input;
        _classes = [.. input.Automaton.Classes];
        _unobservedState = input.Automaton.UnobservedState;
        _current = new Configuration(input, _classes);
        // A key of this set has a bit mask of done operations, and one more word for the scalars (see Configuration.Key).
        _seen = new ConfigurationSet(input.MaskWordCount + 1, limit);
        _path = new SearchPath(_seen, input.MaskWordCount, limit, configurationsMax);
    }

    /// <summary>The number of visited configurations.</summary>
    public int VisitedCount => _seen.Count;

    /// <summary>After the search, the greatest n for which a legal order covers the first n operations to return.</summary>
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
        // The order is complete once every operation that returned is done or dropped. An operation that never returned is never due.
        // MayMeetDemands is false only in a dead end: a state from which some remaining operation can never fit, such as a get of "a" after
        // the last put of "a" was overwritten.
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
        // Each remaining operation is in exactly one list, the first that applies: optional operations, reads, unobserved writes, other
        // writes. An operation that both reads and changes the state, such as a successful compare-and-set, counts as a write.
        // A new frame starts in this phase, with its cursor at the first of those other writes.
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

    // Tries a list's operations from the cursor on, until one can be done, or the rest were called too late to be next. The list is sorted
    // by call time, and is circular: it ends at its head, a sentinel.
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
        // A blind write, such as a put, is legal in every state, and erases the effect of whatever came before it.
        bool isBlind = _classes[classId].Rule == StepRule.Always;

        // HasUnreadOptionalWrite says that the last change of state came from an optional operation, and that no read has followed. Erasing
        // that change is the same as dropping the operation, which another branch tries. The flag is part of the key in _seen.
        if (isBlind && _current.At.HasUnreadOptionalWrite) return false;
        int next = StateAfter(operation);
        if (next == Automaton.Illegal) return false;
        bool isOptional = _input.IsOptional[operation];
        if (isOptional && IsAsGoodAsDropped(classId, next)) return false;
        // Finding a dead end here saves undoing the step. TryMoveTo must still test again, because the look-ahead counts this operation as
        // remaining until MarkDone.
        if (_current.LookAhead.IsDeadEnd(next, classId)) return false;

        // Unobserved writes are harmless just before a blind write overwrites them, so do them here. They may complete the order, if the
        // blind write never returned and they were the last operations that did.
        if (isBlind) DoUnobservedWrites();
        if (_current.IsComplete) return true;
        _current.MarkDone(operation);
        return TryMoveTo(next, hasUnreadOptionalWrite: isOptional);
    }

    // Of two equal operations A and B, where A was called no later and returned no later, try only A before B. A legal order with B before
    // A stays legal if the two are swapped. EarlierEquivalent[B] is A, or -1 if there is no such operation.
    private bool WaitsForEquivalent(int operation) =>
        _input.EarlierEquivalent[operation] is >= 0 and int earlier && !_current.IsDone(earlier);

    // An optional operation that leaves the state unchanged, or that is an unobserved write, may as well be left out.
    private bool IsAsGoodAsDropped(int classId, int next) => next == _current.At.State || _input.Automaton.IsUnobservedWrite(classId);

    // Does all unobserved writes that can be next, as a single step. TryDo does them only just before a blind write, so this branch is
    // needed for the orders in which something else follows them, or nothing.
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
            // A put has the rule Always, a get has the rule If, and a refused compare-and-set has the rule Unless. For other operations,
            // such as an append, the model computes the next state.
            StepRule.Always => step.Next,
            StepRule.If => _current.At.State == step.Needs ? step.Next : Automaton.Illegal,
            StepRule.Unless => _current.At.State != step.Needs ? _current.At.State : Automaton.Illegal,
            _ => _input.Automaton.Step(_current.At.State, classId),
        };
    }

    /// <summary>Restores the configuration on top of the stack.</summary>
    private void Backtrack() => _current.ReturnTo(_path.Last.At, _path.LastMask);
}
