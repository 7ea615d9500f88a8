using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Finds the commands in a Markdown page, and says why one can't be pasted into a shell.</summary>
internal static partial class PageCommands
{
    /// <summary>Returns the lines of each block of commands. A block with a prompt shows output, so it isn't one.</summary>
    public static IEnumerable<string[]> BlocksOf(RepositoryFile page) =>
        from block in CodeBlock().Matches(page.Text.ReplaceLineEndings("\n"))
        let lines = block.Groups["code"].Value.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        where lines.Any(Program().IsMatch) && !lines.Any(line => line.StartsWith("$ ", StringComparison.Ordinal))
        select lines;

    /// <summary>Returns the commands in a page's blocks, sentences and tables.</summary>
    public static IEnumerable<string> AllOf(RepositoryFile page)
    {
        string prose = CodeBlock().Replace(page.Text.ReplaceLineEndings("\n"), "");
        var spans = CodeSpan().Matches(prose).Select(span => span.Groups["code"].Value.Replace('\n', ' '));
        return BlocksOf(page).SelectMany(block => block).Concat(spans.Where(span => Program().IsMatch(span)));
    }

    /// <summary>Whether a line has a comment or a description, or is no command at all.</summary>
    public static bool HasProse(string line) => !Program().IsMatch(line) || Prose().IsMatch(Quotation().Replace(line, "_"));

    /// <summary>Whether bash, zsh, PowerShell 5.1 and cmd.exe all read a command in the same way.</summary>
    public static bool IsPortable(string command) => Portable().IsMatch(command);

    /// <summary>Returns the words that a program should get from a portable command, with the program first.</summary>
    public static IEnumerable<string> WordsOf(string command) =>
        Word().Matches(command).Select(word => word.Value).TakeWhile(word => word != ">").Select(word => word.Trim('"'));

    [GeneratedRegex(@"^ *```.*\n(?<code>(?:.*\n)*?) *```|(?<=\n\n)(?<code>(?: {4}.*\n)+)", RegexOptions.Multiline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex("`(?<code>[^`]+)`")]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"^([A-Z_]+=\S* )*([\w./]*/lab|\.ci/\w+|\S+\.py|"
        + "labs|dotnet|git|gh|jq|java|openssl|zip|find|echo|alias|mkdir|cd|while read)( |$)")]
    private static partial Regex Program();

    [GeneratedRegex(@"""[^""]*""|'[^']*'")]
    private static partial Regex Quotation();

    // A comment, a second column, an ellipsis, an open quotation, a bracket or a word of a sentence.
    [GeneratedRegex(@"\s#|\s\s|\s\.\.\.|['""(]|[,:] | (a|an|the|and|or|to|of|for|with|you|your)( |$)")]
    private static partial Regex Prose();

    [GeneratedRegex(@"^[\w./-]+( ([\w./:=,+-]+|""[^""$`%!\\]*""))*( > [\w./-]+)?$")]
    private static partial Regex Portable();

    [GeneratedRegex(@"""[^""]*""|\S+")]
    private static partial Regex Word();
}
