namespace Labs.Checking;

/// <summary>Shortens a value that a message contrasts with another one, so that the reader can see where the two differ.</summary>
internal static class TextContrast
{
    private const int ShownMax = 60;

    // Up to this length, a cut would save less than its dots add.
    private const int WholeMax = ShownMax + 8;

    /// <summary>Shortens a text in the usual way, unless that would hide where it begins to differ from the other text.</summary>
    /// <param name="other">The text with which it is contrasted; null if there is none.</param>
    /// <param name="shorten">Shortens a text in the usual way, by leaving out its middle.</param>
    public static string Shorten(string text, string? other, Func<string, string> shorten)
    {
        string usual = shorten(text);
        if (other is null || other == text || usual == text) return usual;
        int at = FirstDifference(text, other);
        string otherUsual = shorten(other);
        bool isHidden = usual == otherUsual || Omits(usual, text, at) || Omits(otherUsual, other, at);
        return isHidden ? AroundDifference(text, other) : usual;
    }

    /// <summary>Returns the one of several texts that has the longest beginning in common with a text, without being equal to it.</summary>
    public static string? Closest(string? text, IEnumerable<string?> others) =>
        text is null ? null : others.OfType<string>().Where(other => other != text).MaxBy(other => FirstDifference(text, other));

    /// <summary>Cuts a long text to the part in which it begins to differ from another text.</summary>
    /// <remarks>Both texts are cut at the same position. Otherwise, two texts that repeat a pattern could give the same part.</remarks>
    public static string AroundDifference(string text, string other) =>
        Around(text, FirstDifference(text, other), Math.Max(text.Length, other.Length));

    public static string Around(string text, int at) => Around(text, at, text.Length);

    private static string Around(string text, int at, int longest)
    {
        if (text.Length <= WholeMax) return text;
        int start = Math.Clamp(at - (ShownMax / 2), 0, longest - ShownMax);
        int end = Math.Min(start + ShownMax, text.Length);
        // A cut never splits a surrogate pair.
        if (start > 0 && char.IsLowSurrogate(text[start])) start--;
        if (end < text.Length && char.IsLowSurrogate(text[end])) end++;
        return $"{(start > 0 ? "... " : "")}{text[start..end]}{(end < text.Length ? " ..." : "")}";
    }

    private static int FirstDifference(string text, string other) => text.AsSpan().CommonPrefixLength(other);

    private static bool Omits(string shortened, string text, int at)
    {
        int head = FirstDifference(shortened, text);
        int tail = shortened.Reverse().Zip(text.Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        return at >= head && at < text.Length - tail;
    }
}
