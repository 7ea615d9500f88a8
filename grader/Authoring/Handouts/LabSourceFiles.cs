using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Reads the files in <c>labs/</c> that a handout may contain. Only the kinds of files that are listed here are read.</summary>
internal sealed class LabSourceFiles(LabCatalog catalog)
{
    private static readonly string[] SourceExtensions =
        [".cs", ".csproj", ".css", ".gif", ".jpg", ".js", ".json", ".md", ".plan", ".png", ".props", ".svg", ".targets", ".txt"];

    /// <summary>Whether a file is in the folder of its lab's hidden scenarios.</summary>
    public static bool IsHidden(SourceFile file) => file.Path.Split('/', 3) is [_, _, var inLab] && SuiteInputs.IsHidden(inLab);

    /// <summary>Lists a lab, and the labs that must be handed out with it. A lab that a model replaces is not among them.</summary>
    public IReadOnlyList<string> WithNeeded(string lab) =>
        [.. catalog.Labs().Intersect(FoldersOf(lab)).Except(new LabsEntry(catalog.LabsFolder, lab).ReplacedByModels())];

    /// <summary>Reads the files of some labs, including the hidden ones, and the files that belong to no lab.</summary>
    /// <exception cref="InputException">A lab is incomplete, or a file is misplaced or gives away a solution.</exception>
    public IReadOnlyList<SourceFile> Read(IReadOnlyList<string> labs)
    {
        var sources = Select(labs);
        foreach (string lab in labs) RefuseIncomplete(lab, labs, [.. sources.Select(file => file.Path)]);
        var visible = sources.FindAll(file => !IsHidden(file));
        foreach (var file in visible) StrayFiles.RefuseMisplaced(file);
        SolutionLeak.Refuse(visible, catalog.SolutionsFolder);
        return sources;
    }

    // The lists of labs lose those that are left out. Other links to such labs become plain text.
    private List<SourceFile> Select(IReadOnlyList<string> labs)
    {
        string[] leftOut =
        [
            .. Directory.GetDirectories(catalog.LabsFolder).Where(folder => File.Exists(Path.Combine(folder, Lab.FileName)))
                .Select(folder => Path.GetFileName(folder)).Except(labs),
        ];
        // A suite that has a model of a lab still needs that lab's contract, even if the lab is left out.
        var neededBySuites = labs.SelectMany(lab => SuiteInputs.FilesOf(catalog.LabsFolder, lab, withHidden: false))
            .Select(path => Path.GetRelativePath(catalog.Course, path).Replace(Path.DirectorySeparatorChar, '/')).ToHashSet();
        var sources = new FileTree(catalog.Course)
            .Walk("labs", path => IsSource(path) && !Kit.IsBuildFile(path) && !IsLeftOut(path) && path != CourseSettings.FilePath);
        return [.. sources.Select(new LeftOutLabs(leftOut, labs).RemoveFrom).Select(file => PageLinks.Without(file, IsLeftOut))];

        bool IsLeftOut(string path) => path.Split('/') is ["labs", var lab, ..] && leftOut.Contains(lab) && !neededBySuites.Contains(path);
    }

    // A lab needs the labs that it builds on, its README and its projects, and all folders that these projects need.
    private void RefuseIncomplete(string lab, IReadOnlyList<string> labs, string[] paths)
    {
        if (WithNeeded(lab).Except(labs).ToList() is [_, ..] needed)
        {
            string all = string.Join(',', needed.Concat(labs));
            string instead = string.Concat(needed.Intersect(catalog.LabOf(lab).Models).Select(name =>
                $", or add \"withModel\": [\"{name}\"] to the {Lab.FileName} of each lab that builds on {name}"));
            throw new InputException($"{lab} can't be built without {string.Join(" and ", needed)}; write --labs {all}, or list these labs in {CourseSettings.FilePath}{instead}");
        }

        foreach (string part in (string[])["README.md", "api/*.csproj", "src/*.csproj", "tests/*.csproj"])
        {
            // The texts before and after the star; without a star, both are the whole path.
            string[] ends = $"labs/{lab}/{part}".Split('*');
            if (!paths.Any(path => path.StartsWith(ends[0], StringComparison.Ordinal) && path.EndsWith(ends[^1], StringComparison.Ordinal)))
                throw new InputException($"labs/{lab}/{part} is missing, so the handout would be incomplete; restore it, or leave the lab out with --labs");
        }

        foreach (string folder in FoldersOf(lab))
        {
            if (!Path.Exists(Path.Combine(catalog.LabsFolder, folder)))
                throw new InputException($"{lab} needs labs/{folder}, which is missing; restore it, or leave {lab} out with --labs");
        }
    }

    // The names of the folders in labs/ that a lab's projects need.
    private IReadOnlyList<string> FoldersOf(string lab) => new LabsEntry(catalog.LabsFolder, lab).NeededNames();

    private static bool IsSource(string path) =>
        SourceExtensions.Contains(Path.GetExtension(path)) && !path.Split('/').Any(part => part.StartsWith('.'));
}
