using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Renders the HTML pages of <c>labs copies</c>, the check for plagiarism: a list of similar pairs of submissions, and a
/// side-by-side comparison of each pair.</summary>
/// <remarks>The anonymous objects are the data for the templates <c>copies.liquid</c> and <c>pair.liquid</c>, which refer to their
/// properties by name.</remarks>
internal static class CopyPages
{
    /// <summary>Returns the page that lists the most similar pairs, with the median similarity of all pairs for comparison.</summary>
    /// <param name="pairs">All pairs, the most similar first.</param>
    /// <param name="listed">The pairs to list, each of which must get a page of its own.</param>
    /// <param name="unread">What could not be compared.</param>
    public static string List(string lab, IReadOnlyList<SimilarPair> pairs, List<SimilarPair> listed, string[] notes, string[] unread) =>
        HtmlPage.RenderPage($"{lab}: similar submissions", template: "copies", new
        {
            Notes = notes,
            Unread = unread,
            Count = $"{pairs.Count:N0}",
            Median = pairs.Count == 0 ? "" : $"{pairs[pairs.Count / 2].Percent}",
            Least = SimilarPair.PercentMin,
            LeftOut = pairs.Count(pair => pair.Percent >= SimilarPair.PercentMin) - listed.Count,
            Pairs = listed.Select((pair, i) => new { pair.Percent, Link = NameOf(i), First = pair.First.Name, Second = pair.Second.Name }),
        });

    /// <summary>Returns the file name of the page for the pair with this index in the list.</summary>
    public static string NameOf(int index) => $"pair-{index + 1}.html";

    /// <summary>Returns the page that shows the sources of a pair side by side, with the shared lines marked.</summary>
    public static string Pair(SimilarPair pair) => HtmlPage.RenderPage(
        $"{pair.First.Name} and {pair.Second.Name}: {pair.Percent} %",
        template: "pair",
        new { Sides = new[] { Side(pair.First, pair.Second), Side(pair.Second, pair.First) } });

    private static object Side(ComparedSubmission own, ComparedSubmission other)
    {
        var shared = own.Prints.SharedWith(other.Prints).SelectMany(own.Prints.PlacesOf)
            .SelectMany(place => Enumerable.Range(place.First, place.Last - place.First + 1), (place, line) => (place.File, line))
            .ToHashSet();
        var files = own.Files.Select((file, index) => new
        {
            file.Path,
            Lines = RoslynCompiler.TextOf(file).Lines
                .Select(line => new { Code = line.ToString(), IsShared = shared.Contains((index, line.LineNumber)) }),
        });
        return new { own.Name, Files = files };
    }
}
