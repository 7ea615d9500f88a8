namespace Labs.Simulation;

/// <summary>The source lines of the writes that may have given a place its value.</summary>
/// <param name="Lines">The lines, in the order of the source; null if one of them is unknown.</param>
/// <param name="First">The position of the first of these writes among the uses of its step.</param>
/// <param name="Last">The position of the last.</param>
internal sealed record CandidateLines(SourceLine[]? Lines, int First, int Last)
{
    public static CandidateLines None { get; } = new([], int.MaxValue, int.MinValue);

    public static CandidateLines Unknown { get; } = None with { Lines = null };

    public bool IsEmpty => Lines is [];

    public static CandidateLines Of(int position, FieldUse write) =>
        new(write.Line == 0 ? null : [new SourceLine(write.File!, write.Line)], position, position);

    /// <summary>Whether a use comes between the first of the writes and the last.</summary>
    public bool Surround(int position) => First < position && position < Last;

    public CandidateLines Union(CandidateLines other)
    {
        if (IsEmpty || other.IsEmpty)
            return IsEmpty ? other : this;
        var lines = Lines is null || other.Lines is null ? null : SourceLine.InOrder(Lines.Concat(other.Lines));
        return new CandidateLines(lines, Math.Min(First, other.First), Math.Max(Last, other.Last));
    }
}
