using System.Text.RegularExpressions;

namespace Labs.Grader.Terminal;

/// <summary>Keeps word wrapping from breaking the shell commands in a message, so that the user can still paste them.</summary>
/// <remarks>Messages are plain text, so commands are recognized by a heuristic. <see cref="Glue"/> replaces their spaces with a
/// placeholder, which makes each command look like one word. After wrapping, <see cref="Unglue"/> restores the spaces.</remarks>
internal static partial class InlineCommands
{
    private const char GluedSpace = '\0';
    private const string WordStart = @"(?<=\A| )";

    // A whole command in single quotes, as in "try 'git pull' first".
    private const string QuotedCommand = WordStart + @"'(?:\S*[/\\]lab|labs|dotnet|git) [^']*'";

    // The path of the launcher script "lab", which may be quoted, such as ./lab or '/my course/lab'.
    private const string Script = WordStart + @"(?:\S*[/\\]lab|'[^']*/lab'|""[^""]*\\lab"")";

    // These programs' names also occur in prose, as in "all labs pass". So they begin a command only at the start of a line,
    // after two spaces or a colon, or after a word that introduces a command, as in "next: dotnet test" and "run git pull".
    private const string Tool = @"(?<=\A *|  |: |\b(?:[Rr]un|see|use|with|write|under) )(?:labs|dotnet|git|cd)";

    // The arguments reach to the end of the line, or to the first ", " or "; " outside quotation marks.
    private const string Arguments = @"(?:'[^']*'|""[^""]*""|(?![,;] ).)*";

    /// <summary>Replaces the spaces in each command, so that it counts as one word. The line keeps its length.</summary>
    public static string Glue(string line) => Command().Replace(line, command => command.Value.Replace(' ', GluedSpace));

    public static string Unglue(string text) => text.Replace(GluedSpace, ' ');

    [GeneratedRegex($"{QuotedCommand}|(?:{Script}|{Tool}) {Arguments}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Command();
}
