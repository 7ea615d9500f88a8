using Labs.Grader.Files;

namespace Labs.Grader.Authoring;

/// <summary>Cuts the pages of all labs, so that no link leads to something that was cut.</summary>
internal static class HandoutPages
{
    /// <summary>Returns the files for students. A page from which nothing was cut keeps its bytes.</summary>
    /// <param name="files">The files in <c>labs/</c>.</param>
    /// <param name="labs">The pages of each lab, by its name.</param>
    public static IReadOnlyList<SourceFile> Cut(IReadOnlyList<SourceFile> files, IReadOnlyDictionary<string, LabPages> labs)
    {
        if (!labs.Values.Any(lab => lab.AreCut)) return files;
        var originals = files.Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal))
            .ToDictionary(file => file.Path, file => new MarkdownText(TextDecoder.Decode(file.Content).Text).ToString());
        var pages = originals.Select(page => (page.Key, Text: LabOf(page.Key) is var (lab, name) ? lab.Cut(name, page.Value) : page.Value))
            .Where(page => page.Text is not null).ToDictionary(page => page.Key, page => page.Text!);
        string[] targets = [.. TargetsIn(originals)];
        // Removing a link can remove an anchor, or empty a section. Other links may lead there.
        for (bool hasChanged = true; hasChanged;)
        {
            var (before, cut) = (pages, targets.Except(TargetsIn(pages)).ToHashSet());
            pages = before.ToDictionary(page => page.Key, page => Tidy(page.Key, PageLinks.WithoutCut(page.Key, page.Value, cut)));
            hasChanged = pages.Except(before).Any();
        }

        return
        [
            .. from file in files
               let original = originals.GetValueOrDefault(file.Path)
               let text = pages.GetValueOrDefault(file.Path)
               where original is null || text is not null
               select text == original ? file : SourceFile.OfText(file.Path, text),
        ];

        (LabPages Lab, string Name)? LabOf(string path) =>
            path.Split('/', 3) is [_, var folder, var name] && labs.TryGetValue(folder, out var lab) ? (lab, name) : null;

        string Tidy(string path, string text) => LabOf(path) is var (lab, name) ? lab.Tidy(name, originals[path], text) : text;
    }

    private static IEnumerable<string> TargetsIn(Dictionary<string, string> pages) =>
        pages.SelectMany(page => new MarkdownText(page.Value).Anchors.Select(anchor => $"{page.Key}#{anchor}").Append(page.Key));
}
