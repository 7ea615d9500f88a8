namespace Labs.Checking.Search;

/// <summary>One key's operations in the form that the search needs: arrays of numbers, in the order of the calls.</summary>
internal sealed class Problem
{
    /// <summary>The return time of an operation that never returned.</summary>
    public const long Never = long.MaxValue;

    /// <summary>Prepares one key's operations.</summary>
    /// <param name="operations">The operations, in any order.</param>
    public Problem(ISearchModel model, IEnumerable<Operation> operations, SearchLimit limit)
    {
        // A read that never returned has no result to check.
        Operations = [.. operations.Where(operation => operation.Return is not null || !operation.IsRead)];
        if (!IsInOrder(Operations)) Operations = [.. Operations.OrderBy(operation => operation.Call)];
        Count = Operations.Length;
        Automaton = model.Compile(Operations, limit);
        Call = new long[Count];
        Return = new long[Count];
        IsOptional = new bool[Count];
        for (int i = 0; i < Count; i++)
            (Call[i], Return[i], IsOptional[i]) = (Operations[i].Call, Operations[i].Return ?? Never, Operations[i].IsUncertain);
        ByReturn = InOrder(Return, [.. Enumerable.Range(0, Count).Where(i => Operations[i].Return is not null)]);
        (Slot, Words) = AssignSlots();
        Twin = Twins();
    }

    private Problem(Problem original, int returned)
    {
        long end = original.Return[original.ByReturn[returned - 1]];
        (Operations, Automaton, Call) = (original.Operations, original.Automaton, original.Call);
        int called = Array.FindIndex(Call, call => call > end);
        Count = called < 0 ? original.Count : called;
        ByReturn = original.ByReturn[..returned];
        Return = new long[Count];
        IsOptional = new bool[Count];
        Array.Fill(Return, Never);
        Array.Fill(IsOptional, true);
        foreach (int i in ByReturn) (Return[i], IsOptional[i]) = (original.Return[i], original.IsOptional[i]);
        (Slot, Words) = AssignSlots();
        Twin = Twins();
    }

    /// <summary>The operations, in the order of their calls.</summary>
    public Operation[] Operations { get; }

    public int Count { get; }

    /// <summary>The model, compiled for the operations.</summary>
    public Automaton Automaton { get; }

    /// <summary>Each operation's class.</summary>
    public int[] Class => Automaton.ClassOf;

    public long[] Call { get; }

    /// <summary>The time of each operation's return, or <see cref="Never"/>.</summary>
    public long[] Return { get; }

    /// <summary>Whether each operation is optional, because it may not have happened.</summary>
    public bool[] IsOptional { get; }

    /// <summary>The operations that returned, in the order of their returns.</summary>
    public int[] ByReturn { get; }

    /// <summary>A number for each operation, which differs from those of all concurrent operations.</summary>
    public int[] Slot { get; }

    /// <summary>The number of words that have a bit for each slot.</summary>
    public int Words { get; }

    /// <summary>For each operation, an equal one that can always go first; -1 if there is none.</summary>
    /// <remarks>If a legal order has the two in reverse, they can be swapped.</remarks>
    public int[] Twin { get; }

    /// <summary>Returns the history up to the return of an operation.</summary>
    /// <remarks>An operation that was still running may have taken effect or not. If it did, it had the result that it returned
    /// later.</remarks>
    /// <param name="returned">The number of operations that have returned, from 1.</param>
    public Problem Prefix(int returned) => new(this, returned);

    private static bool IsInOrder(Operation[] operations)
    {
        for (int i = 1; i < operations.Length; i++)
        {
            if (operations[i].Call < operations[i - 1].Call) return false;
        }

        return true;
    }

    // If two operations returned at the same time, the one that was called first comes first.
    private static int[] InOrder(long[] times, int[] operations)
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

    private (int[] Slot, int Words) AssignSlots()
    {
        int[] slot = new int[Count];
        int[] free = new int[Count];
        int frees = 0;
        int returned = 0;
        int slots = 0;
        for (int i = 0; i < Count; i++)
        {
            for (; returned < ByReturn.Length && Return[ByReturn[returned]] < Call[i]; returned++) free[frees++] = slot[ByReturn[returned]];
            slot[i] = frees > 0 ? free[--frees] : slots++;
        }

        return (slot, Math.Max(1, (slots + 63) / 64));
    }

    private int[] Twins()
    {
        int[] twin = new int[Count];
        int[] last = new int[Automaton.Classes.Count];
        Array.Fill(last, -1);
        for (int i = 0; i < Count; i++)
        {
            int before = last[Class[i]];
            bool goesFirst = before >= 0 && Return[before] <= Return[i] && (!IsOptional[before] || IsOptional[i]);
            twin[i] = goesFirst ? before : -1;
            last[Class[i]] = i;
        }

        return twin;
    }
}
