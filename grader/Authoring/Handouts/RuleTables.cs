using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The tables of rules in a lab's pages. Each follows a line <c>&lt;!-- rules: NAME --&gt;</c>, and is written from the
/// suite.</summary>
/// <remarks>If the same page has a line <c>&lt;!-- limits: NAME --&gt;</c>, the rules with a time or a number go there instead.</remarks>
internal sealed partial class RuleTables(string folder, Suite suite)
{
    private const string Header = "| rule | what must hold |";

    private string[] Pages => Folders.FilesIn(folder, "*.md");

    private IEnumerable<TableMark> Marks => Pages.SelectMany(page => MarksIn(TextOf(page)));

    private HashSet<string?> Anchors =>
    [
        .. Pages.Where(page => Path.GetFileName(page) == Rule.HintsFile)
            .SelectMany(page => TextOf(page).ReplaceLineEndings("\n").Split('\n')).Select(Handout.AnchorOf),
    ];

    /// <summary>Returns the name of the table that a line marks; <see langword="null"/> for any other line.</summary>
    public static string? NameIn(string line) => MarksIn(line.Trim() + "\n").FirstOrDefault()?.Name;

    /// <summary>Writes the tables again, and adds the general hints of a declared service that the lab has not replaced.</summary>
    /// <exception cref="InputException">A page can't be written, or is not valid Unicode.</exception>
    public void Write()
    {
        foreach (var rule in suite.Rules.Where(rule => rule.GeneralHints is not null && !Anchors.Contains(rule.Hints)))
        {
            string heading = char.ToUpperInvariant(rule.Hints[0]) + rule.Hints[1..].Replace('-', ' ');
            var hints = EditedText.Read(Path.Combine(folder, Rule.HintsFile));
            string section = $"\n## {heading}\n\n{rule.GeneralHints}\n";
            hints.Write(hints.Text + section.ReplaceLineEndings(EditedText.LineBreakOf(hints.Text)));
        }

        foreach (string path in Pages)
        {
            var page = EditedText.Read(path);
            page.Write(WithTables(page.Text));
        }
    }

    /// <summary>Returns a page for students, whose tables state the rules as they are checked. A current page stays as it is.</summary>
    /// <exception cref="InputException">A table has lost its mark, so it can't be written again.</exception>
    public SourceFile Current(SourceFile page)
    {
        string text = page.Text();
        if (suite.Rules.Count > 0 && Table().Replace(text, "").Contains(Header, StringComparison.Ordinal))
            throw new InputException($"{page.Path} has a table of rules without a line <!-- rules: NAME --> or <!-- limits: NAME --> above it, so it may differ from what is checked; restore that line, or delete the table");
        string current = WithTables(text);
        return current == text ? page : page.WithText(current);
    }

    /// <summary>Lists the tables that no page has.</summary>
    public IEnumerable<string> Missing()
    {
        var marks = Marks.ToList();
        var unstated = suite.KeptRules.Where(rule => !marks.Exists(mark => mark.Accepts(rule)));
        return unstated.Select(rule => rule.Table).Distinct().Select(table =>
            $"no page of labs/{suite.Lab.Name} states the rules of '{table}'; add the line <!-- rules: {table} --> where they belong");
    }

    /// <summary>Lists the ways in which the pages differ from the rules that are checked.</summary>
    public IEnumerable<string> Problems()
    {
        var texts = Pages.ToDictionary(Name, TextOf);
        foreach (string problem in Missing()) yield return problem;
        foreach (var (page, text) in texts)
        {
            foreach (string problem in MarksIn(text).SelectMany(ProblemsOf)) yield return $"{page}: {problem}";
            if (WithTables(text) != text)
                yield return $"{page} differs from the suite's rules; run 'labs rules {suite.Lab.Name} --write'";
            foreach (string name in FoldedTables(text))
                yield return $"{page}: the rules of '{name}' are inside a <details> block; move them out, so that every student sees them";
        }

        var anchors = Anchors;
        foreach (var rule in suite.KeptRules.Where(rule => !anchors.Contains(rule.Hints)))
            yield return $"the rule {rule.Id} links to {rule.See}, but there is no such heading; add it, with the usual causes";
    }

    private static string TextOf(string page) => EditedText.Read(page).Text;

    // Lists the names of the tables that a handout without hints would lack.
    private static IEnumerable<string> FoldedTables(string text)
    {
        var withoutHints = new MarkdownText(text);
        withoutHints.RemoveFolds(isKept: _ => false);
        var kept = MarksIn($"{withoutHints}\n").Select(mark => mark.Line);
        return MarksIn(text).ExceptBy(kept, mark => mark.Line).Select(mark => mark.Name).Distinct();
    }

    private static IEnumerable<TableMark> MarksIn(string text) => Table().Matches(text).Select(MarkOf);

    private static TableMark MarkOf(Match table) => new(
        table.Groups["line"].Value,
        table.Groups["name"].Value,
        table.Groups["limits"].Success,
        table.Groups["except"].Value.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries));

    private IEnumerable<string> ProblemsOf(TableMark mark)
    {
        var ids = suite.Rules.Where(rule => rule.Table == mark.Name).Select(rule => rule.Id).ToList();
        if (ids.Count == 0) return [$"no rule belongs to the table '{mark.Name}'; remove the line {mark.Line}"];
        return mark.Exceptions.Except(ids).Select(id => $"the table '{mark.Name}' has no rule '{id}'; correct the line {mark.Line}");
    }

    private IEnumerable<Rule> RulesBelow(TableMark mark, string text)
    {
        var rules = suite.Rules.Where(mark.Accepts);
        if (mark.IsOfLimits) return rules;
        var limits = MarksIn(text).Where(other => other.IsOfLimits).ToList();
        return rules.Where(rule => !limits.Exists(other => other.Accepts(rule)));
    }

    private string Name(string page) => $"labs/{suite.Lab.Name}/{Path.GetFileName(page)}";

    private string WithTables(string text) => Table().Replace(text, table =>
    {
        var mark = MarkOf(table);
        var rows = RulesBelow(mark, text).Select(rule =>
            $"| [{rule.Id}]({Rule.HintsFile}#{rule.Hints}) | {rule.Sentence.Replace("|", "\\|", StringComparison.Ordinal)}{Note(rule)} |");
        string end = EditedText.LineBreakOf(text);
        return string.Join(end, [mark.Line, Header, "|---|---|", .. rows]) + end;
    });

    private string Note(Rule rule) =>
        rule.IsAdvice && !suite.Lab.Demands.Contains(rule.Id) ? " *This is advice, and costs no points.*" : "";

    // A formatter of Markdown puts a blank line above a table, and pads its cells.
    [GeneratedRegex(
        @"^(?<line><!-- (?:rules: (?<name>[^\r\n]+)|(?<limits>limits): (?<name>[^\r\n]+?)(?: except (?<except>[^\r\n]+))?) -->)"
            + @" *\r?\n(?:\s*(?=\| *rule *\|))?(?:\|[^\n]*(?:\n|\z))*",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Table();

    // The line above a table. Its exceptions are the ids of rules that have a limit, but stay in the first table.
    private sealed record TableMark(string Line, string Name, bool IsOfLimits, IReadOnlyList<string> Exceptions)
    {
        public bool Accepts(Rule rule) => rule.Table == Name && (!IsOfLimits || IsLimit(rule));

        private bool IsLimit(Rule rule) => rule is TimeRule or AmountRule && !Exceptions.Contains(rule.Id);
    }
}
