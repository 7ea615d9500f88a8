using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Selects the files of a course's labs that students get: the sources, the built suites and the solution file.</summary>
/// <remarks>Only the kinds of files that are listed here are included.</remarks>
/// <param name="catalog">The course.</param>
internal sealed class CourseFiles(LabCatalog catalog)
{
    private static readonly string[] Extensions =
        [".cs", ".csproj", ".css", ".gif", ".jpg", ".js", ".json", ".md", ".plan", ".png", ".props", ".svg", ".targets", ".txt"];

    /// <summary>Lists the labs that the user has named, or all.</summary>
    /// <exception cref="InputException">One of the names is not a lab's.</exception>
    public IReadOnlyList<string> Choose(IReadOnlyList<string> names)
    {
        var all = catalog.Labs();
        if (all.Count == 0) throw new InputException($"{catalog.LabsFolder} contains no lab; create one with 'labs new NAME'");
        return names.Count == 0 ? all : [.. all.Intersect(names.Select(catalog.Require))];
    }

    /// <summary>Lists a lab, and the labs without which its projects can't be built.</summary>
    public IReadOnlyList<string> WithNeeded(string lab) => [.. catalog.Labs().Intersect(SuiteInputs.FoldersOf(catalog.LabsFolder, lab))];

    /// <summary>Lists the files of some labs.</summary>
    /// <exception cref="InputException">A lab is incomplete, or a skeleton contains a solution.</exception>
    public IReadOnlyList<SourceFile> Of(IReadOnlyList<string> labs)
    {
        string[] leftOut =
        [
            .. Directory.GetDirectories(catalog.LabsFolder).Where(folder => File.Exists(Path.Combine(folder, Lab.FileName)))
                .Select(folder => Path.GetFileName(folder)).Except(labs),
        ];
        var sources = new FileTree(catalog.Course)
            .Walk("labs", path => IsSource(path) && !Kit.IsBuildFile(path) && !leftOut.Contains(path.Split('/')[1]))
            .Select(file => PageLinks.Without(file, path => path.Split('/') is ["labs", var lab, ..] && leftOut.Contains(lab)))
            .ToList();
        var paths = sources.Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
        foreach (string lab in labs) RefuseIncomplete(lab, labs, paths);
        SolutionLeak.Refuse(sources, catalog.SolutionsFolder);
        return
        [
            .. sources,
            .. labs.Select(lab =>
                SourceFile.OfText($"labs/{lab}/{Skeleton.FileName}", Skeleton.Listing(Path.Combine(catalog.LabsFolder, lab)))),
            .. labs.SelectMany(lab => SuiteCopy.Of(catalog, lab)),
            .. labs.Select(lab => SolutionFilter.Of(lab, WithNeeded(lab), paths)),
            SolutionFile.Of(paths),
        ];
    }

    private void RefuseIncomplete(string lab, IReadOnlyList<string> labs, HashSet<string> paths)
    {
        if (WithNeeded(lab).Except(labs).ToList() is [_, ..] needed)
        {
            string all = string.Join(',', needed.Concat(labs));
            throw new InputException($"{lab} can't be built without {string.Join(" and ", needed)}; write --labs {all}");
        }

        foreach (string part in (string[])["README.md", "api/*.csproj", "src/*.csproj", "tests/*.csproj"])
        {
            string[] ends = $"labs/{lab}/{part}".Split('*');
            if (!paths.Any(path => path.StartsWith(ends[0], StringComparison.Ordinal) && path.EndsWith(ends[^1], StringComparison.Ordinal)))
                throw new InputException($"labs/{lab}/{part} is missing, so the handout would be incomplete; restore it, or leave the lab out with --labs");
        }

        foreach (string folder in SuiteInputs.FoldersOf(catalog.LabsFolder, lab))
        {
            if (!Path.Exists(Path.Combine(catalog.LabsFolder, folder)))
                throw new InputException($"{lab} needs labs/{folder}, which is missing; restore it, or leave {lab} out with --labs");
        }
    }

    private static bool IsSource(string path) =>
        Extensions.Contains(Path.GetExtension(path)) && !path.Split('/').Any(part => part.StartsWith('.'));
}
