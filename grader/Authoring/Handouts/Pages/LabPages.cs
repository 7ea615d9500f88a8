using System.Text.RegularExpressions;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Cuts from a lab's pages what a course leaves out: the dropped parts, and the hints.</summary>
/// <remarks><see cref="Cut"/> comes first, and then <see cref="Tidy"/>, after each removal of dead links. The hints are the folded blocks,
/// whereas <see cref="Rule.Hints"/> is the anchor of a rule's section in <see cref="Rule.HintsFile"/>, to which its failures
/// link.</remarks>
/// <param name="hasHints">Whether students get the hints.</param>
internal sealed partial class LabPages(BuiltSuite built, bool hasHints)
{
    private readonly Suite _suite = built.Suite;

    /// <summary>Whether the course leaves anything out.</summary>
    public bool AreCut => !hasHints || _suite.DroppedParts.Count > 0 || _suite.Lab.WithModel.Count > 0;

    /// <summary>Returns what is left of a page; null if the page was only about dropped parts.</summary>
    /// <param name="name">The page's path in the lab.</param>
    public string? Cut(string name, string text)
    {
        var page = new MarkdownText(text);
        bool hadDroppedParts = page.Headings.Any(IsOfDroppedPart);
        RemoveParts(page, name);
        if (!hasHints) RemoveHints(page, name);
        // A page that has only its title left was an introduction to these parts.
        if (name != "README.md") return hadDroppedParts && page.Headings.Count() <= 1 ? null : page.ToString();
        if (_suite.DroppedParts.Count > 0)
        {
            string those = _suite.DroppedParts.Count == 1 ? "that part" : "those parts";
            AddNote(page, $"This course leaves out {Coverage.NameOf(_suite.DroppedParts)}. Ignore any text and code that is only for {those}.");
        }

        foreach (string lab in _suite.Lab.WithModel)
            AddNote(page, $"This course gives you a model of the lab `{lab}`. Where the text mentions your own solution of that lab, the model takes its place. `./lab run` doesn't work on a model, so skip the exercises with real processes.");
        return page.ToString();
    }

    /// <summary>Removes the sections that have lost all their text. One to which a failure can link states its rules instead.</summary>
    /// <param name="name">The page's path in the lab.</param>
    /// <param name="original">The page's text in the course.</param>
    /// <param name="text">What is left of the text.</param>
    public string Tidy(string name, string original, string text)
    {
        var page = new MarkdownText(text);
        foreach (string heading in page.EmptyHeadings.Except(new MarkdownText(original).EmptyHeadings).ToList())
        {
            var rules = RulesOf(name, heading).Select(rule => $"- {rule.Sentence}").DefaultIfEmpty("See the rules of the lab.");
            if (CanFailureLinkTo(name, heading)) page.Add(heading, string.Join('\n', rules));
            else page.RemoveSections(other => other == heading);
        }

        return page.ToString();
    }

    private void RemoveParts(MarkdownText page, string name)
    {
        var droppedAnchors = _suite.Rules.Except(_suite.KeptRules).Select(rule => rule.Hints).ToHashSet();
        page.RemoveSections(heading => IsOfDroppedPart(heading) || IsOnlyForDroppedRules(heading));
        page.RemoveTables(line => _suite.DroppedParts.Any(part => RuleTables.NameIn(line) == part));
        page.RemoveCode(line => IsDropped(PartOfCode().Match(line)));
        page.RemoveSentences(sentence => IsDropped(AboutPart().Match(sentence)));

        bool IsOnlyForDroppedRules(string heading) =>
            name == Rule.HintsFile && droppedAnchors.Contains(Handout.AnchorOf(heading)!) && !CanFailureLinkTo(name, heading);

        bool IsDropped(Match match) => _suite.DroppedParts.Contains(match.Groups["part"].Value);
    }

    // A page's hints are its <details> blocks.
    private void RemoveHints(MarkdownText page, string name)
    {
        string before = page.ToString();
        page.RemoveFolds(heading => CanFailureLinkTo(name, heading));
        if (page.ToString() == before) return;
        page.RemoveSentences(AboutHints().IsMatch);
        if (page.ToString().Contains("hints", StringComparison.OrdinalIgnoreCase)) AddNote(page, "This course leaves out the hints.");
    }

    // A course can begin as a handout, whose pages have the note already.
    private static void AddNote(MarkdownText page, string note)
    {
        if (!page.ToString().Contains(note, StringComparison.Ordinal)) page.Add(heading: null, $"> {note}");
    }

    private bool IsOfDroppedPart(string heading) => DroppedParts.PartOfHeading(heading) is { } part && _suite.DroppedParts.Contains(part);

    // The kept rules that link to this section.
    private IEnumerable<Rule> RulesOf(string name, string heading) =>
        _suite.KeptRules.Where(rule => name == Rule.HintsFile && rule.Hints == Handout.AnchorOf(heading));

    // A failure links to the section of its rule, unless its check names another: then the suite's source has that anchor in quotes.
    // Rules.cs is skipped, because it also has the anchors of dropped rules, and lab.json has no checks.
    private bool CanFailureLinkTo(string name, string heading) => RulesOf(name, heading).Any() || built.Sources
        .Where(file => Path.GetFileName(file.Path) is not ("Rules.cs" or Lab.FileName))
        .Any(file => file.Text().Contains($"\"{Handout.AnchorOf(heading)}\"", StringComparison.Ordinal));

    // A line of code for one part: "./lab grade raft --part C", or "public long Total();  // part C". "--part C,D" is for several.
    [GeneratedRegex(
        @"--part (?<part>[A-Z])(?![\w,])|[;}] +// part (?<part>[A-Z])$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PartOfCode();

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
