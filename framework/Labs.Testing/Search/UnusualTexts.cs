namespace Labs.Testing;

/// <summary>Edge-case strings that a solution may confuse, split, trim, encode or sort wrongly. Randomized tests use them as keys, values
/// and commands.</summary>
public static class UnusualTexts
{
    /// <summary>Groups of strings that are easily mistaken for each other, or that break the same kind of encoding.</summary>
    /// <remarks>A trial takes its unusual keys from a single group, so that the similar strings meet.</remarks>
    public static IReadOnlyList<IReadOnlyList<string>> Groups { get; } =
    [
        ["", " ", "null", "0"],
        ["Key", "key", "key ", ""],
        ["1", "10", "01", "2"],
        ["a|b", "a,b;c:d=e", "a/b", "a b"],
        ["two\nlines", "\r\n", "\t", "\0", "\u001e\u001f"],
        ["\"a\\b\"", "{}", "[]", "%s"],
        // The same accented letter composed and decomposed, the euro sign, and two characters that sort differently in UTF-8 and UTF-16.
        ["\u00e9", "e\u0301", "\u20ac", "\ud83d\ude00", "\uff21"],
    ];

    /// <summary>All texts of the groups.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Groups.SelectMany(group => group).Distinct()];
}
