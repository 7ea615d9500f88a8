using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Renders the HTML pages of <c>labs copies</c>, the check for plagiarism: a list of similar pairs of submissions, and a
/// side-by-side comparison of each pair.</summary>
/// <remarks>The anonymous objects are the data for the templates <c>copies.liquid</c> and <c>pair.liquid</c>, which refer to their
/// properties by name.</remarks>
internal static class CopyPages
{
    /// <summary>Returns the page that lists the most similar pairs, with the median similarity of all pairs for comparison.</summary>
    /// <param name="pairs">Each of the listed pairs must get a page of its own.</param>
    /// <param name="unread">What could not be compared.</param>
    public static string List(string lab, PairList pairs, string[] notes, string[] unread) =>
        HtmlPage.RenderPage($"{lab}: similar submissions", template: "copies", new
        {
            Notes = notes,
            Unread = unread,
            Count = $"{pairs.Compared:N0}",
            Median = $"{pairs.MedianPercent()}",
            Least = SimilarPair.PercentMin,
            pairs.LeftOut,
            pairs.SharingTooLittle,
            HasVersions = pairs.Listed.Any(pair => VersionsOf(pair).Length > 0),
            Pairs = pairs.Listed
                .Select((pair, i) => new { pair.Percent, Link = NameOf(i), Names = NamesOf(pair), Versions = VersionsOf(pair) }),
        });

    /// <summary>Returns the file name of the page for the pair with this index in the list.</summary>
    public static string NameOf(int index) => $"pair-{index + 1}.html";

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
        var files = own.Version.Files.Select((file, index) =>
        {
            var shared = own.Version.Prints.LinesSharedWith(other.Version.Prints, index);
            var lines = RoslynCompiler.TextOf(file).Lines
                .Select(line => new { Code = line.ToString(), IsShared = shared.Contains(line.LineNumber) });
            return new { file.Path, Lines = lines };
        });
        return new { own.Submission.Name, Version = own.Version.Name, Files = files };
    }
}
