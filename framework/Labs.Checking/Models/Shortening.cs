namespace Labs.Checking.Models;

/// <summary>Shortens the text of a long value so that it fits into a failure message.</summary>
internal static class Shortening
{
    private const int UncutLengthMax = 100;

    /// <summary>Cuts out the middle of a long text, as in <c>[1, 2, ..., 9]</c>. A short text is returned unchanged.</summary>
    public static string InMiddle(string text) =>
        text.Length <= UncutLengthMax ? text : InMiddle(text, UncutLengthMax / 3, UncutLengthMax / 2);

    /// <summary>Keeps at most <paramref name="head"/> characters of the start and <paramref name="tail"/> of the end.</summary>
    /// <remarks>Brackets and quotes stay well formed. If the middle can't be cut cleanly, the end is cut instead. A text with no safe place
    /// for a cut, like a single number, is returned unchanged.</remarks>
    public static string InMiddle(string text, int head, int tail) => Wire.Ellipsis.InMiddle(text, head, tail);

    /// <summary>Shortens a text that a message contrasts with another text, keeping the place where the two first differ.</summary>
    /// <param name="other">The other text. If it is null, this method simply cuts out the middle.</param>
    public static string KeepingDifference(string text, string? other) => TextContrast.Shorten(text, other, InMiddle);
}
