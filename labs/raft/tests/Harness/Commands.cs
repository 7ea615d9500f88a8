using System.Globalization;
using System.Text;

namespace Labs.RaftLab.Tests;

/// <summary>Converts commands to text, which is easy to compare and to show.</summary>
internal static class Commands
{
    private const int ShownMax = 24;
    private const string Change = "members ";

    public static string Text(ReadOnlyMemory<byte> command) => Encoding.Latin1.GetString(command.Span);

    public static ReadOnlyMemory<byte> Bytes(string command) => Encoding.Latin1.GetBytes(command);

    /// <summary>Returns the command for a text of a plan. A letter that is not one byte is spelled out, as in <c>\u20ac</c>, and so is the
    /// first letter of a text that looks like a change of the members.</summary>
    public static string OfText(string text) => text.AsSpan().ContainsAnyExceptInRange('\0', '\u00ff') || IsChange(text)
        ? string.Concat(text.Select((letter, i) => letter > '\u00ff' || (i == 0 && IsChange(text)) ? $"\\u{(int)letter:x4}" : $"{letter}"))
        : text;

    /// <summary>Returns the text that stands for a change of the members, so that all checks of commands hold for changes, too.</summary>
    public static string OfChange(IEnumerable<int> members) => $"{Change}{string.Join(',', members.Order())}";

    /// <summary>Returns the members in a text of <see cref="OfChange"/>; <see langword="null"/> for any other command.</summary>
    public static IReadOnlyList<int>? MembersIn(string command) => IsChange(command)
        ? [.. command[Change.Length..].Split(',').Select(id => int.Parse(id, CultureInfo.InvariantCulture))]
        : null;

    /// <summary>Formats a command for a message.</summary>
    public static string Show(string command) =>
        command.Any(char.IsControl) ? $"{command.Length} bytes with control characters"
        : command.Length > ShownMax + "... (99 bytes)".Length ? $"\"{command[..ShownMax]}...\" ({command.Length} bytes)"
        : $"\"{command}\"";

    /// <summary>Formats a command for a message that contrasts it with another command, and shows where the two differ.</summary>
    public static string Contrast(string command, string other)
    {
        var looksAlike = Show(command) == Show(other) || command.AsSpan().CommonPrefixLength(other) >= ShownMax;
        return looksAlike && command != other ? TraceText.Contrast(command, other) : Show(command);
    }

    private static bool IsChange(string text) => text.StartsWith(Change, StringComparison.Ordinal);
}
