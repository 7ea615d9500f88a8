namespace Labs.ShardKvLab.Tests;

/// <summary>A put in a plan. It names its version relative to the latest one that any client has learned, so that it keeps its meaning if
/// other steps are left out.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; <see langword="null"/> if a transaction only checks the key.</param>
/// <param name="Offset">The difference from the latest known version: 0, <see cref="Old"/> or <see cref="TooHigh"/>.</param>
internal sealed record PlannedPut(string Key, string? Value, int Offset = 0)
{
    public const int Old = -1;

    // No key reaches this version. Otherwise, a late copy of a refused put could be executed, which the handout doesn't forbid.
    public const int TooHigh = 1_000_000;

    private const string Nothing = "nothing";
    private const string In = " in \"";

    private static readonly Dictionary<int, string> Endings = new()
    {
        [Old] = " with an old version",
        [TooHigh] = " with too high a version",
        [0] = "",
    };

    /// <summary>The put in the text of a step, such as <c>"x" in "k1"</c> or <c>nothing in "k2" with an old version</c>.</summary>
    public static StepWord<PlannedPut> Word { get; } = new(
        "\"VALUE\" in \"KEY\"",
        put => $"{(put.Value is null ? Nothing : Quote(put.Value))} in {Quote(put.Key)}{Endings[put.Offset]}",
        Read,
        () => $"'\"x\" in \"k1\"' or '{Nothing} in \"k1\"', which may go on '{Endings[Old].Trim()}' or '{Endings[TooHigh].Trim()}'")
    {
        Examples = ["\"x\" in \"k1\""],
        ChangeTexts = (put, change) => put with { Value = put.Value is null ? null : change(put.Value), Key = change(put.Key) },
    };

    // Commas separate the puts of a transaction.
    private static string Quote(string text) => StepWord.Text.Write(text).Replace(",", "\\u002c", StringComparison.Ordinal);

    private static (bool, PlannedPut) Read(string text)
    {
        var (offset, ending) = Endings.First(known => text.EndsWith(known.Value, StringComparison.Ordinal));
        for (int at = text.IndexOf(In, StringComparison.Ordinal); at >= 0; at = text.IndexOf(In, at + 1, StringComparison.Ordinal))
        {
            (bool isValue, string? value) = text[..at] == Nothing ? (true, null) : StepWord.Text.Read(text[..at]);
            if (isValue && StepWord.Text.Read(text[(at + In.Length - 1)..^ending.Length]) is (true, var key))
                return (true, new(key, value, offset));
        }

        return default;
    }
}
