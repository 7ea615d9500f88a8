namespace Labs.Testing;

/// <summary>Wraps the lines of a report into short rows, so that the terminal logger of <c>dotnet test</c> doesn't mangle them.</summary>
/// <remarks>That logger inserts a real line break at the window's edge, even inside a word, so a long command could no longer be pasted.
/// This class breaks lines between words instead, and ends each unfinished row of a command with the shell's continuation
/// character.</remarks>
internal static class LoggerRows
{
    /// <summary>The width of a small terminal, minus the logger's indent.</summary>
    /// <remarks>A test can't find out the real width.</remarks>
    public const int Width = ReportLine.ScreenWidth - 6;

    private const int Indent = 4;

    /// <summary>Wraps one line, which consists of a label (<c>Head</c>) and a text.</summary>
    /// <remarks>A single word or a link is never split, so its row may exceed <see cref="Width"/>.</remarks>
    public static List<string> WrapLine(ReportLine line)
    {
        // StaysWhole marks commands and links, which line.Wrap never breaks. It wraps all other lines between their words.
        if (!line.StaysWhole || line.ToString().Length <= Width)
            return line.Wrap(Width);

        // What remains is a command or a link that is too long for one row. WordsOf splits as a shell does, so quoted text stays whole.
        string[] words = line.Style == LineStyle.Link ? [line.Text] : [.. ShellWord.WordsOf(line.Text).Select(word => word.TrimStart())];
        string continuation = $" {ShellWord.Continuation}";
        // The head gets a row of its own if the text can't be split, as with a path, or if the head is so long that it would leave little
        // room for a command.
        bool startsBelowHead = words.Length == 1 || line.Head.Length > Width / 4;
        List<string> rows = startsBelowHead ? [line.Head.TrimEnd(), Indented(words[0], Width)] : [line.Head + words[0]];
        for (int i = 1; i < words.Length; i++)
        {
            // The row may have to end with the continuation character, unless this is the last word.
            int room = i == words.Length - 1 ? Width : Width - continuation.Length;
            if (rows[^1].Length + 1 + words[i].Length <= room)
            {
                rows[^1] += $" {words[i]}";
            }
            else
            {
                rows[^1] += continuation;
                rows.Add(Indented(words[i], room));
            }
        }

        return rows.FindAll(row => row.Length > 0);
    }

    // Indents less than usual if the word wouldn't fit otherwise.
    private static string Indented(string word, int room) => new string(' ', Math.Clamp(room - word.Length, 0, Indent)) + word;
}
