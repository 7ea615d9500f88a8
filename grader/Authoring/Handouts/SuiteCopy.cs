using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The compiled test suite of a lab that ships in the students' repository or an autograder, so that grading needs no build of the
/// suite.</summary>
/// <remarks>The instructor's build has the hidden scenarios compiled in, so students get a second build without them. The copy comes with a
/// hash of its sources, and the grader uses the copy only as long as the sources in the repository match that hash.</remarks>
/// <param name="isForStudents">False for an autograder, whose copy always has the hidden scenarios.</param>
/// <exception cref="InputException">The suite can't be built.</exception>
/// <exception cref="LabException">The lab's <c>lab.json</c> doesn't fit its suite.</exception>
internal sealed class SuiteCopy(LabCatalog catalog, string lab, bool isForStudents)
{
    /// <summary>The instructor's full suite, including the hidden scenarios. It is not necessarily the build that ships.</summary>
    public BuiltSuite Built { get; } = catalog.LoadSuite(lab);

    /// <summary>Whether the copy includes the lab's hidden scenarios, if any. Students get them only if the course has released
    /// them.</summary>
    public bool HasHidden => !isForStudents || Built.Suite.Lab.HandsOutHidden;

    /// <summary>The scenarios that the copy lacks, because they are hidden.</summary>
    public IReadOnlyList<Scenario> Withheld => [.. Built.Suite.Scenarios.Where(scenario => scenario.IsHidden && !HasHidden)];

    /// <summary>The tables in the lab's Markdown pages that state the rules which the suite checks.</summary>
    public RuleTables Tables => new(Path.Combine(catalog.LabsFolder, lab), Built.Suite);

    /// <summary>The build that ships: the instructor's build if the copy has the same sources, or else one without the hidden
    /// scenarios.</summary>
    /// <exception cref="InputException">The suite can't be built without its hidden scenarios.</exception>
    public SuiteFiles Build => field ??= SourcesHash == SuiteInputs.HashOf(catalog.LabsFolder, lab)
        ? Built.Files
        : new SuiteBuild(catalog, lab, withHidden: false).FindOrBuild();

    private string SourcesHash => SuiteInputs.HashOf(catalog.LabsFolder, lab, HasHidden);

    /// <summary>Lists the files to ship: the assemblies, their debug symbols, and a file with the hash of their sources.</summary>
    /// <inheritdoc cref="Build"/>
    public IEnumerable<SourceFile> Files() => Build.Binaries()
        .Select(path => new SourceFile(Path.GetFileName(path), File.ReadAllBytes(path)))
        .Append(SourceFile.OfText(CourseLayout.SuiteStamp, SourcesHash))
        .Select(file => file.UnderFolder($"{CourseLayout.Suites}/{lab}"));
}
