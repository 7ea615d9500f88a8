namespace Labs.Checking.Search;

/// <summary>The explicit stack of the depth-first <see cref="LinearizationSearch"/>, which also keeps the search from entering a
/// configuration twice, and enforces its limits on states and time.</summary>
/// <remarks>
/// <para>The search builds a legal order of concurrent operations, one step at a time. A <see cref="Configuration"/> says which operations
/// are in the order so far, and which state of the model results. It consists of a few numbers (<c>At</c>) and a bit mask of operations
/// (<c>Mask</c>). The stack saves both for each configuration on the path, so that the search can backtrack to it.</para>
/// <para>This is a mutable struct only to save the search an indirection, so never copy it.</para>
/// </remarks>
/// <param name="seen">All configurations that were ever entered, including those that have been popped.</param>
/// <param name="words">The length of a <see cref="Configuration.Mask"/>.</param>
/// <param name="statesMax">The most configurations that may be entered. The limits call configurations "states".</param>
internal struct SearchPath(ConfigurationSet seen, int words, SearchLimit limit, long statesMax)
{
    private const int CapacityMin = 64;
    private const int StatesPerCancellationCheck = 1024;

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
    public bool TryEnter(in Configuration current)
    {
        bool isNew = seen.Add(current.Key());
        if (!isNew) return false;
        if (seen.Count > statesMax) throw new SearchLimitException("states");
        if (seen.Count % StatesPerCancellationCheck == 0) limit.ThrowIfCanceled();
        if (_depth == _frames.Length)
        {
            Array.Resize(ref _frames, 2 * _depth);
            Array.Resize(ref _masks, 2 * _masks.Length);
        }

        // WritesHead is the sentinel of the circular list of remaining writes, so the cursor starts at the first write.
        _frames[_depth] = new Frame { At = current.At, Phase = SearchPhase.Writes, Cursor = current.Next(current.WritesHead) };
        current.Mask.CopyTo(_masks.AsSpan(_depth * words));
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

    /// <summary>In the phases <see cref="SearchPhase.Writes"/> and <see cref="SearchPhase.OptionalOperations"/>, the operation to try
    /// next.</summary>
    /// <remarks>Each of these phases walks a circular list of operations. At the end, the cursor is the list's sentinel.</remarks>
    public int Cursor;
}

/// <summary>The kinds of steps from a configuration, in the order in which they are tried.</summary>
/// <remarks>The order is coded in <c>LinearizationSearch.TryNextStep</c>, and doesn't depend on these values. Reads have no phase, because
/// the search does each read as soon as it fits.</remarks>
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
