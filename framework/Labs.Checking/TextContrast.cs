namespace Labs.Checking;

/// <summary>Shortens a long value that a message contrasts with another, so that the reader can still see where the two differ.</summary>
/// <remarks>Long values normally lose their middle. If a wrong value and the right one differ only there, they would look the same in the
/// message. In that case, each is cut to a window around their first difference instead.</remarks>
internal static class TextContrast
{
    private const int WindowLength = 60;

    // Up to this length, a cut would save nothing, because "... " and " ..." add 8 characters.
    private const int UncutLengthMax = WindowLength + 8;

    /// <summary>Shortens a text in the usual way, unless that would hide where it begins to differ from the other text.</summary>
    /// <param name="other">The text with which it is contrasted; null if there is none.</param>
    /// <param name="shorten">Shortens a text in the usual way, by leaving out its middle.</param>
    public static string Shorten(string text, string? other, Func<string, string> shorten)
    {
        string usual = shorten(text);
        if (other is null || other == text || usual == text) return usual;
        int at = FirstDifference(text, other);
        string otherUsual = shorten(other);
        // A message calls this method once for each of its two texts. The test is symmetric, so that both are cut in the same way.
        bool isDifferenceHidden = usual == otherUsual || OmitsIndex(usual, text, at) || OmitsIndex(otherUsual, other, at);
        return isDifferenceHidden ? AroundDifference(text, other) : usual;
    }

    /// <summary>Picks the best text to contrast with: the one that shares the longest prefix with <paramref name="text"/> without being
    /// equal to it. Returns null if there is none.</summary>
    public static string? Closest(string? text, IEnumerable<string?> others) =>
        text is null ? null : others.OfType<string>().Where(other => other != text).MaxBy(other => FirstDifference(text, other));

    /// <summary>Cuts a long text to a window around its first difference from another text.</summary>
    /// <remarks>The window starts at the same index for both texts. Otherwise, two texts that repeat a pattern could show identical
    /// windows.</remarks>
    public static string AroundDifference(string text, string other) =>
        Around(text, FirstDifference(text, other), Math.Max(text.Length, other.Length));

    /// <summary>Cuts a long text to a window around the index <paramref name="at"/>.</summary>
    public static string Around(string text, int at) => Around(text, at, text.Length);

    // "longest" is the length of the longer of the contrasted texts. Clamping the window to that length gives both texts the same start.
    private static string Around(string text, int at, int longest)
    {
        if (text.Length <= UncutLengthMax) return text;
        int start = Math.Clamp(at - (WindowLength / 2), 0, longest - WindowLength);
        int end = Math.Min(start + WindowLength, text.Length);
        // Widen the window rather than split a surrogate pair.
        if (start > 0 && char.IsLowSurrogate(text[start])) start--;
        if (end < text.Length && char.IsLowSurrogate(text[end])) end++;
        return $"{(start > 0 ? "... " : "")}{text[start..end]}{(end < text.Length ? " ..." : "")}";
    }

    private static int FirstDifference(string text, string other) => text.AsSpan().CommonPrefixLength(other);

    // Whether shortening has removed text[at]. The cut was made by the caller's function, so infer it from the prefix and the suffix that
    // the two strings share.
    private static bool OmitsIndex(string shortened, string text, int at)
    {
        int keptAtStart = FirstDifference(shortened, text);
        int keptAtEnd = shortened.Reverse().Zip(text.Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        return at >= keptAtStart && at < text.Length - keptAtEnd;
    }
}
