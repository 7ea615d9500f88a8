using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Renders the HTML pages of <c>labs copies</c>, the check for plagiarism: a list of similar pairs of submissions, and a
/// side-by-side comparison of each pair.</summary>
/// <remarks>The anonymous objects are the data for the templates <c>copies.liquid</c> and <c>pair.liquid</c>, which refer to their
/// properties by name.</remarks>
internal static class CopyPages
{
    public const string IndexName = "index.html";

    /// <summary>Returns all pages: the index, and one for each pair that it names.</summary>
    /// <param name="labs">The comparison of the lab itself, followed by those of the labs that it builds on.</param>
    /// <param name="unread">What could not be compared.</param>
    public static SourceFile[] All(string title, IReadOnlyList<LabComparison> labs, IEnumerable<string> unread)
    {
        var pages = labs.SelectMany(lab => lab.Pairs.Listed).Concat(labs.SelectMany(lab => lab.Pairs.Folded))
            .Select((pair, i) => (Pair: pair, Name: $"pair-{i + 1}.html")).ToList();
        var links = pages.ToDictionary(page => (object)page.Pair, page => page.Name, ReferenceEqualityComparer.Instance);
        string index = HtmlPage.RenderPage($"{title}: similar submissions", template: "copies", new
        {
            Unread = unread.ToArray(),
            Least = SimilarPair.PercentMin,
            Labs = labs.Select(lab => new
            {
                Name = lab.Lab,
                lab.Notes,
                Count = $"{lab.Pairs.Compared:N0}",
                Median = $"{lab.Pairs.MedianPercent()}",
                HasVersions = lab.Pairs.Listed.Concat(lab.Pairs.Folded).Any(pair => VersionsOf(pair).Length > 0),
                Pairs = lab.Pairs.Listed.Select(Row).ToArray(),
                lab.Pairs.LeftOut,
                Folded = lab.Pairs.Folded.Select(Row).ToArray(),
                HasBelowLimit = lab.Pairs.ClosestBelowLimit.Count > 0,
                TooLittle = lab.Pairs.SharingTooLittle.Count + lab.Pairs.TooLittleLeftOut,
                lab.Pairs.TooLittleLeftOut,
            }).ToArray(),
        });
        return [.. pages.Select(page => File(page.Name, Pair(page.Pair))), File(IndexName, index)];

        object Row(SimilarPair pair) => new { pair.Percent, Link = links[pair], Names = NamesOf(pair), Versions = VersionsOf(pair) };

        static SourceFile File(string name, string html) => new(name, Encoding.UTF8.GetBytes(html));
    }

    /// <summary>Returns the page that shows the sources of a pair side by side, with the shared lines marked.</summary>
    public static string Pair(SimilarPair pair) => HtmlPage.RenderPage(
        $"{NamesOf(pair)}: {pair.Percent} %",
        template: "pair",
        new { Sides = new[] { Side(pair.First, pair.Second), Side(pair.Second, pair.First) } });

    private static string NamesOf(SimilarPair pair) => $"{pair.First.Submission.Name} and {pair.Second.Submission.Name}";

    private static string VersionsOf(SimilarPair pair) =>
        string.Join(" and ", new[] { pair.First.Version.Name, pair.Second.Version.Name }.Where(name => name.Length > 0));

    private static object Side(PairSide own, PairSide other)
    {
        var shared = own.Version.Prints.LinesSharedWith(other.Version.Prints);
        var files = own.Version.Files.Select((file, index) =>
        {
            var lines = RoslynCompiler.TextOf(file).Lines
                .Select(line => new { Code = line.ToString(), IsShared = shared.Contains(new(index, line.LineNumber)) });
            return new { file.Path, Lines = lines };
        });
        return new { own.Submission.Name, Version = own.Version.Name, Files = files };
    }
}
