namespace Labs.Checking.Search;

/// <summary>The present configuration of a <see cref="LinearizationSearch"/>: which operations are done, and the resulting state.</summary>
/// <remarks>It is a struct only to save the search an indirection, so never copy it.</remarks>
internal struct Configuration
{
    /// <summary>The part of the configuration that fits into a few numbers.</summary>
    public Position At;

    private readonly Problem _problem;
    private readonly Links _remaining;

    // The operations that led here. A dropped operation counts as done.
    private readonly bool[] _isDone;
    private readonly TrailEntry[] _trail;

    // One word that Key fills from At, and then the Mask.
    private readonly ulong[] _key;

    public Configuration(Problem problem, StepClass[] classes)
    {
        _problem = problem;
        (ReadsHead, WritesHead, OptionalHead, UnobservedHead) = (problem.Count, problem.Count + 1, problem.Count + 2, problem.Count + 3);
        _remaining = new Links(problem.Count, rings: 4);
        _isDone = new bool[problem.Count];
        _trail = new TrailEntry[problem.Count];
        _key = new ulong[problem.Words + 1];
        LookAhead = new LookAhead(problem);
        Longest = new LongestOrder(_trail);
        for (int i = 0; i < problem.Count; i++) _remaining.Add(i, RingOf(i, classes));
    }

    // Each remaining operation is in one of four rings, in the order of the calls. A ring begins and ends at its head, which is a number
    // above those of the operations.
    public int ReadsHead { get; }

    public int WritesHead { get; }

    public int OptionalHead { get; }

    public int UnobservedHead { get; }

    public LookAhead LookAhead { get; }

    /// <summary>The longest order that was taken back so far.</summary>
    public LongestOrder Longest { get; }

    /// <summary>A bit for each operation that is done but not yet behind the frontier, by <see cref="Problem.Slot"/>.</summary>
    public readonly Span<ulong> Mask => _key.AsSpan(1);

    public readonly bool IsComplete => At.Frontier == _problem.ByReturn.Length;

    /// <summary>The remaining operation that returns first. It must be done or dropped before any that was called after that.</summary>
    public readonly int Due => _problem.ByReturn[At.Frontier];

    public readonly bool IsDone(int operation) => _isDone[operation];

    /// <summary>Returns the remaining operation that follows another one, or a head, in its ring.</summary>
    public readonly int Next(int operation) => _remaining.Next(operation);

    /// <summary>Returns the words that tell this configuration from all others. They are valid until its next change.</summary>
    public readonly ReadOnlySpan<ulong> Key()
    {
        // The frontier gets the upper half, plus 1 because ConfigurationSet reserves 0. The state and the bit share the lower half.
        ulong unreadBit = At.HasUnreadOptionalWrite ? 1UL : 0;
        _key[0] = ((ulong)(uint)(At.Frontier + 1) << 32) | ((ulong)(uint)At.State << 1) | unreadBit;
        return _key;
    }

    /// <summary>Moves an operation from the remaining ones to the trail, and advances the frontier. The state stays.</summary>
    public void MarkDone(int operation, bool isDropped = false)
    {
        _remaining.Remove(operation);
        LookAhead.Remove(_problem.Class[operation], _problem.IsOptional[operation]);
        _isDone[operation] = true;
        _trail[At.Done++] = new TrailEntry(operation, isDropped);

        // A word has 2^6 slots, and a shift of a ulong uses only the low 6 bits of its count.
        var mask = Mask;
        mask[_problem.Slot[operation] >> 6] |= 1UL << _problem.Slot[operation];
        // The frontier passes each due operation that is done, which frees that operation's slot.
        for (; !IsComplete && _isDone[Due]; At.Frontier++) mask[_problem.Slot[Due] >> 6] &= ~(1UL << _problem.Slot[Due]);
    }

    /// <summary>Takes back the operations that were done since an earlier configuration.</summary>
    public void ReturnTo(in Position earlier, ReadOnlySpan<ulong> earlierMask)
    {
        Longest.KeepIfLonger(At.Frontier, At.Done);
        while (At.Done > earlier.Done)
        {
            int operation = _trail[--At.Done].Operation;
            _remaining.Restore(operation);
            LookAhead.Restore(_problem.Class[operation], _problem.IsOptional[operation]);
            _isDone[operation] = false;
        }

        Longest.TrailWasCutTo(At.Done);
        At = earlier;
        earlierMask.CopyTo(Mask);
    }

    private readonly int RingOf(int operation, StepClass[] classes)
    {
        int classId = _problem.Class[operation];
        if (_problem.IsOptional[operation]) return OptionalHead;
        if (classes[classId].IsRead) return ReadsHead;
        return _problem.Automaton.IsUnobservedWrite(classId) ? UnobservedHead : WritesHead;
    }
}

/// <summary>A configuration without its mask.</summary>
internal struct Position
{
    /// <summary>The automaton's state.</summary>
    public int State;

    /// <summary>The number of returned operations that are done, in the order of their returns and without a gap.</summary>
    public int Frontier;

    /// <summary>The number of operations that were done or dropped on the path to this configuration.</summary>
    public int Done;

    /// <summary>Whether the last write is optional, and no read has seen it yet.</summary>
    public bool HasUnreadOptionalWrite;
}
