using System.Globalization;
using System.Text;

namespace Labs.RaftLab.Tests;

/// <summary>Converts between a command's bytes and the string by which the tests compare and show it.</summary>
/// <remarks>The encoding is Latin-1, which maps each byte to one character, so any bytes survive the round trip. A membership change is
/// represented as a string too, such as <c>members 0,1,2</c>, so that the checks of commands also cover changes. No ordinary command may
/// begin with that prefix.</remarks>
internal static class Commands
{
    // The number of characters that a message shows of a command that it truncates.
    private const int ShownMax = 24;
    private const string ChangePrefix = "members ";

    public static string Text(ReadOnlyMemory<byte> command) => Encoding.Latin1.GetString(command.Span);

    public static ReadOnlyMemory<byte> Bytes(string command) => Encoding.Latin1.GetBytes(command);

    /// <summary>Turns arbitrary text, such as a command in the saved steps of a randomized test, into a valid command.</summary>
    /// <remarks>A character that doesn't fit into one byte is escaped, as in <c>\u20ac</c>. So is the first character of a text that would
    /// be mistaken for a membership change.</remarks>
    public static string Escape(string text) => text.AsSpan().ContainsAnyExceptInRange('\0', '\u00ff') || IsChange(text)
        ? string.Concat(text.Select((c, i) => c > '\u00ff' || (i == 0 && IsChange(text)) ? $"\\u{(int)c:x4}" : $"{c}"))
        : text;

    /// <summary>Returns the string that represents a membership change to these servers.</summary>
    public static string EncodeChange(IEnumerable<int> members) => $"{ChangePrefix}{string.Join(',', members.Order())}";

    /// <summary>Parses a string from <see cref="EncodeChange"/>. Returns <see langword="null"/> for an ordinary command.</summary>
    public static IReadOnlyList<int>? DecodeChange(string command) => IsChange(command)
        ? [.. command[ChangePrefix.Length..].Split(',').Select(id => int.Parse(id, CultureInfo.InvariantCulture))]
        : null;

    /// <summary>Formats a command for a failure message. A long command is truncated, but only if that makes the message shorter.</summary>
    public static string Show(string command) =>
        command.Any(char.IsControl) ? $"{command.Length} bytes with control characters"
        : command.Length > ShownMax + "... (99 bytes)".Length ? $"\"{command[..ShownMax]}...\" ({command.Length} bytes)"
        : $"\"{command}\"";

    /// <summary>Formats a command for a message that also shows <paramref name="other"/>.</summary>
    /// <remarks>If <see cref="Show"/> would hide the difference between the two, this quotes the part where they begin to differ.</remarks>
    public static string ShowDifference(string command, string other)
    {
        var looksAlike = Show(command) == Show(other) || command.AsSpan().CommonPrefixLength(other) >= ShownMax;
        return looksAlike && command != other ? TraceText.Contrast(command, other) : Show(command);
    }

    private static bool IsChange(string text) => text.StartsWith(ChangePrefix, StringComparison.Ordinal);
}
