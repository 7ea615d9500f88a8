using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Collects the labs' share of a handout (the students' repository) or an autograder: their sources, their prebuilt test suites,
/// and the solution files for IDEs.</summary>
/// <remarks>
/// <para>The instructor's repository also holds things that students must not see. For example, <i>hidden</i> scenarios count in the
/// instructor's grade, but are normally not handed out. So <see cref="Collect"/> removes such things from the students' files, and then
/// checks the result for leaks. Add any new generated file in <see cref="GeneratedFiles"/>, so that the last check sees it.</para>
/// <para>Paths are relative to the course's root, as in <c>labs/LAB/src/Server.cs</c>.</para>
/// </remarks>
internal sealed class CourseFiles(LabCatalog catalog)
{
    private static readonly JsonSerializerOptions SettingsFormat =
        new(JsonSerializerDefaults.Web) { WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>The settings from <c>labs/course.json</c>, with any overrides from the command line applied.</summary>
    public CourseSettings Settings { get; init; } = new();

    /// <summary>Doubtful findings from all calls of <see cref="Collect"/>, for the instructor to review before publishing.</summary>
    public SortedSet<string> Warnings { get; } = new(StringComparer.Ordinal);

    /// <summary>Chooses the labs to hand out: those that the settings list, or else a default selection.</summary>
    /// <param name="withOptIn">Whether the default also includes the opt-in labs, which a course normally gets only by listing
    /// them.</param>
    /// <exception cref="InputException">The course has no labs, or the settings list an unknown lab.</exception>
    public IReadOnlyList<string> ChooseLabs(bool withOptIn)
    {
        var all = catalog.Labs();
        if (all.Count == 0) throw new InputException($"{catalog.LabsFolder} contains no lab; create one with 'labs new NAME'");
        // Require throws for an unknown name. Intersect keeps the order of the catalog.
        if (Settings.Labs is { } names) return names is ["all"] ? all : [.. all.Intersect(names.Select(catalog.Require))];
        // Only a handout has a manifest. If the course was itself created from a handout, its labs have already been chosen, so take all.
        if (withOptIn || File.Exists(Path.Combine(catalog.Course, CourseRelease.ManifestName))) return all;
        // A lab that a new release of Labs adds is marked opt-in, so that it doesn't suddenly appear in a running course. This applies to
        // new courses too, because the tool can't tell whether a course has begun. Filtering when students update would not work, because
        // that update runs with their old tool.
        string[] standard = [.. all.Where(lab => !catalog.LabOf(lab).IsOptIn)];
        return standard.Length > 0 ? standard : all;
    }

    /// <summary>Builds the suites of the given labs, and returns all files for those labs.</summary>
    /// <param name="isForStudents">False for an autograder, which keeps the hidden scenarios and the complete Markdown pages.</param>
    /// <exception cref="InputException">A lab is incomplete or depends on a part that the course has dropped, or a file gives away a
    /// solution or a hidden scenario.</exception>
    public IReadOnlyList<SourceFile> Collect(IReadOnlyList<string> labs, bool isForStudents = true)
    {
        var sources = new LabSourceFiles(catalog).Read(labs);
        var suites = BuildSuites(labs, isForStudents);
        // StudentsCut removes the hidden scenarios, the text about dropped parts of a lab, and the hints if the course withholds them.
        var handedOut = isForStudents ? new StudentsCut(suites, Settings.Hints, Warnings).Apply(sources) : sources;
        SourceFile[] files = [.. handedOut, .. GeneratedFiles(labs, suites, [.. handedOut.Select(file => file.Path)])];
        // Throw if a file names a scenario that was withheld. This check comes last, because a generated file can contain such a name too.
        foreach (var hidden in suites.Values.Select(suite => suite.Withheld))
            Warnings.UnionWith(HiddenNameCheck.Check(files, hidden, LabsWithVisibleScenario));
        return files;

        // Another lab may have a visible scenario of the same name. That lab's files are exempt from the check.
        IEnumerable<string> LabsWithVisibleScenario(string name) =>
            labs.Where(lab => suites[lab].Built.Suite.Find(name) is { IsHidden: false });
    }

    private Dictionary<string, SuiteCopy> BuildSuites(IReadOnlyList<string> labs, bool isForStudents)
    {
        // This only saves time: one run of MSBuild builds the suites that each SuiteCopy would otherwise build for itself.
        SuiteBuild.BuildTogether(catalog, labs);
        var suites = labs.ToDictionary(lab => lab, lab => new SuiteCopy(catalog, lab, isForStudents));
        // A course can drop parts (A, B, ...) of a lab, unless a remaining part needs them. Gaps returns a message for each such conflict.
        var unmetNeeds = suites.Values.SelectMany(suite => DroppedParts.Gaps(catalog, suite.Built.Suite, labs)).ToList();
        return unmetNeeds.Count == 0 ? suites : throw new InputException(string.Join('\n', unmetNeeds));
    }

    private SourceFile[] GeneratedFiles(IReadOnlyList<string> labs, Dictionary<string, SuiteCopy> suites, string[] sourcePaths) =>
    [
        // The hashes of the starter code, from which the tools tell whether a student has begun the lab.
        .. labs.Select(lab =>
            SourceFile.OfText($"labs/{lab}/{Skeleton.FileName}", Skeleton.Listing(Path.Combine(catalog.LabsFolder, lab)))),
        .. labs.SelectMany(lab => suites[lab].Files()),
        // For IDEs: a filter that loads only one lab and its dependencies, and the solution for the whole course.
        .. labs.Select(lab => SlnFilter.Create(lab, new LabsEntry(catalog.LabsFolder, lab).NeededNames(), sourcePaths)),
        SlnFile.Create([.. sourcePaths, .. BundledFiles.Documents().Select(file => file.Path)]),
        .. SettingsFiles(labs),
    ];

    // The students' GitHub workflow and the autograder read this copy of labs/course.json. It is serialized anew, so it contains neither
    // the instructor's comments nor the names of labs that are left out.
    private IEnumerable<SourceFile> SettingsFiles(IReadOnlyList<string> labs)
    {
        if (!File.Exists(Path.Combine(catalog.Course, CourseSettings.FilePath))) yield break;
        var settings = Settings.For(labs);
        yield return SourceFile.OfText(CourseSettings.FilePath, JsonSerializer.Serialize(settings, SettingsFormat));

        // DueParts limits the grading of a lab to some of its parts. When that list changes, the workflow must grade the lab again. But the
        // workflow sees only which files a push changed, and not their old contents. So each lab's list also gets a file of its own.
        foreach (var (lab, parts) in settings.DueParts ?? new Dictionary<string, string[]>())
            yield return SourceFile.OfText(CourseLayout.DuePartsOf(lab), string.Join(',', parts));
    }
}
