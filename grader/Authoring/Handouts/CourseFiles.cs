using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Collects the files of a course's labs for a handout: the sources, the built suites, and the files for editors.</summary>
/// <remarks>A path begins at the course's root, as in <c>labs/LAB/src/Server.cs</c>.</remarks>
internal sealed class CourseFiles(LabCatalog catalog)
{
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

    /// <summary>Lists the files of some labs.</summary>
    /// <param name="isForStudents">Whether students get the files. If not, they include the hidden scenarios.</param>
    /// <exception cref="InputException">A lab is incomplete or needs a dropped part, or a file gives away a solution or a hidden
    /// scenario.</exception>
    public IReadOnlyList<SourceFile> Of(IReadOnlyList<string> labs, bool isForStudents = true)
    {
        var sources = new LabSourceFiles(catalog).Read(labs);
        var suites = BuildSuites(labs, isForStudents);
        var handedOut = isForStudents ? new StudentsCut(suites, Settings.Hints, Warnings).Apply(sources) : sources;
        SourceFile[] files = [.. handedOut, .. GeneratedFiles(labs, suites, [.. handedOut.Select(file => file.Path)])];
        // This check comes last, because a generated file can name a hidden scenario, too.
        foreach (var hidden in suites.Values.Select(suite => suite.Withheld))
            Warnings.UnionWith(HiddenLeak.Refuse(files, hidden, LabsShowing));
        return files;

        IEnumerable<string> LabsShowing(string name) => labs.Where(lab => suites[lab].Built.Suite.Find(name) is { IsHidden: false });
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
        .. labs.Select(lab => SlnFilter.Of(lab, new LabsEntry(catalog.LabsFolder, lab).NeededNames(), sourcePaths)),
        SlnFile.Of([.. sourcePaths, .. Kit.Documents().Select(file => file.Path)]),
        .. SettingsFiles(labs),
    ];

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
}
