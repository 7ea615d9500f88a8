namespace Labs.EventualLab.Tests;

/// <summary>What a client of part D has learned by reading a key, which determines the values that its next write replaces.</summary>
/// <remarks>The student's store gets only the context. The rest is the tests' own account of the same read, from which
/// <see cref="SiblingHistory"/> works out the values that must remain.</remarks>
/// <param name="Values">The values that the client has read, and those that they had replaced, as far as that is certain.</param>
/// <param name="Context">The opaque string that the student's store returned with the values.</param>
public sealed record SeenValues(IReadOnlySet<string> Values, string Context)
{
    /// <summary>The state of a client that has read nothing, so that its write replaces nothing.</summary>
    public static readonly SeenValues None = new(new HashSet<string>(), "");

    /// <summary>The numbers of the writes that the client has certainly seen. Its next write must replace them.</summary>
    internal IReadOnlySet<int> CertainWrites { get; init; } = new HashSet<int>();

    /// <summary>The numbers of the writes that the client may have seen, including <see cref="CertainWrites"/>. Its next write may replace
    /// them.</summary>
    /// <remarks>The two sets can differ if several writes have the same value, because a read doesn't tell which of them it
    /// shows.</remarks>
    internal IReadOnlySet<int> PossibleWrites { get; init; } = new HashSet<int>();
}
