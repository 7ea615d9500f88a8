namespace Labs.Checking.Search;

/// <summary>The input of a <see cref="LinearizationSearch"/>: one key's operations, with what the search needs to know about them
/// precomputed in flat arrays.</summary>
/// <remarks>
/// <para>The search looks for a sequential order of the operations that the model allows, and in which each operation comes after those
/// that returned before it was called. Equal times count as concurrent.</para>
/// <para>An operation is identified by its index in <see cref="Operations"/>, which is sorted by call time. The other arrays use the same
/// index, except for <see cref="IndexesByReturn"/>, which lists such indexes.</para>
/// </remarks>
internal sealed class SearchInput
{
    /// <summary>The return time of an operation that never returned.</summary>
    public const long Never = long.MaxValue;

    /// <summary>Prepares one key's operations.</summary>
    /// <param name="operations">The operations, in any order.</param>
    public SearchInput(ISearchModel model, IEnumerable<Operation> operations, SearchLimit limit)
    {
        // A read that never returned has no result to check.
        Operations = [.. operations.Where(operation => operation.Return is not null || !operation.IsRead)];
        if (!IsSortedByCall(Operations)) Operations = [.. Operations.OrderBy(operation => operation.Call)];
        Count = Operations.Length;
        Automaton = model.Compile(Operations, limit);
        CallTime = new long[Count];
        ReturnTime = new long[Count];
        IsOptional = new bool[Count];
        for (int i = 0; i < Count; i++)
            (CallTime[i], ReturnTime[i], IsOptional[i]) = (Operations[i].Call, Operations[i].Return ?? Never, Operations[i].IsUncertain);
        IndexesByReturn = SortByTime(ReturnTime, [.. Enumerable.Range(0, Count).Where(i => Operations[i].Return is not null)]);
        (Slot, MaskWordCount) = AssignSlots();
        EarlierEquivalent = FindEarlierEquivalents();
    }

    // Builds a Prefix. The history is cut off at the last included return: operations called later are left out, and those still running
    // become optional operations that never returned.
    private SearchInput(SearchInput original, int returnCount)
    {
        long cutoff = original.ReturnTime[original.IndexesByReturn[returnCount - 1]];
        (Operations, Automaton, CallTime) = (original.Operations, original.Automaton, original.CallTime);
        int firstExcluded = Array.FindIndex(CallTime, call => call > cutoff);
        Count = firstExcluded < 0 ? original.Count : firstExcluded;
        IndexesByReturn = original.IndexesByReturn[..returnCount];
        ReturnTime = new long[Count];
        IsOptional = new bool[Count];
        Array.Fill(ReturnTime, Never);
        Array.Fill(IsOptional, true);
        foreach (int i in IndexesByReturn) (ReturnTime[i], IsOptional[i]) = (original.ReturnTime[i], original.IsOptional[i]);
        (Slot, MaskWordCount) = AssignSlots();
        EarlierEquivalent = FindEarlierEquivalents();
    }

    /// <summary>The operations, in the order of their calls.</summary>
    public Operation[] Operations { get; }

    /// <summary>The number of operations. Use this instead of an array's length, because a <see cref="Prefix"/> shares some longer arrays
    /// with the whole history.</summary>
    public int Count { get; }

    /// <summary>The model, compiled for the operations.</summary>
    public Automaton Automaton { get; }

    /// <summary>Each operation's index in <see cref="Automaton.Classes"/>. Operations of one class act on the model in the same way, such
    /// as all gets that returned "a".</summary>
    public int[] Class => Automaton.ClassOf;

    /// <summary>The time of each operation's call.</summary>
    public long[] CallTime { get; }

    /// <summary>The time of each operation's return, or <see cref="Never"/>.</summary>
    public long[] ReturnTime { get; }

    /// <summary>Whether each operation may never have taken effect, so that the search may leave it out.</summary>
    /// <remarks>Such an operation either never returned, or returned with an unknown outcome.</remarks>
    public bool[] IsOptional { get; }

    /// <summary>The operations that returned, in the order of their returns.</summary>
    public int[] IndexesByReturn { get; }

    /// <summary>Each operation's bit in the search's mask.</summary>
    /// <remarks>To remember which operations are in its order, the search stores how many of the earliest returns the order covers without
    /// a gap, and a bit mask for the other operations. Operations that overlap in time need different slots, but a slot can be reused after
    /// a return. So the mask grows with the concurrency, and not with the length of the history.</remarks>
    public int[] Slot { get; }

    /// <summary>The number of 64-bit words in a mask with a bit for each slot.</summary>
    public int MaskWordCount { get; }

    /// <summary>For each operation, an earlier operation of the same class that can always be ordered before it; -1 if none was
    /// found.</summary>
    /// <remarks>If a legal order has the two in reverse, they can be swapped. So the search need not try both orders.</remarks>
    public int[] EarlierEquivalent { get; }

    /// <summary>Returns the history up to the return of an operation, which helps to find the first operation that makes it
    /// illegal.</summary>
    /// <remarks>An operation that was still running at that time may or may not have taken effect. If it did, it had the result that it
    /// returned later.</remarks>
    /// <param name="returned">How many operations of <see cref="IndexesByReturn"/> to include; at least 1.</param>
    public SearchInput Prefix(int returned) => new(this, returned);

    private static bool IsSortedByCall(Operation[] operations)
    {
        for (int i = 1; i < operations.Length; i++)
        {
            if (operations[i].Call < operations[i - 1].Call) return false;
        }

        return true;
    }

    // Sorts the operations in place by the given times. Array.Sort is not stable, so each run of equal times is then sorted by index, which
    // puts the operation that was called first in front.
    private static int[] SortByTime(long[] times, int[] operations)
    {
        long[] keys = Array.ConvertAll(operations, i => times[i]);
        Array.Sort(keys, operations);
        for (int start = 0, end; start < keys.Length; start = end)
        {
            for (end = start + 1; end < keys.Length && keys[end] == keys[start];) end++;
            Array.Sort(operations, start, end - start);
        }

        return operations;
    }

    // Greedy interval colouring: each operation reuses the slot of an operation that returned strictly before its call, if one is free.
    private (int[] Slot, int Words) AssignSlots()
    {
        int[] slot = new int[Count];
        int[] freeSlots = new int[Count];
        int freeCount = 0;
        int returnCount = 0;
        int slotCount = 0;
        for (int i = 0; i < Count; i++)
        {
            for (; returnCount < IndexesByReturn.Length && ReturnTime[IndexesByReturn[returnCount]] < CallTime[i]; returnCount++)
                freeSlots[freeCount++] = slot[IndexesByReturn[returnCount]];
            slot[i] = freeCount > 0 ? freeSlots[--freeCount] : slotCount++;
        }

        return (slot, Math.Max(1, (slotCount + 63) / 64));
    }

    private int[] FindEarlierEquivalents()
    {
        int[] equivalents = new int[Count];
        int[] lastOfClass = new int[Automaton.Classes.Count];
        Array.Fill(lastOfClass, -1);
        for (int i = 0; i < Count; i++)
        {
            int previous = lastOfClass[Class[i]];
            // The only candidate is the previous operation of the same class, which must also return no later. The search won't place i
            // before its equivalent, so an operation that certainly took effect must not get an optional equivalent, which the search may
            // leave out.
            bool goesFirst = previous >= 0 && ReturnTime[previous] <= ReturnTime[i] && (!IsOptional[previous] || IsOptional[i]);
            equivalents[i] = goesFirst ? previous : -1;
            lastOfClass[Class[i]] = i;
        }

        return equivalents;
    }
}
