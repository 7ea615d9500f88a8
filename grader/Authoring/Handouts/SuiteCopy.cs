using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The compiled test suite of a lab that ships in the students' repository or an autograder, so that grading needs no build of the
/// suite.</summary>
/// <remarks>
/// <para>There can be two builds. <see cref="Built"/> is the instructor's, with the hidden scenarios compiled in. <see cref="Build"/> is
/// the one that ships, and for students it normally lacks those scenarios.</para>
/// <para>The copy comes with a hash of its sources. The grader uses the copy only while the repository's sources match that hash.</para>
/// </remarks>
/// <param name="isForStudents">False for an autograder, whose copy always has the hidden scenarios.</param>
/// <exception cref="InputException">The suite can't be built.</exception>
/// <exception cref="LabException">The lab's <c>lab.json</c> doesn't fit its suite.</exception>
internal sealed class SuiteCopy(LabCatalog catalog, string lab, bool isForStudents)
{
    /// <summary>The instructor's full suite, loaded into this process.</summary>
    public BuiltSuite Built { get; } = catalog.LoadSuite(lab);

    /// <summary>Whether the copy includes the lab's hidden scenarios, if any. Students get them only if the course has released
    /// them.</summary>
    public bool HasHidden => !isForStudents || Built.Suite.Lab.HandsOutHidden;

    /// <summary>The scenarios that the copy lacks, because they are hidden.</summary>
    public IReadOnlyList<Scenario> Withheld => [.. Built.Suite.Scenarios.Where(scenario => scenario.IsHidden && !HasHidden)];

    /// <summary>The tables in the lab's Markdown pages that state the rules which the suite checks.</summary>
    public RuleTables Tables => new(Path.Combine(catalog.LabsFolder, lab), Built.Suite);

    /// <summary>The paths of the build that ships.</summary>
    /// <remarks>If the hash of the copy's sources equals the hash of all sources, nothing is withheld, and the instructor's build is
    /// reused. Otherwise, the first access may run MSBuild.</remarks>
    /// <exception cref="InputException">The suite can't be built without its hidden scenarios.</exception>
    public SuiteFiles Build => field ??= SourcesHash == SuiteInputs.HashOf(catalog.LabsFolder, lab)
        ? Built.Files
        : new SuiteBuild(catalog, lab, withHidden: false).FindOrBuild();

    private string SourcesHash => SuiteInputs.HashOf(catalog.LabsFolder, lab, withHidden: HasHidden);

    /// <summary>Lists the files to ship: the assemblies, their debug symbols, and a file with the hash of their sources.</summary>
    /// <inheritdoc cref="Build"/>
    public IEnumerable<SourceFile> Files() => Build.Binaries()
        .Select(path => new SourceFile(Path.GetFileName(path), File.ReadAllBytes(path)))
        .Append(SourceFile.OfText(CourseLayout.SuiteStamp, SourcesHash))
        .Select(file => file.UnderFolder($"{CourseLayout.Suites}/{lab}"));
}
