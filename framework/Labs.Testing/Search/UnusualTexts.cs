namespace Labs.Testing;

/// <summary>Texts that a solution may confuse, split, trim, encode or sort wrongly. Searches use them as keys, values and
/// commands.</summary>
public static class UnusualTexts
{
    /// <summary>Groups of texts that are easily taken for each other, or that break the same kind of encoding.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> Groups { get; } =
    [
        ["", " ", "null", "0"],
        ["Key", "key", "key ", ""],
        ["1", "10", "01", "2"],
        ["a|b", "a,b;c:d=e", "a/b", "a b"],
        ["two\nlines", "\r\n", "\t", "\0", "\u001e\u001f"],
        ["\"a\\b\"", "{}", "[]", "%s"],
        // Composed and decomposed letters, and two texts whose order differs between UTF-8 and UTF-16.
        ["\u00e9", "e\u0301", "\u20ac", "\ud83d\ude00", "\uff21"],
    ];

    /// <summary>All texts of the groups.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Groups.SelectMany(group => group).Distinct()];
}
