namespace Labs.Testing;

/// <summary>Fits lines to the terminal logger, which puts a real line break at the window's edge, even inside a word.</summary>
internal static class LoggerRows
{
    /// <summary>The columns that are left of a small terminal after the logger's indent. A test can't learn the real width.</summary>
    public const int Width = ReportLine.ScreenWidth - 6;

    private const int Indent = 4;

    /// <summary>Breaks a line between its words. A command is continued in the shell's own way, so its rows can be pasted.</summary>
    public static List<string> Of(ReportLine line)
    {
        if (!line.StaysWhole || line.ToString().Length <= Width)
            return line.Wrap(Width);

        string[] words = line.Style == LineStyle.Link ? [line.Text] : [.. ShellWord.WordsOf(line.Text).Select(word => word.TrimStart())];
        string ending = $" {ShellWord.Continuation}";
        // A path can't be continued, and a long head leaves no room for a command.
        bool startsBelowHead = words.Length == 1 || line.Head.Length > Width / 4;
        List<string> rows = startsBelowHead ? [line.Head.TrimEnd(), Indented(words[0], Width)] : [line.Head + words[0]];
        for (int i = 1; i < words.Length; i++)
        {
            int room = i == words.Length - 1 ? Width : Width - ending.Length;
            if (rows[^1].Length + 1 + words[i].Length <= room)
            {
                rows[^1] += $" {words[i]}";
            }
            else
            {
                rows[^1] += ending;
                rows.Add(Indented(words[i], room));
            }
        }

        return rows.FindAll(row => row.Length > 0);
    }

    private static string Indented(string word, int room) => new string(' ', Math.Clamp(room - word.Length, 0, Indent)) + word;
}
