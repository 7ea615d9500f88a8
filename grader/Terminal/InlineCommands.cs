using System.Text.RegularExpressions;

namespace Labs.Grader.Terminal;

/// <summary>Finds the shell commands in a message, and keeps each in one piece while its line is wrapped.</summary>
internal static partial class InlineCommands
{
    private const char GluedSpace = '\0';
    private const string WordStart = @"(?<=\A| )";

    // As in "try 'git pull' first".
    private const string QuotedCommand = WordStart + @"'(?:\S*[/\\]lab|labs|dotnet|git) [^']*'";

    // The script's path, such as ./lab or '/my course/lab'.
    private const string Script = WordStart + @"(?:\S*[/\\]lab|'[^']*/lab'|""[^""]*\\lab"")";

    // These words also occur in prose. They begin a command in "next: dotnet test" and "run git pull", but not in "all labs pass".
    private const string Tool = @"(?<=\A *|  |: |\b(?:[Rr]un|see|use|with|write|under) )(?:labs|dotnet|git|cd)";

    // Arguments end with their clause: at ", " or "; " outside quotation marks.
    private const string Arguments = @"(?:'[^']*'|""[^""]*""|(?![,;] ).)*";

    /// <summary>Replaces the spaces in each command, so that it counts as one word. The line keeps its length.</summary>
    public static string Glue(string line) => Command().Replace(line, command => command.Value.Replace(' ', GluedSpace));

    public static string Unglue(string text) => text.Replace(GluedSpace, ' ');

    [GeneratedRegex($"{QuotedCommand}|(?:{Script}|{Tool}) {Arguments}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Command();
}
