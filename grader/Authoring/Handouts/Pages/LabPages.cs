using System.Text.RegularExpressions;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Cuts from a lab's pages what a course leaves out: the dropped parts, and the hints.</summary>
/// <remarks>The hints are a page's <c>&lt;details&gt;</c> blocks. A page's name is its path in the lab, such as <c>README.md</c>.</remarks>
internal sealed partial class LabPages(BuiltSuite built, bool hasHints)
{
    private readonly Suite _suite = built.Suite;

    /// <summary>Whether the course leaves anything out.</summary>
    public bool AreCut => !hasHints || _suite.DroppedParts.Count > 0 || _suite.Lab.WithModel.Count > 0;

    /// <summary>Returns what is left of a page; null if the page was only about dropped parts.</summary>
    public string? Cut(string name, string text)
    {
        var page = new MarkdownText(text);
        var links = new FailureLinks(built, name);
        bool hadDroppedParts = page.Headings.Any(IsOfDroppedPart);
        RemoveDroppedParts(page, links);
        if (!hasHints) RemoveHints(page, links);

        bool hasOnlyTitle = page.Headings.Count() <= 1;
        if (name == "README.md") AddNotesOnCourse(page);
        else if (hadDroppedParts && hasOnlyTitle) return null;
        return page.ToString();
    }

    /// <summary>Removes the sections that cutting has emptied. One to which a failure can link states its rules instead.</summary>
    public string Tidy(string name, string original, string cut)
    {
        var page = new MarkdownText(cut);
        var links = new FailureLinks(built, name);
        foreach (string heading in page.EmptyHeadings.Except(new MarkdownText(original).EmptyHeadings).ToList())
        {
            var rules = links.RulesOf(heading).Select(rule => $"- {rule.Sentence}").DefaultIfEmpty("See the rules of the lab.");
            if (links.CanLeadTo(heading)) page.Add(heading, string.Join('\n', rules));
            else page.RemoveSections(other => other == heading);
        }

        return page.ToString();
    }

    private void RemoveDroppedParts(MarkdownText page, FailureLinks links)
    {
        page.RemoveSections(heading => IsOfDroppedPart(heading) || links.IsOnlyForDroppedRules(heading));
        page.RemoveTables(line => IsDropped(RuleTables.NameIn(line)));
        page.RemoveCode(line => IsDropped(CodeOfPart().Match(line).Groups["part"].Value));
        page.RemoveSentences(sentence => IsDropped(AboutPart().Match(sentence).Groups["part"].Value));
    }

    private static void RemoveHints(MarkdownText page, FailureLinks links)
    {
        string before = page.ToString();
        page.RemoveFolds(isKept: links.CanLeadTo);
        if (page.ToString() == before) return;
        page.RemoveSentences(AboutHints().IsMatch);
        if (page.ToString().Contains("hints", StringComparison.OrdinalIgnoreCase)) AddNote(page, "This course leaves out the hints.");
    }

    private void AddNotesOnCourse(MarkdownText readme)
    {
        if (_suite.DroppedParts.Count > 0)
        {
            string those = _suite.DroppedParts.Count == 1 ? "that part" : "those parts";
            AddNote(readme, $"This course leaves out {Coverage.NameOf(_suite.DroppedParts)}. Ignore any text and code that is only for {those}.");
        }

        foreach (string lab in _suite.Lab.WithModel)
            AddNote(readme, $"This course gives you a model of the lab `{lab}`. Where the text mentions your own solution of that lab, the model takes its place. `./lab run` doesn't work on a model, so skip the exercises with real processes.");
    }

    // A course can begin as a handout, whose pages have the note already.
    private static void AddNote(MarkdownText page, string note)
    {
        if (!page.ToString().Contains(note, StringComparison.Ordinal)) page.Add(heading: null, $"> {note}");
    }

    private bool IsOfDroppedPart(string heading) => IsDropped(DroppedParts.PartOfHeading(heading));

    private bool IsDropped(string? part) => _suite.DroppedParts.Contains(part);

    // A line of code for one part: "./lab grade raft --part C", or "public long Total();  // part C". "--part C,D" is for several.
    [GeneratedRegex(
        @"--part (?<part>[A-Z])(?![\w,])|[;}] +// part (?<part>[A-Z])$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CodeOfPart();

    // A sentence that begins with one part: "In part C, ..." or "The optional part C ...", but not "Part C and D ...".
    [GeneratedRegex(
        @"^\(?(In\s+part|Part|The\s+optional\s+part)\s+(?<part>[A-Z])(?!\w|,?\s+(and|or|to)\s)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AboutPart();

    // A sentence about the folded hints, such as "Then unfold the hints." The word alone is not enough, because protocols have hints, too.
    [GeneratedRegex(
        @"\b(un)?fold.*\bhints\b|\bhints\b.*\b(un)?fold|^If\s+the\s+hints\b|^\(?The\s+hints\s+of\b",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AboutHints();
}
