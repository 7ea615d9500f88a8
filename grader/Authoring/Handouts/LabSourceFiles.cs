using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Reads the files in <c>labs/</c> from which a handout (the students' repository) or an autograder is made, and checks that the
/// chosen labs are complete and contain no solution.</summary>
/// <remarks>
/// <para>A lab is a folder <c>labs/LAB</c> with a <c>lab.json</c>, Markdown pages, and the projects <c>api</c>, <c>src</c> (the starter
/// code) and <c>tests</c> (the suite). Its <i>hidden</i> scenarios, which students normally don't get, are in <c>tests/Hidden</c>. The
/// result still includes them, and <see cref="StudentsCut"/> removes them later.</para>
/// <para>Only an allowlist of file types is read, so that a private file of an unforeseen type is never handed out.</para>
/// </remarks>
internal sealed class LabSourceFiles(LabCatalog catalog)
{
    private static readonly string[] SourceExtensions =
        [".cs", ".csproj", ".css", ".gif", ".jpg", ".js", ".json", ".md", ".plan", ".png", ".props", ".svg", ".targets", ".txt"];

    /// <summary>Whether a file is in the folder of its lab's hidden scenarios.</summary>
    public static bool IsHidden(SourceFile file) => file.Path.Split('/', 3) is [_, _, var inLab] && SuiteInputs.IsHidden(inLab);

    /// <summary>Lists a lab together with the labs that it depends on, and that must therefore be handed out with it.</summary>
    /// <remarks>A course can replace the student's solution to an earlier lab with a fake, called a <i>model</i>. That earlier lab is then
    /// not required.</remarks>
    public IReadOnlyList<string> WithDependencies(string lab) =>
        [.. catalog.Labs().Intersect(DependenciesOf(lab)).Except(new LabsEntry(catalog.LabsFolder, lab).ReplacedByModels())];

    /// <summary>Reads the files of some labs, including the hidden ones, and the files that belong to no lab.</summary>
    /// <exception cref="InputException">A lab is incomplete, or a file is misplaced or gives away a solution.</exception>
    public IReadOnlyList<SourceFile> Read(IReadOnlyList<string> labs)
    {
        var sources = Select(labs);
        foreach (string lab in labs) RefuseIncomplete(lab, labs, [.. sources.Select(file => file.Path)]);
        var visible = sources.FindAll(file => !IsHidden(file));
        // This throws for a folder that only looks hidden, such as tests/hidden in lower case.
        foreach (var file in visible) StrayFiles.RefuseMisplaced(file);
        SolutionLeakCheck.ThrowIfLeaked(visible, catalog.SolutionsFolder);
        return sources;
    }

    // Reads the files in labs/, except those of the labs that are not in the given list.
    private List<SourceFile> Select(IReadOnlyList<string> labs)
    {
        string[] leftOutLabs =
        [
            .. Directory.GetDirectories(catalog.LabsFolder).Where(folder => File.Exists(Path.Combine(folder, Lab.FileName)))
                .Select(folder => Path.GetFileName(folder)).Except(labs),
        ];
        // A suite that uses a model of a lab is still compiled against that lab's API, so those files stay even if the lab is left out.
        var neededBySuites = labs.SelectMany(lab => SuiteInputs.FilesOf(catalog.LabsFolder, lab, withHidden: false))
            .Select(path => Path.GetRelativePath(catalog.Course, path).Replace(Path.DirectorySeparatorChar, '/')).ToHashSet();
        // Two kinds of file are skipped because students get them in another way. The build files directly in labs/ come in the package
        // Labs.Sdk, and the course's settings (course.json) are generated anew.
        var sources = new FileTree(catalog.Course)
            .ReadMatching("labs",
                path => IsSource(path) && !BundledFiles.IsBuildFile(path) && !IsLeftOut(path) && path != CourseSettings.FilePath);
        // RemoveFrom deletes the left-out labs from the overview pages. RemoveLinks turns any remaining link to them into plain text.
        return [.. sources.Select(new LeftOutLabs(leftOutLabs, labs).RemoveFrom).Select(file => PageLinks.RemoveLinks(file, IsLeftOut))];

        bool IsLeftOut(string path) =>
            path.Split('/') is ["labs", var lab, ..] && leftOutLabs.Contains(lab) && !neededBySuites.Contains(path);
    }

    // Throws if the handout would lack a lab that this lab builds on, its README, one of its projects, or a folder that they refer to.
    private void RefuseIncomplete(string lab, IReadOnlyList<string> labs, string[] paths)
    {
        if (WithDependencies(lab).Except(labs).ToList() is [_, ..] needed)
        {
            string all = string.Join(',', needed.Concat(labs));
            // Models lists the earlier labs for which this lab's suite has a model.
            string modelAdvice = string.Concat(needed.Intersect(catalog.LabOf(lab).Models).Select(name =>
                $", or add \"withModel\": [\"{name}\"] to the {Lab.FileName} of each lab that builds on {name}"));
            throw new InputException($"{lab} can't be built without {string.Join(" and ", needed)}; write --labs {all}, or list these labs in {CourseSettings.FilePath}{modelAdvice}");
        }

        foreach (string required in (string[])["README.md", "api/*.csproj", "src/*.csproj", "tests/*.csproj"])
        {
            // A minimal glob: a path must start with the text before the "*", and end with the text after it. Without a "*", both texts are
            // the whole path.
            string[] ends = $"labs/{lab}/{required}".Split('*');
            if (!paths.Any(path => path.StartsWith(ends[0], StringComparison.Ordinal) && path.EndsWith(ends[^1], StringComparison.Ordinal)))
                throw new InputException($"labs/{lab}/{required} is missing, so the handout would be incomplete; restore it, or leave the lab out with --labs");
        }

        foreach (string folder in DependenciesOf(lab))
        {
            if (!Path.Exists(Path.Combine(catalog.LabsFolder, folder)))
                throw new InputException($"{lab} needs labs/{folder}, which is missing; restore it, or leave {lab} out with --labs");
        }
    }

    // Lists the names of the entries of labs/ that a lab needs, directly or not: the lab itself, other labs, and shared code.
    private IReadOnlyList<string> DependenciesOf(string lab) => new LabsEntry(catalog.LabsFolder, lab).NeededNames();

    private static bool IsSource(string path) =>
        SourceExtensions.Contains(Path.GetExtension(path)) && !path.Split('/').Any(part => part.StartsWith('.'));
}
