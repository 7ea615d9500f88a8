using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Generates the tables of rules in a lab's Markdown pages from its test suite, so that the pages state exactly what is
/// checked.</summary>
/// <remarks>
/// <para>Each <see cref="Rule"/> of the suite names the table that it belongs to, usually after a part of the lab, such as <c>A</c>. The
/// author places that table with a <i>mark</i>, an HTML comment on a line of its own, and this class replaces the rows below the
/// mark:</para>
/// <code>
/// &lt;!-- rules: A --&gt;
/// | rule | what must hold |
/// |---|---|
/// | [one-leader](FAILURES.md#two-leaders) | A term has at most one leader. |
/// </code>
/// <para>Each row links to a section in the lab's page of hints (<c>Rule.HintsFile</c>). <c>Rule.Hints</c> is that section's anchor.</para>
/// <para>A long table can be split. If the same page also has the mark <c>&lt;!-- limits: A --&gt;</c>, the rules that limit a time or an
/// amount go there instead. With <c>&lt;!-- limits: A except ID, ID --&gt;</c>, the listed rules stay in the main table.</para>
/// </remarks>
/// <param name="folder">The lab's folder.</param>
internal sealed partial class RuleTables(string folder, Suite suite)
{
    private const string Header = "| rule | what must hold |";

    private string[] Pages => Folders.FilesIn(folder, "*.md");

    private IEnumerable<TableMark> Marks => Pages.SelectMany(page => MarksIn(TextOf(page)));

    // The anchors of the headings in the page of hints. AnchorOf gives null for any other line. Like the two properties above, this reads
    // the disk on each access.
    private HashSet<string?> HintAnchors =>
    [
        .. Pages.Where(page => Path.GetFileName(page) == Rule.HintsFile)
            .SelectMany(page => TextOf(page).ReplaceLineEndings("\n").Split('\n')).Select(HandoutLinks.AnchorOf),
    ];

    /// <summary>Returns the name of the table if the line is a mark, and otherwise <see langword="null"/>.</summary>
    public static string? NameIn(string line) => MarksIn(line.Trim() + "\n").FirstOrDefault()?.Name;

    /// <summary>Regenerates the tables in the lab's pages on disk.</summary>
    /// <remarks>This also extends the page of hints. A rule that the framework generates, as opposed to one that the author wrote, has a
    /// default text for its hints (<c>GeneralHints</c>). That text is appended unless the page already has the rule's section.</remarks>
    /// <exception cref="InputException">A page can't be written, or is not valid Unicode.</exception>
    public void Write()
    {
        // Rules can share a section. The filter is lazy and rereads the anchors for each rule, so such a section is added only once.
        foreach (var rule in suite.Rules.Where(rule => rule.GeneralHints is not null && !HintAnchors.Contains(rule.Hints)))
        {
            // Make a heading that has the rule's anchor: "no-answer" gets the heading "No answer".
            string heading = char.ToUpperInvariant(rule.Hints[0]) + rule.Hints[1..].Replace('-', ' ');
            var hints = EditedText.Read(Path.Combine(folder, Rule.HintsFile));
            string section = $"\n## {heading}\n\n{rule.GeneralHints}\n";
            hints.Write(hints.Text + section.ReplaceLineEndings(EditedText.LineBreakOf(hints.Text)));
        }

        foreach (string path in Pages)
        {
            // EditedText keeps the file's encoding, and doesn't touch the file if the text is unchanged.
            var page = EditedText.Read(path);
            page.Write(WithFreshTables(page.Text));
        }
    }

    /// <summary>Returns a page with regenerated tables, without writing to disk. A page that is up to date is returned unchanged.</summary>
    /// <exception cref="InputException">A table of rules has no mark, so it can't be regenerated.</exception>
    public SourceFile Regenerate(SourceFile page)
    {
        string text = page.Text();
        // Table() matches each mark with its table. A header that remains after deleting these belongs to a table without a mark.
        if (suite.Rules.Count > 0 && Table().Replace(text, "").Contains(Header, StringComparison.Ordinal))
            throw new InputException($"{page.Path} has a table of rules without a line <!-- rules: NAME --> or <!-- limits: NAME --> above it, so it may differ from what is checked; restore that line, or delete the table");
        string current = WithFreshTables(text);
        return current == text ? page : page.WithText(current);
    }

    /// <summary>Returns a message for each table that has a rule which no mark on any page covers.</summary>
    public IEnumerable<string> FindUnstatedRules()
    {
        var marks = Marks.ToList();
        // A course can drop parts of a lab. KeptRules lacks the rules of those parts, which need not be stated.
        var unstated = suite.KeptRules.Where(rule => !marks.Exists(mark => mark.Accepts(rule)));
        return unstated.Select(rule => rule.Table).Distinct().Select(table =>
            $"no page of labs/{suite.Lab.Name} states the rules of '{table}'; add the line <!-- rules: {table} --> where they belong");
    }

    /// <summary>Lists the ways in which the pages differ from the rules that are checked.</summary>
    public IEnumerable<string> Problems()
    {
        var texts = Pages.ToDictionary(Name, TextOf);
        foreach (string problem in FindUnstatedRules()) yield return problem;
        foreach (var (page, text) in texts)
        {
            foreach (string problem in MarksIn(text).SelectMany(ProblemsOf)) yield return $"{page}: {problem}";
            if (WithFreshTables(text) != text)
                yield return $"{page} differs from the suite's rules; run 'labs rules {suite.Lab.Name} --write'";
            foreach (string name in TablesInsideHints(text))
                yield return $"{page}: the rules of '{name}' are inside a <details> block; move them out, so that every student sees them";
        }

        var anchors = HintAnchors;
        foreach (var rule in suite.KeptRules.Where(rule => !anchors.Contains(rule.Hints)))
            yield return $"the rule {rule.Id} links to {rule.See}, but there is no such heading; add it, with the usual causes";
    }

    private static string TextOf(string page) => EditedText.Read(page).Text;

    // Lists the names of the tables inside <details> blocks ("folds"). These blocks count as hints, which a course may withhold from
    // students. Such a table is found by removing all folds, and seeing which marks have disappeared.
    private static IEnumerable<string> TablesInsideHints(string text)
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

    // Lists the rules for the table below a mark. A main table omits the rules that a table of limits on the same page takes.
    private IEnumerable<Rule> RulesBelow(TableMark mark, string text)
    {
        var rules = suite.Rules.Where(mark.Accepts);
        if (mark.IsOfLimits) return rules;
        var limits = MarksIn(text).Where(other => other.IsOfLimits).ToList();
        return rules.Where(rule => !limits.Exists(other => other.Accepts(rule)));
    }

    private string Name(string page) => $"labs/{suite.Lab.Name}/{Path.GetFileName(page)}";

    private string WithFreshTables(string text) => Table().Replace(text, table =>
    {
        var mark = MarkOf(table);
        var rows = RulesBelow(mark, text).Select(rule =>
            $"| [{rule.Id}]({Rule.HintsFile}#{rule.Hints}) | {rule.Sentence.Replace("|", "\\|", StringComparison.Ordinal)}{Note(rule)} |");
        string lineBreak = EditedText.LineBreakOf(text);
        return string.Join(lineBreak, [mark.Line, Header, "|---|---|", .. rows]) + lineBreak;
    });

    // Breaking an advisory rule only causes a warning, unless the course enforces the rule under "demands" in lab.json.
    private string Note(Rule rule) =>
        rule.IsAdvice && !suite.Lab.Demands.Contains(rule.Id) ? " *This is advice, and costs no points.*" : "";

    // The first string matches a mark. Its groups are "line" (the whole mark), "name", "limits" (set for a table of limits) and "except".
    // The second string matches the line break and the table's rows, if there are any. Markdown formatters put a blank line above a table
    // and pad its cells, so blank lines are skipped if the header "| rule |" follows them.
    [GeneratedRegex(
        @"^(?<line><!-- (?:rules: (?<name>[^\r\n]+)|(?<limits>limits): (?<name>[^\r\n]+?)(?: except (?<except>[^\r\n]+))?) -->)"
            + @" *\r?\n(?:\s*(?=\| *rule *\|))?(?:\|[^\n]*(?:\n|\z))*",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Table();

    // A parsed mark. Exceptions are the rule ids after "except", which stay in the main table although they are limits.
    private sealed record TableMark(string Line, string Name, bool IsOfLimits, IReadOnlyList<string> Exceptions)
    {
        public bool Accepts(Rule rule) => rule.Table == Name && (!IsOfLimits || IsLimit(rule));

        private bool IsLimit(Rule rule) => rule is TimeRule or AmountRule && !Exceptions.Contains(rule.Id);
    }
}
