namespace Labs.Checking.Search;

/// <summary>The stack of a depth-first search, which refuses a configuration that it has ever entered before.</summary>
/// <remarks>It is a struct only to save the search an indirection, so never copy it.</remarks>
/// <param name="words">The length of a <see cref="Configuration.Mask"/>.</param>
internal struct SearchPath(ConfigurationSet seen, int words, SearchLimit limit, long statesMax)
{
    private const int CapacityMin = 64;
    private const int StatesPerTimeCheck = 1024;

    private Frame[] _frames = new Frame[CapacityMin];
    private ulong[] _masks = new ulong[CapacityMin * words];
    private int _depth;

    public readonly bool IsEmpty => _depth == 0;

    public readonly ref Frame Last => ref _frames[_depth - 1];

    public readonly ReadOnlySpan<ulong> LastMask => _masks.AsSpan((_depth - 1) * words, words);

    /// <summary>Pushes a configuration, unless it was entered before.</summary>
    /// <exception cref="SearchLimitException">The search has reached a limit.</exception>
    public bool TryEnter(in Configuration now)
    {
        bool isNew = seen.Add(now.Key());
        if (!isNew) return false;
        if (seen.Count > statesMax) throw new SearchLimitException("states");
        if (seen.Count % StatesPerTimeCheck == 0) limit.CheckTime();
        if (_depth == _frames.Length)
        {
            Array.Resize(ref _frames, 2 * _depth);
            Array.Resize(ref _masks, 2 * _masks.Length);
        }

        _frames[_depth] = new Frame { At = now.At, Phase = SearchPhase.Writes, Cursor = now.Next(now.WritesHead) };
        now.Mask.CopyTo(_masks.AsSpan(_depth * words));
        _depth++;
        return true;
    }

    public void LeaveLast() => _depth--;
}

/// <summary>A configuration on the path, with the next step to try from it.</summary>
internal struct Frame
{
    public Position At;

    public SearchPhase Phase;

    /// <summary>In the first two phases, the operation to try next, or the head of the ring after the last one.</summary>
    public int Cursor;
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
