namespace Labs.Grader.Authoring;

/// <summary>Cuts the pages of all labs, so that no link leads to something that was cut.</summary>
internal static class HandoutPages
{
    /// <summary>Returns the files for students. A page from which nothing was cut keeps its bytes.</summary>
    /// <param name="labs">The pages of each lab, by its name.</param>
    public static IReadOnlyList<SourceFile> Cut(IReadOnlyList<SourceFile> files, IReadOnlyDictionary<string, LabPages> labs)
    {
        if (!labs.Values.Any(lab => lab.AreCut)) return files;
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

    // Returns the texts by their paths. A page that was only about dropped parts is missing.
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

    // Removing a link can remove an anchor, or empty a section. Other links may lead there, so this repeats until nothing changes.
    private static Dictionary<string, string> RemoveDeadLinks(
        Dictionary<string, string> pages, Dictionary<string, string> originals, IReadOnlyDictionary<string, LabPages> labs)
    {
        string[] originalTargets = [.. TargetsIn(originals)];
        while (true)
        {
            var lostTargets = originalTargets.Except(TargetsIn(pages)).ToHashSet();
            var next = pages.ToDictionary(
                page => page.Key, page => Tidy(page.Key, PageLinks.WithoutCut(page.Key, page.Value, lostTargets)));
            if (!next.Except(pages).Any()) return next;
            pages = next;
        }

        string Tidy(string path, string text) => Locate(path, labs) is { } page ? page.Lab.Tidy(page.Name, originals[path], text) : text;
    }

    // Splits a path such as labs/raft/README.md; returns null if it is in none of the labs.
    private static (LabPages Lab, string Name)? Locate(string path, IReadOnlyDictionary<string, LabPages> labs) =>
        path.Split('/', 3) is [_, var folder, var name] && labs.TryGetValue(folder, out var lab) ? (lab, name) : null;

    private static IEnumerable<string> TargetsIn(Dictionary<string, string> pages) =>
        pages.SelectMany(page => new MarkdownText(page.Value).Anchors.Select(anchor => $"{page.Key}#{anchor}").Append(page.Key));
}
