using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The scenarios and plans in this repository's <c>labs/LAB/my-tests</c>, compiled and loaded.</summary>
/// <remarks>They never come from a submission, so grading someone's code doesn't run their tests.</remarks>
/// <param name="Content">What a worker needs to run them.</param>
internal sealed record MyTestsBuild(MyTests Content, Suite Suite, IReadOnlyList<SourceProblem> Warnings)
{
    /// <summary>Whether the folder also has unit tests, which only <c>dotnet test</c> compiles.</summary>
    public bool HasUnitTests { get; init; }

    /// <summary>Whether a scenario uses the student's classes, so that it must be compiled again when they change.</summary>
    public bool UsesSubmission => Content.Submission is not null;

    private string? Course { get; init; }

    private string UnitTestNote => $"a [Test] runs only under dotnet test labs/{Suite.Lab.Name}/{MyTests.Folder}";

    public static string FolderOf(LabCatalog catalog, string lab) => Path.Combine(catalog.DefaultSubmission, lab, MyTests.Folder);

    /// <summary>Reads and compiles the tests. A missing folder has none.</summary>
    /// <exception cref="InputException">They don't compile, use a banned API, or have the wrong form.</exception>
    public static MyTestsBuild Load(CompilerClient compiler, LabCatalog catalog, BuiltSuite suite, CancellationToken cancel)
    {
        string lab = suite.Suite.Lab.Name, folder = FolderOf(catalog, lab);
        var choice = new SubmissionChoice(catalog, null, []);
        try
        {
            var entries = MyTests.FilesIn(folder, ".cs")
                .Select(file => SourceEntry.OnDisk(Path.Combine(folder, file)) with { Path = $"{lab}/{MyTests.Folder}/{file}" });
            var sources = new MyTestsSources(suite.Files, new SubmissionSources(MyTests.Folder, entries).Files);
            var compiled = sources.Files.Count == 0 ? null : Compile(compiler, sources, choice, suite.Suite.Lab, cancel);
            if (compiled is { Violations.Count: > 0 }) throw BrokenRules.Refusal(compiled.Violations, MyTests.Folder);
            var content = new MyTests(compiled?.Images[0], MyTests.ReadPlans(folder, lab))
            {
                Submission = compiled?.Images.ElementAtOrDefault(1),
            };
            return new MyTestsBuild(content, content.Load(suite.Suite), compiled?.Warnings ?? [])
            {
                HasUnitTests = compiled is { HasUnitTests: true },
                Course = catalog.Course,
            };
        }
        catch (Exception error)
            when (error is InputException or LabException or SubjectException or IOException or UnauthorizedAccessException)
        {
            throw new InputException(new SourcePaths(choice, null).InTerminal(error.Message));
        }
    }

    /// <summary>Returns the tests.</summary>
    /// <exception cref="InputException">There are none.</exception>
    public Suite Require()
    {
        if (Suite.Scenarios.Count > 0) return Suite;
        string guide = SectionLinks.WithLines("labs/REFERENCE.md#your-own-tests", Course);
        string help = HasUnitTests ? UnitTestNote : $"{guide} says how to write one";
        throw new InputException($"labs/{Suite.Lab.Name}/{MyTests.Folder} has no scenario and no plan; {help}");
    }

    /// <summary>Lets a submission's trials run these tests, too.</summary>
    public LoadedSubmission AddTo(LoadedSubmission submission) => submission with
    {
        Job = submission.Job with { MyTests = Content },
        Replay = submission.Replay with { Plans = [.. submission.Replay.Plans, .. Content.Plans] },
        Warnings = [.. submission.Warnings, .. Warnings],
        Notes = HasUnitTests ? [.. submission.Notes, UnitTestNote] : submission.Notes,
    };

    // Few scenarios use the student's classes. All others stay compiled while the student edits these.
    private static CheckedSubmission Compile(
        CompilerClient compiler, MyTestsSources sources, SubmissionChoice choice, Lab lab, CancellationToken cancel)
    {
        try
        {
            return compiler.Check(sources.ToJob(), cancel);
        }
        catch (InputException)
        {
            var withClasses = sources with { Submission = new LabSources(lab.Name, lab.Assembly, choice.Read(lab).Files) };
            return compiler.Check(withClasses.ToJob(), cancel);
        }
    }
}
