namespace Labs.EventualLab.Tests;

/// <summary>The values of a key that a client has seen.</summary>
/// <param name="Values">The values that it has read, and those that they had replaced.</param>
/// <param name="Context">The context that came with them.</param>
public sealed record SeenValues(IReadOnlySet<string> Values, string Context)
{
    /// <summary>For a client that has read nothing.</summary>
    public static readonly SeenValues None = new(new HashSet<string>(), "");

    /// <summary>The numbers of the writes that the client has certainly seen.</summary>
    internal IReadOnlySet<int> Certain { get; init; } = new HashSet<int>();

    /// <summary>The numbers of the writes that it may have seen, because they have a text that it has read.</summary>
    internal IReadOnlySet<int> Possible { get; init; } = new HashSet<int>();
}
