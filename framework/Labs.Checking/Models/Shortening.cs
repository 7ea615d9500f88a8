namespace Labs.Checking.Models;

/// <summary>Shortens the text of a value for a message.</summary>
internal static class Shortening
{
    private const int ShownMax = 100;

    public static string InMiddle(string text) => text.Length <= ShownMax ? text : InMiddle(text, ShownMax / 3, ShownMax / 2);

    /// <inheritdoc cref="Wire.Ellipsis.InMiddle"/>
    public static string InMiddle(string text, int head, int tail) => Wire.Ellipsis.InMiddle(text, head, tail);

    /// <summary>Shortens a long text, but keeps the part in which it begins to differ from another text, if there is one.</summary>
    public static string Beside(string text, string? other) => TextContrast.Shorten(text, other, InMiddle);
}
