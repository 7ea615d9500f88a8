using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Renders the HTML pages of <c>labs copies</c>, the check for plagiarism: a list of similar pairs of submissions, and a
/// side-by-side comparison of each pair.</summary>
/// <remarks>The anonymous objects are the data for the templates <c>copies.liquid</c> and <c>pair.liquid</c>, which refer to their
/// properties by name.</remarks>
internal static class CopyPages
{
    /// <summary>Returns the page that lists the most similar pairs, with the median similarity of all pairs for comparison.</summary>
    /// <param name="lab">The lab's title.</param>
    /// <param name="pairs">All pairs, the most similar first.</param>
    /// <param name="shown">The number of pairs to list, each of which must get a page of its own.</param>
    public static string List(string lab, IReadOnlyList<SimilarPair> pairs, int shown) =>
        HtmlPage.RenderPage($"{lab}: similar submissions", template: "copies", new
        {
            Count = $"{pairs.Count:N0}",
            Median = pairs.Count == 0 ? "" : $"{pairs[pairs.Count / 2].Percent}",
            Pairs = pairs.Take(shown)
                .Select((pair, i) => new { pair.Percent, Link = NameOf(i), First = pair.First.Name, Second = pair.Second.Name }),
        });

    /// <summary>Returns the file name of a pair's page.</summary>
    /// <param name="index">The pair's index in the list.</param>
    public static string NameOf(int index) => $"pair-{index + 1}.html";

    /// <summary>Returns the page that shows the sources of a pair side by side.</summary>
    /// <remarks>Each shared line links to the same code on the other side.</remarks>
    public static string Pair(SimilarPair pair)
    {
        var (first, second) = (pair.First, pair.Second);
        // Prints are a submission's fingerprints: hashes of short runs of tokens, each with the places (ranges of lines) where it occurs.
        ulong[] shared = [.. first.Prints.SharedWith(second.Prints)];
        object[] sides = [Side("a", first, "b", second, shared), Side("b", second, "a", first, shared)];
        return HtmlPage.RenderPage($"{first.Name} and {second.Name}: {pair.Percent} %", template: "pair", new { Sides = sides });
    }

    // Builds the data for one half of the page. A line's anchor consists of the side, the file's index and the line number, as in "a0-17".
    // Its Twin is the anchor of the matching code on the other side, or empty if the line isn't shared. "shared" has the fingerprints that
    // both submissions contain.
    private static object Side(string side, ComparedSubmission own, string otherSide, ComparedSubmission other, ulong[] shared)
    {
        // A line may be covered by several fingerprints, and each may occur several times on the other side. The first match is used.
        var twins = new Dictionary<(int File, int Line), SourceLines>();
        foreach (ulong hash in shared)
        {
            foreach (var place in own.Prints.PlacesOf(hash))
                for (int line = place.First; line <= place.Last; line++) twins.TryAdd((place.File, line), other.Prints.PlacesOf(hash)[0]);
        }

        var files = own.Files.Select((file, index) => new
        {
            file.Path,
            Lines = RoslynCompiler.TextOf(file).Lines.Select(line => new
            {
                Code = line.ToString(),
                IsBlank = string.IsNullOrWhiteSpace(line.ToString()),
                Anchor = $"{side}{index}-{line.LineNumber}",
                Twin = twins.TryGetValue((index, line.LineNumber), out var twin) ? $"{otherSide}{twin.File}-{twin.First}" : "",
            }),
        });
        return new { own.Name, Files = files };
    }
}
