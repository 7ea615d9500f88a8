namespace Labs.ShardKvLab.Tests;

/// <summary>A put as it is written in a plan, which is the list of steps that a randomized scenario records for replay.</summary>
/// <remarks>A put must name its key's current version. Shrinking a failed plan removes steps, which changes the versions, so a literal
/// version would go stale. A planned put therefore gives its version relative to the highest one that any client has learned.</remarks>
/// <param name="Value">The value to write; <see langword="null"/> if a transaction only checks the key's version.</param>
/// <param name="Offset">What to add to the highest known version: 0, <see cref="OldOffset"/> or <see cref="TooHighOffset"/>.</param>
internal sealed record PlannedPut(string Key, string? Value, int Offset = 0)
{
    public const int OldOffset = -1;

    // So large that no key ever reaches the version. Otherwise a late copy of a refused put could be executed once the key has caught up.
    // The lab's README doesn't forbid that, so the tests must not provoke it.
    public const int TooHighOffset = 1_000_000;

    private const string Nothing = "nothing";
    private const string In = " in \"";

    // Read takes the first suffix that matches, so the empty one must come last.
    private static readonly Dictionary<int, string> Suffixes = new()
    {
        [OldOffset] = " with an old version",
        [TooHighOffset] = " with too high a version",
        [0] = "",
    };

    /// <summary>Prints and parses a put in the text of a step, such as <c>"x" in "k1"</c> or <c>nothing in "k2" with an old
    /// version</c>.</summary>
    /// <remarks>The arguments are a placeholder for lists of steps, the printer, the parser, and the expected form for error messages.
    /// Plans are stored in files, so a text that parses today must keep its meaning.</remarks>
    public static StepWord<PlannedPut> Word { get; } = new(
        "\"VALUE\" in \"KEY\"",
        put => $"{(put.Value is null ? Nothing : Quote(put.Value))} in {Quote(put.Key)}{Suffixes[put.Offset]}",
        Read,
        () => $"'\"x\" in \"k1\"' or '{Nothing} in \"k1\"', which may go on '{Suffixes[OldOffset].Trim()}' or '{Suffixes[TooHighOffset].Trim()}'")
    {
        Examples = ["\"x\" in \"k1\""],
        // Stress tests use this to make the strings long or unique. They take the first string for the data, so Value must come first.
        ChangeTexts = (put, change) => put with { Value = put.Value is null ? null : change(put.Value), Key = change(put.Key) },
    };

    // Commas separate the puts of a transaction, so a comma within a key or value is escaped.
    private static string Quote(string text) => StepWord.Text.Write(text).Replace(",", "\\u002c", StringComparison.Ordinal);

    // Parses VALUE in "KEY" and a suffix, or returns false. Keys and values can contain the separator, so this tries each occurrence of it
    // until both sides parse as quoted strings. The separator's last character is the key's opening quote.
    private static (bool, PlannedPut) Read(string text)
    {
        var (offset, suffix) = Suffixes.First(known => text.EndsWith(known.Value, StringComparison.Ordinal));
        for (int at = text.IndexOf(In, StringComparison.Ordinal); at >= 0; at = text.IndexOf(In, at + 1, StringComparison.Ordinal))
        {
            (bool isValue, string? value) = text[..at] == Nothing ? (true, null) : StepWord.Text.Read(text[..at]);
            if (isValue && StepWord.Text.Read(text[(at + In.Length - 1)..^suffix.Length]) is (true, var key))
                return (true, new(key, value, offset));
        }

        return default;
    }
}
