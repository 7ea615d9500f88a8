namespace Labs.Checking.Search;

/// <summary>The current node of a <see cref="LinearizationSearch"/>: which operations are <i>done</i> (placed in the order that is being
/// built), and the model's state after them.</summary>
/// <remarks>
/// <para>The search looks for a legal order of concurrent operations. It changes this single instance as it descends, and undoes the
/// changes when it backtracks.</para>
/// <para>The search also remembers every visited configuration, so the set of done operations needs a compact form. Take the operations in
/// the order of their returns: the <i>frontier</i> counts those at the start that are all done, and a bit mask covers the done operations
/// beyond it. For example, if A, B, C and D return in this order, and only C is not done, the frontier is 2 and the mask has the bit of
/// D.</para>
/// <para>Operations are indexes into the arrays of <see cref="SearchInput"/>. An <i>optional</i> operation may never have taken effect, so
/// the search may also <i>drop</i> it, which counts as done.</para>
/// <para>This is a mutable struct only to save the search an indirection, so never copy it.</para>
/// </remarks>
internal struct Configuration
{
    /// <summary>The scalar part of the configuration. Together with <see cref="Mask"/>, it is all that must be saved for
    /// backtracking.</summary>
    public Position At;

    private readonly SearchInput _input;

    // The lists of the operations that are not done; see ReadsHead. Operations must be restored in the reverse order of their removal.
    private readonly DancingLinks _remaining;

    private readonly bool[] _isDone;

    // The undo stack: its first At.Done entries are the operations that were done or dropped, in that order.
    private readonly TrailEntry[] _trail;

    // The buffer that Key returns. Word 0 is packed from At, and the other words are the Mask itself.
    private readonly ulong[] _key;

    /// <summary>Creates the configuration in which nothing is done. The caller must set the initial state.</summary>
    /// <param name="classes">The effect of each class of equivalent operations. <see cref="SearchInput.Class"/> maps an operation to its
    /// index here.</param>
    public Configuration(SearchInput input, StepClass[] classes)
    {
        _input = input;
        (ReadsHead, WritesHead, OptionalHead, UnobservedHead) = (input.Count, input.Count + 1, input.Count + 2, input.Count + 3);
        _remaining = new DancingLinks(input.Count, rings: 4);
        _isDone = new bool[input.Count];
        _trail = new TrailEntry[input.Count];
        _key = new ulong[input.MaskWordCount + 1];
        LookAhead = new LookAhead(input);
        Longest = new LongestOrder(_trail);
        for (int i = 0; i < input.Count; i++) _remaining.Add(i, ListHeadOf(i, classes));
    }

    // Each operation that is not done is in one of four circular linked lists, sorted by call time. ListHeadOf chooses the list. A write is
    // "unobserved" if no read in the whole history shows its effect. The head of a list is a sentinel node, whose number is above those of
    // the operations. Iterate with Next, from the head until the head comes up again.
    public int ReadsHead { get; }

    public int WritesHead { get; }

    public int OptionalHead { get; }

    public int UnobservedHead { get; }

    /// <summary>Detects dead ends early. It tracks the remaining operations, so it must be told whenever one is done or undone.</summary>
    public LookAhead LookAhead { get; }

    /// <summary>The longest legal order found so far, which explains a violation. It is updated only before backtracking, and at the end of
    /// the search.</summary>
    public LongestOrder Longest { get; }

    /// <summary>A bit for each operation that is done, but that the frontier has not passed yet.</summary>
    /// <remarks>The bit's index is the operation's <see cref="SearchInput.Slot"/>. To keep the mask short, operations that don't overlap in
    /// time can share a slot. That is safe because the later operation can't be done until the frontier has passed the earlier
    /// one.</remarks>
    public readonly Span<ulong> Mask => _key.AsSpan(1);

    /// <summary>Whether every operation that returned is done, so that the search has found a legal order.</summary>
    public readonly bool IsComplete => At.Frontier == _input.IndexesByReturn.Length;

    /// <summary>The remaining operation that returns first, which must be done or dropped before any operation called after that
    /// return.</summary>
    /// <remarks>It exists only while <see cref="IsComplete"/> is false.</remarks>
    public readonly int Due => _input.IndexesByReturn[At.Frontier];

    public readonly bool IsDone(int operation) => _isDone[operation];

    /// <summary>Returns the successor of an operation or a head in its list. After the last operation comes the head.</summary>
    public readonly int Next(int operation) => _remaining.Next(operation);

    /// <summary>Returns the configuration's identity for the set of visited configurations. The span is valid until the next
    /// change.</summary>
    public readonly ReadOnlySpan<ulong> Key()
    {
        // The upper half of word 0 is the frontier plus 1, because ConfigurationSet takes 0 for an empty slot. The lower half is the state,
        // followed by one bit for HasUnreadOptionalWrite.
        ulong unreadBit = At.HasUnreadOptionalWrite ? 1UL : 0;
        _key[0] = ((ulong)(uint)(At.Frontier + 1) << 32) | ((ulong)(uint)At.State << 1) | unreadBit;
        return _key;
    }

    /// <summary>Appends an operation to the order, or drops it, and advances the frontier. The caller must update the model's
    /// state.</summary>
    public void MarkDone(int operation, bool isDropped = false)
    {
        _remaining.Remove(operation);
        LookAhead.Remove(_input.Class[operation], _input.IsOptional[operation]);
        _isDone[operation] = true;
        _trail[At.Done++] = new TrailEntry(operation, isDropped);

        // "slot >> 6" selects the 64-bit word. The shift needs no "% 64", because C# uses only the low 6 bits of its count for a ulong.
        var mask = Mask;
        mask[_input.Slot[operation] >> 6] |= 1UL << _input.Slot[operation];
        // Move the frontier past all operations that are now done without a gap. Their bits are cleared, so that later operations can reuse
        // the slots.
        for (; !IsComplete && _isDone[Due]; At.Frontier++) mask[_input.Slot[Due] >> 6] &= ~(1UL << _input.Slot[Due]);
    }

    /// <summary>Backtracks to an earlier configuration on the current path, by undoing the later operations in reverse order.</summary>
    public void ReturnTo(in Position earlier, ReadOnlySpan<ulong> earlierMask)
    {
        // Longest reads _trail directly, so let it copy the order before the order is undone.
        Longest.KeepIfLonger(At.Frontier, At.Done);
        while (At.Done > earlier.Done)
        {
            int operation = _trail[--At.Done].Operation;
            _remaining.Restore(operation);
            LookAhead.Restore(_input.Class[operation], _input.IsOptional[operation]);
            _isDone[operation] = false;
        }

        // The entries from here on will be overwritten, so Longest must include them in its next copy.
        Longest.TrailWasCutTo(At.Done);
        At = earlier;
        earlierMask.CopyTo(Mask);
    }

    private readonly int ListHeadOf(int operation, StepClass[] classes)
    {
        int classId = _input.Class[operation];
        if (_input.IsOptional[operation]) return OptionalHead;
        if (classes[classId].IsRead) return ReadsHead;
        return _input.Automaton.IsUnobservedWrite(classId) ? UnobservedHead : WritesHead;
    }
}

/// <summary>The scalar part of a <see cref="Configuration"/>, which the search saves by copying.</summary>
internal struct Position
{
    /// <summary>The automaton's state.</summary>
    public int State;

    /// <summary>How many operations are done without a gap, when they are listed in the order of their returns.</summary>
    public int Frontier;

    /// <summary>The number of operations that were done or dropped on the path to this configuration.</summary>
    public int Done;

    /// <summary>Whether the last write is optional, and no read has seen it yet.</summary>
    /// <remarks>Overwriting such a write is the same as dropping it, so the search skips the orders that do so.</remarks>
    public bool HasUnreadOptionalWrite;
}
