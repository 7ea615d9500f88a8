using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Selects the files of a course's labs that students get: the sources, the built suites and the solution file.</summary>
/// <remarks>Only the kinds of files that are listed here are included. <see cref="Of"/> has the steps in their order. A path begins at the
/// course's root, as in <c>labs/LAB/src/Server.cs</c>.</remarks>
internal sealed class CourseFiles(LabCatalog catalog)
{
    private static readonly string[] SourceExtensions =
        [".cs", ".csproj", ".css", ".gif", ".jpg", ".js", ".json", ".md", ".plan", ".png", ".props", ".svg", ".targets", ".txt"];

    private static readonly JsonSerializerOptions SettingsFormat =
        new(JsonSerializerDefaults.Web) { WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>The course's settings, after the options have overridden them.</summary>
    public CourseSettings Settings { get; init; } = new();

    /// <summary>What the instructor should check in the files. Each call of <see cref="Of"/> adds to it.</summary>
    public SortedSet<string> Warnings { get; } = new(StringComparer.Ordinal);

    /// <summary>Lists the labs that the settings name; if they name none, the standard ones.</summary>
    /// <param name="withOptIn">Whether the standard ones include those that a course must ask for.</param>
    /// <exception cref="InputException">One of the names is not a lab's.</exception>
    public IReadOnlyList<string> Choose(bool withOptIn)
    {
        var all = catalog.Labs();
        if (all.Count == 0) throw new InputException($"{catalog.LabsFolder} contains no lab; create one with 'labs new NAME'");
        if (Settings.Labs is { } names) return names is ["all"] ? all : [.. all.Intersect(names.Select(catalog.Require))];
        // A course that began as a handout has asked for its labs already.
        if (withOptIn || File.Exists(Path.Combine(catalog.Course, CourseRelease.ManifestName))) return all;
        // A lab that a new release adds is opt-in, or it would appear in running courses: this command can't know whether a course has
        // begun, and students update with their old tool.
        string[] standard = [.. all.Where(lab => !catalog.LabOf(lab).IsOptIn)];
        return standard.Length > 0 ? standard : all;
    }

    /// <summary>Lists a lab, and the labs that must be handed out with it. A lab that a model replaces is not among them.</summary>
    public IReadOnlyList<string> WithNeeded(string lab) =>
        [.. catalog.Labs().Intersect(FoldersOf(lab)).Except(new LabsEntry(catalog.LabsFolder, lab).ReplacedByModels())];

    /// <summary>Lists the files of some labs.</summary>
    /// <param name="isForStudents">Whether students get the files. If not, they include the hidden scenarios.</param>
    /// <exception cref="InputException">A lab is incomplete or needs a dropped part, or a file gives away a solution or a hidden
    /// scenario.</exception>
    public IReadOnlyList<SourceFile> Of(IReadOnlyList<string> labs, bool isForStudents = true)
    {
        // The checks that need only the sources come before the build.
        var sources = SelectSources(labs);
        RefuseBadSources(labs, sources);
        var suites = BuildSuites(labs, isForStudents);
        var handedOut = isForStudents ? CutForStudents(sources, suites) : sources;
        SourceFile[] files = [.. handedOut, .. GeneratedFiles(labs, suites, [.. handedOut.Select(file => file.Path)])];
        // This check comes last, because a generated file can name a hidden scenario, too.
        foreach (var hidden in suites.Values.Select(suite => suite.Withheld))
            Warnings.UnionWith(HiddenLeak.Refuse(files, hidden, LabsShowing));
        return files;

        IEnumerable<string> LabsShowing(string name) => labs.Where(lab => suites[lab].Built.Suite.Find(name) is { IsHidden: false });
    }

    /// <summary>Compiles the examples in <c>my-tests</c> with the students' suites, which no other command of an instructor does.</summary>
    /// <exception cref="InputException">An example doesn't compile, or has the wrong form.</exception>
    public void CheckExamples(IReadOnlyList<string> labs)
    {
        using var compiler = new CompilerClient(ProcessLimits.Default, catalog.Cache);
        foreach (var suite in labs.Select(lab => new SuiteCopy(catalog, lab, isForStudents: true)))
        {
            var built = suite.Built with { Files = suite.Build };
            try
            {
                MyTestsBuild.Load(compiler, catalog with { Root = catalog.Course, BuiltIn = null }, built, catalog.Cancel);
            }
            catch (InputException error)
            {
                throw new InputException($"students would get a broken example in labs/{built.Suite.Lab.Name}/{MyTests.Folder}; correct it:\n{error.Message}");
            }
        }
    }

    // Reads the files of these labs, with the hidden ones, and those that belong to no lab. Links to other labs become plain text.
    private List<SourceFile> SelectSources(IReadOnlyList<string> labs)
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
        return [.. sources.Select(file => PageLinks.Without(file, IsLeftOut))];

        bool IsLeftOut(string path) => path.Split('/') is ["labs", var lab, ..] && leftOut.Contains(lab) && !neededBySuites.Contains(path);
    }

    private void RefuseBadSources(IReadOnlyList<string> labs, List<SourceFile> sources)
    {
        foreach (string lab in labs) RefuseIncomplete(lab, labs, [.. sources.Select(file => file.Path)]);
        foreach (var file in sources.Where(file => !IsHidden(file))) StrayFiles.RefuseMisplaced(file);
        SolutionLeak.Refuse(sources.Where(file => !IsHidden(file)), catalog.SolutionsFolder);
    }

    private Dictionary<string, SuiteCopy> BuildSuites(IReadOnlyList<string> labs, bool isForStudents)
    {
        SuiteBuild.BuildTogether(catalog, labs);
        var suites = labs.ToDictionary(lab => lab, lab => new SuiteCopy(catalog, lab, isForStudents));
        var gaps = suites.Values.SelectMany(suite => DroppedParts.Gaps(catalog, suite.Built.Suite, labs)).ToList();
        return gaps.Count == 0 ? suites : throw new InputException(string.Join('\n', gaps));
    }

    private SourceFile[] GeneratedFiles(IReadOnlyList<string> labs, Dictionary<string, SuiteCopy> suites, string[] sourcePaths) =>
    [
        .. labs.Select(lab =>
            SourceFile.OfText($"labs/{lab}/{Skeleton.FileName}", Skeleton.Listing(Path.Combine(catalog.LabsFolder, lab)))),
        .. labs.SelectMany(lab => suites[lab].Files()),
        .. labs.Select(lab => SolutionFilter.Of(lab, FoldersOf(lab), sourcePaths)),
        SolutionFile.Of([.. sourcePaths, .. Kit.Documents().Select(file => file.Path)]),
        .. SettingsFiles(labs),
    ];

    // Removes the hidden files and the dropped text, and checks that what is left gives nothing away.
    private IReadOnlyList<SourceFile> CutForStudents(List<SourceFile> sources, Dictionary<string, SuiteCopy> suites)
    {
        // The hidden folder of a lab that has no suite here is withheld, too.
        SourceFile[] withheld = [.. sources.Where(file => IsHidden(file) && SuiteOf(file)?.HasHidden != true)];
        // Even if a course releases its hidden scenarios, students get only those files of their folder from which the suite is built.
        var given = sources.Except(withheld).Where(file => !IsHidden(file) || SuiteInputs.IsSource(file.Path));
        var files = HandoutPages.Cut(
            [.. given.Select(file => SuiteOf(file) is { } suite ? StudentsVersionOf(file, suite) : file)],
            suites.ToDictionary(suite => suite.Key, suite => new LabPages(suite.Value.Built, Settings.Hints)));
        files = StrayFiles.WithoutCutPictures(files, uncut: sources);
        Warnings.UnionWith(HiddenCopies.Refuse(files, withheld));
        foreach (var file in files) StrayFiles.RefuseSubmissionPath(file);
        Warnings.UnionWith(StrayFiles.Warnings(files));
        Warnings.UnionWith(suites.Values.SelectMany(suite => suite.Tables.Missing()));
        return files;

        SuiteCopy? SuiteOf(SourceFile file) => suites.GetValueOrDefault(file.Path.Split('/')[1]);
    }

    // Only two kinds of files, both at the top of a lab's folder, differ: its settings, and pages with outdated tables of rules.
    private SourceFile StudentsVersionOf(SourceFile file, SuiteCopy suite)
    {
        if (file.Path.Split('/') is not [_, var lab, var name]) return file;
        if (name == Lab.FileName) return StudentsLabFile.Of(file, suite.Built.Suite, suite.Withheld);
        var current = Path.GetExtension(name) == ".md" ? suite.Tables.Current(file) : file;
        if (current != file)
            Warnings.Add($"{file.Path} differs from the suite's rules. Students get the current rules; to update your own page, run 'labs rules {lab} --write'.");
        return current;
    }

    // The students' workflow and the autograder read this copy of the course's settings. It lacks the instructor's comments.
    private IEnumerable<SourceFile> SettingsFiles(IReadOnlyList<string> labs)
    {
        if (!File.Exists(Path.Combine(catalog.Course, CourseSettings.FilePath))) yield break;
        var settings = Settings.For(labs);
        yield return SourceFile.OfText(CourseSettings.FilePath, JsonSerializer.Serialize(settings, SettingsFormat));

        // The workflow sees which files a push has changed, but not their old contents. This file makes it grade that lab again.
        foreach (var (lab, parts) in settings.DueParts ?? new Dictionary<string, string[]>())
            yield return SourceFile.OfText(CourseLayout.DuePartsOf(lab), string.Join(',', parts));
    }

    private static bool IsHidden(SourceFile file) => file.Path.Split('/', 3) is [_, _, var inLab] && SuiteInputs.IsHidden(inLab);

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
