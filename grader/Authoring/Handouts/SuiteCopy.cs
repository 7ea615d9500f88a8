using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>A lab's built suite in a handout, so that students need no build before their first grade.</summary>
/// <param name="isForStudents">Whether students get the copy. If not, it always has the hidden scenarios.</param>
/// <exception cref="InputException">The suite can't be built.</exception>
/// <exception cref="LabException">The lab's <c>lab.json</c> doesn't fit its suite.</exception>
internal sealed class SuiteCopy(LabCatalog catalog, string lab, bool isForStudents)
{
    /// <summary>The course's suite, with its hidden scenarios.</summary>
    public BuiltSuite Built { get; } = catalog.Open(lab);

    /// <summary>Whether the copy has the folder of the hidden scenarios, if there is one.</summary>
    public bool HasHidden => !isForStudents || Built.Suite.Lab.HandsOutHidden;

    /// <summary>The scenarios that the copy lacks, because they are hidden.</summary>
    public IReadOnlyList<Scenario> Withheld => [.. Built.Suite.Scenarios.Where(scenario => scenario.IsHidden && !HasHidden)];

    public RuleTables Tables => new(Path.Combine(catalog.LabsFolder, lab), Built.Suite);

    /// <summary>The build that is copied.</summary>
    /// <exception cref="InputException">The suite can't be built without its hidden scenarios.</exception>
    public SuiteFiles Build => field ??= SourcesHash == SuiteInputs.HashOf(catalog.LabsFolder, lab)
        ? Built.Files
        : new SuiteBuild(catalog, lab, withHidden: false).Find();

    private string SourcesHash => SuiteInputs.HashOf(catalog.LabsFolder, lab, HasHidden);

    /// <summary>Lists the assemblies with their symbols, and the hash of their sources.</summary>
    /// <inheritdoc cref="Build"/>
    public IEnumerable<SourceFile> Files() => Build.Binaries()
        .Select(path => new SourceFile(Path.GetFileName(path), File.ReadAllBytes(path)))
        .Append(SourceFile.OfText(CourseLayout.SuiteStamp, SourcesHash))
        .Select(file => file.In($"{CourseLayout.Suites}/{lab}"));
}
