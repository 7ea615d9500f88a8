namespace Labs.Grader.Authoring;

/// <summary>Removes what a course withholds from the Markdown pages of all labs, without leaving broken links behind.</summary>
/// <remarks>A course can withhold the hints, and can drop parts of a lab, such as part C. <see cref="LabPages"/> cuts these from a single
/// page. But any page, even of another lab, may link to a section that was cut. So this class first cuts every page, and then removes the
/// dead links from all of them.</remarks>
internal static class HandoutPages
{
    /// <summary>Returns the files with their pages cut, and without the pages that were only about dropped parts.</summary>
    /// <remarks>A file that needs no change keeps its exact bytes.</remarks>
    /// <param name="labs">The editor for each lab's pages, by the lab's name.</param>
    public static IReadOnlyList<SourceFile> Cut(IReadOnlyList<SourceFile> files, IReadOnlyDictionary<string, LabPages> labs)
    {
        if (!labs.Values.Any(lab => lab.NeedsCutting)) return files;
        // The round trip through MarkdownText normalizes line breaks, so that a later comparison shows only real cuts.
        var originals = files.Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal))
            .ToDictionary(file => file.Path, file => new MarkdownText(file.Text()).ToString());
        var pages = RemoveDeadLinks(CutEach(originals, labs), originals, labs);

        List<SourceFile> result = [];
        foreach (var file in files)
        {
            bool isPage = originals.TryGetValue(file.Path, out string? original);
            if (!isPage) result.Add(file);
            else if (pages.TryGetValue(file.Path, out string? text))
                result.Add(text == original ? file : file.WithText(text));
        }

        return result;
    }

    // Returns each page's text by its path. A page that was only about dropped parts is omitted.
    private static Dictionary<string, string> CutEach(Dictionary<string, string> originals, IReadOnlyDictionary<string, LabPages> labs)
    {
        Dictionary<string, string> pages = [];
        foreach (var (path, original) in originals)
        {
            string? text = Locate(path, labs) is { } page ? page.Lab.Cut(page.Name, original) : original;
            if (text is not null) pages.Add(path, text);
        }

        return pages;
    }

    // Each pass removes the links to lost targets. Tidy then deletes the sections that have become empty, unless failure reports link to
    // them. Deleting a section, or the anchor tag next to a link, can break further links. So the passes repeat until no page changes.
    private static Dictionary<string, string> RemoveDeadLinks(
        Dictionary<string, string> pages, Dictionary<string, string> originals, IReadOnlyDictionary<string, LabPages> labs)
    {
        string[] originalTargets = [.. TargetsIn(originals)];
        while (true)
        {
            var lostTargets = originalTargets.Except(TargetsIn(pages)).ToHashSet();
            var next = pages.ToDictionary(
                page => page.Key, page => Tidy(page.Key, PageLinks.RemoveCutLinks(page.Key, page.Value, lostTargets)));
            if (!next.Except(pages).Any()) return next;
            pages = next;
        }

        string Tidy(string path, string text) => Locate(path, labs) is { } page ? page.Lab.Tidy(page.Name, originals[path], text) : text;
    }

    // Splits "labs/raft/README.md" into the editor for raft and "README.md". Returns null for a page outside the given labs.
    private static (LabPages Lab, string Name)? Locate(string path, IReadOnlyDictionary<string, LabPages> labs) =>
        path.Split('/', 3) is [_, var folder, var name] && labs.TryGetValue(folder, out var lab) ? (lab, name) : null;

    // Lists everything that a link can point to: each page as "PATH", and each of its anchors as "PATH#ANCHOR".
    private static IEnumerable<string> TargetsIn(Dictionary<string, string> pages) =>
        pages.SelectMany(page => new MarkdownText(page.Value).Anchors.Select(anchor => $"{page.Key}#{anchor}").Append(page.Key));
}
