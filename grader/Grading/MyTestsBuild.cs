using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Compiles and loads the tests that a student has written in <c>labs/LAB/my-tests</c>, so that the grader can run them.</summary>
/// <remarks>The folder may have scenarios in C#, and <i>plans</i>, which are files that list the steps of one trial. Neither gives points.
/// The tests always come from the user's own repository, never from the graded submission, so grading someone's code doesn't run their
/// tests.</remarks>
/// <param name="Content">The compiled scenarios and the plans, which a worker process needs to run them.</param>
/// <param name="Suite">A suite with only the student's tests, and none of the lab's scenarios.</param>
internal sealed record MyTestsBuild(MyTests Content, Suite Suite, IReadOnlyList<SourceProblem> Warnings)
{
    /// <summary>Whether the folder also has unit tests, which only <c>dotnet test</c> compiles.</summary>
    public bool HasUnitTests { get; init; }

    /// <summary>Whether a scenario uses the student's classes, so that it must be compiled again when they change.</summary>
    public bool UsesSubmission => Content.Submission is not null;

    // The course's folder, for the link to the manual in an error message.
    private string? Course { get; init; }

    private string UnitTestNote => $"a [Test] runs only under dotnet test labs/{Suite.Lab.Name}/{MyTests.Folder}";

    public static string FolderOf(LabCatalog catalog, string lab) => Path.Combine(catalog.DefaultSubmission, lab, MyTests.Folder);

    /// <summary>Reads and compiles the tests. A missing folder has none.</summary>
    /// <exception cref="InputException">They don't compile, use a banned API, or have the wrong form.</exception>
    public static MyTestsBuild Load(CompilerClient compiler, LabCatalog catalog, BuiltSuite suite, CancellationToken cancel)
    {
        string lab = suite.Suite.Lab.Name, folder = FolderOf(catalog, lab);
        // This chooses the user's own code: no other submission's folder, and no reference solutions.
        var choice = new SubmissionChoice(catalog, Given: null, WithReference: []);
        try
        {
            var entries = MyTests.FilesIn(folder, ".cs")
                .Select(file => SourceEntry.OnDisk(Path.Combine(folder, file)) with { Path = $"{lab}/{MyTests.Folder}/{file}" });
            // SubmissionSources reads the files, and throws if they exceed the size limits of a submission.
            var sources = new MyTestsSources(suite.Files, new SubmissionSources(MyTests.Folder, entries).Files);
            var compiled = sources.Files.Count == 0 ? null : Compile(compiler, sources, choice, suite.Suite.Lab, cancel);
            if (compiled is { Violations.Count: > 0 }) throw BrokenRules.Refusal(compiled.Violations, MyTests.Folder);
            // The first image is the tests' assembly. A second image, with the student's classes, exists only if the tests use them.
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
            // Rewrite the paths in the message, so that they can be opened from the working directory.
            throw new InputException(new SourcePaths(choice, root: null).InTerminal(error.Message));
        }
    }

    /// <summary>Returns the tests, for a command that needs at least one.</summary>
    /// <exception cref="InputException">There are none. The message says how to write one.</exception>
    public Suite Require()
    {
        if (Suite.Scenarios.Count > 0) return Suite;
        // With the heading's line number, a click in an editor's terminal opens the manual at that section.
        string guide = SectionLinks.AddLineNumbers("labs/REFERENCE.md#your-own-tests", Course);
        string help = HasUnitTests ? UnitTestNote : $"{guide} says how to write one";
        throw new InputException($"labs/{Suite.Lab.Name}/{MyTests.Folder} has no scenario and no plan; {help}");
    }

    /// <summary>Returns a copy of a submission whose workers can also run these tests.</summary>
    public LoadedSubmission AddTo(LoadedSubmission submission) => submission with
    {
        Job = submission.Job with { MyTests = Content },
        Commands = submission.Commands with { Plans = [.. submission.Commands.Plans, .. Content.Plans] },
        Warnings = [.. submission.Warnings, .. Warnings],
        Notes = HasUnitTests ? [.. submission.Notes, UnitTestNote] : submission.Notes,
    };

    // Few tests use the student's classes. So first try to compile without those classes, which keeps the build valid while the student
    // edits the solution. If the tests have a real error, the second attempt reports it.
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
