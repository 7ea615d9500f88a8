namespace Labs.Checking.Search;

/// <summary>The explicit stack of the depth-first <see cref="LinearizationSearch"/>, which also keeps the search from entering a
/// configuration twice, and enforces its limits on states and time.</summary>
/// <remarks>
/// <para>A <see cref="Configuration"/> says which operations the search has put in order, and which state results. For each configuration
/// on the path, the stack saves what backtracking needs: a <see cref="Frame"/>, and a bit mask of the operations that are still running but
/// already in the order.</para>
/// <para>This is a mutable struct only to save the search an indirection, so never copy it.</para>
/// </remarks>
/// <param name="seen">All configurations that were ever entered, including those that have been popped.</param>
/// <param name="words">The length of a <see cref="Configuration.Mask"/>.</param>
internal struct SearchPath(ConfigurationSet seen, int words, SearchLimit limit, long statesMax)
{
    private const int CapacityMin = 64;
    private const int StatesPerTimeCheck = 1024;

    private Frame[] _frames = new Frame[CapacityMin];

    // The masks of all frames, one after the other, so that a push need not allocate.
    private ulong[] _masks = new ulong[CapacityMin * words];

    private int _depth;

    public readonly bool IsEmpty => _depth == 0;

    /// <summary>The top frame. Don't keep the reference across <see cref="TryEnter"/>, which may reallocate the frames.</summary>
    public readonly ref Frame Last => ref _frames[_depth - 1];

    public readonly ReadOnlySpan<ulong> LastMask => _masks.AsSpan((_depth - 1) * words, words);

    /// <summary>Pushes a configuration, or returns false if it has been entered before.</summary>
    /// <exception cref="SearchLimitException">The search has reached a limit.</exception>
    public bool TryEnter(in Configuration now)
    {
        bool isNew = seen.Add(now.Key());
        if (!isNew) return false;
        if (seen.Count > statesMax) throw new SearchLimitException("states");
        if (seen.Count % StatesPerTimeCheck == 0) limit.ThrowIfCanceled();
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

/// <summary>A configuration on the path, and how far the search has got in trying the steps that lead on from it.</summary>
internal struct Frame
{
    public Position At;

    public SearchPhase Phase;

    /// <summary>In the first two phases, which each walk a circular list of operations, the operation to try next. At the end of the list,
    /// it is the list's head.</summary>
    public int Cursor;
}

/// <summary>The kinds of steps from a configuration, in the order in which they are tried.</summary>
internal enum SearchPhase : byte
{
    /// <summary>Do one of the writes that certainly took effect, other than the unobserved writes.</summary>
    Writes,

    /// <summary>Do one of the operations that may or may not have taken effect.</summary>
    OptionalOperations,

    /// <summary>Do all the writes that can be next and whose effect no read has seen, as one step.</summary>
    UnobservedWrites,

    /// <summary>If the remaining operation that returns first is optional, assume that it never took effect.</summary>
    Drop,

    Exhausted,
}
