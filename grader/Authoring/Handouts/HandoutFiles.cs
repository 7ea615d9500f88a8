using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Assembles the files of a <i>handout</i>, which is the repository that students get, or of an autograder for
/// Gradescope.</summary>
/// <remarks>
/// <para>Both consist of the labs (<see cref="CourseFiles"/>), the build setup (<see cref="CourseSetup"/>), fixed files that ship with the
/// tool (<see cref="BundledFiles"/>), and a <i>manifest</i> with each file's hash, which later updates need.</para>
/// <para>No solution may reach students. Nor may a <i>hidden</i> scenario (a test that only the instructor's grade runs), unless the course
/// releases it. <see cref="CourseFiles.Collect"/> removes the hidden scenarios, and checks for both kinds of leak (see
/// <c>HandoutSlipTests</c>). Files that this class adds afterwards are not checked.</para>
/// <para>To hand out a new fixed file, put it into the folder <c>students</c> beside this file. If every repository that uses the Labs
/// packages needs it, put it into <c>../Packages/course</c> instead.</para>
/// <para>One of those files is a GitHub workflow that grades what has changed since the last graded commit. It asks GitHub for that commit
/// (<c>students/.github/last-graded</c>), because the commit before a push may never have been graded. A cache would remember the commit
/// for only a week, and a tag would need write access.</para>
/// <para>The neighbouring folders hold the other tools for lab authors: <c>Scaffolding</c> creates a lab, <c>Packages</c> writes the NuGet
/// packages, and <c>Mutants</c>, <c>Soaks</c> and <c>Rules</c> test a lab's suite.</para>
/// </remarks>
/// <param name="feed">The NuGet feed from which the new repository gets the Labs packages.</param>
internal sealed class HandoutFiles(LabCatalog catalog, CourseFiles course, Feed feed)
{
    private const string AgentsPath = "AGENTS.md";
    private const string CustomAgentsPath = $"labs/{AgentsPath}";

    // The tool's messages link to these pages, so if a course lacks one, students get the version from the template for new courses.
    private static readonly string[] LinkedPages = ["labs/DEBUGGING.md", "labs/REFERENCE.md"];

    /// <summary>Lists the files of the students' repository, sorted by path.</summary>
    /// <inheritdoc cref="CourseFiles.Collect" path="/exception"/>
    public IReadOnlyList<SourceFile> ForStudents(IReadOnlyList<string> labs)
    {
        var files = course.Collect(labs);
        CheckExamples(labs);
        var extras = BundledFiles.Files.ReadFolder(BundledFiles.StudentsFolder)
            .Select(file => file.Path == AgentsPath ? ChooseAgentsFile(file) : file);
        // The READMEs may show an example command. WriteInto rewrites that example if it names a lab that students don't get.
        var firstCommand = new FirstCommand(files, [.. labs.Select(catalog.LabOf)]);
        var withPages = files.UnionBy(LinkedPages.Select(StandardPage), file => file.Path, StringComparer.OrdinalIgnoreCase);
        // OfType drops the null that stands for "no AGENTS.md".
        return AddSetupAndManifest(
            withPages.Select(firstCommand.WriteInto), extras.OfType<SourceFile>().Select(firstCommand.WriteInto));
    }

    /// <summary>Lists the files that Gradescope needs to grade a lab, including its hidden scenarios.</summary>
    /// <inheritdoc cref="CourseFiles.Collect" path="/exception"/>
    public IReadOnlyList<SourceFile> ForGradescope(string lab)
    {
        List<SourceFile> extras = [.. BundledFiles.Files.ReadFolder(BundledFiles.GradescopeFolder), SourceFile.OfText("lab.txt", lab)];
        // HiddenPoints is nonzero only in a students' version of a lab, where it stands for the hidden scenarios that were removed.
        int missingPoints = catalog.LabOf(lab).Parts.Sum(part => part.HiddenPoints);
        if (missingPoints > 0)
        {
            string warning = $"The autograder for {lab} is incomplete: it lacks the hidden scenarios, which are worth {missingPoints} of the points. "
                + "A handout and the packed tool don't have them, so make the autograder in your own course.";
            course.Warnings.Add(warning);
            extras.Add(SourceFile.OfText("INCOMPLETE.txt", warning));
        }

        return AddSetupAndManifest(course.Collect(new LabSourceFiles(catalog).WithDependencies(lab), isForStudents: false), extras);
    }

    // Each lab comes with examples in my-tests, the folder for the students' own tests. No other command that an instructor runs compiles
    // them, so compile them here, against the suite as students will get it.
    private void CheckExamples(IReadOnlyList<string> labs)
    {
        using var compiler = new CompilerClient(ProcessLimits.Default, catalog.Cache);
        foreach (var suite in labs.Select(lab => new SuiteCopy(catalog, lab, isForStudents: true)))
        {
            // Built is the instructor's suite. Substitute the assemblies that students get (Build), which may lack the hidden scenarios.
            var built = suite.Built with { Files = suite.Build };
            try
            {
                // Load compiles the tests, and throws if they are broken. It looks for them below Root, which outside a repository is just
                // the current folder. So point Root at the folder that holds the course's labs.
                MyTestsBuild.Load(compiler, catalog with { Root = catalog.Course, BuiltIn = null }, built, catalog.Cancel);
            }
            catch (InputException error)
            {
                throw new InputException($"students would get a broken example in labs/{built.Suite.Lab.Name}/{MyTests.Folder}; correct it:\n{error.Message}");
            }
        }
    }

    // Reads the version of a page that a newly created course starts with.
    private static SourceFile StandardPage(string path) =>
        BundledFiles.Files.Read($"{BundledFiles.TemplatesFolder}/course/{path}.template") with { Path = path };

    // Chooses the students' AGENTS.md, which instructs coding assistants; null means that they get none. The first match wins:
    // 1. The instructor's labs/AGENTS.md.
    // 2. The AGENTS.md in the course's root, but only if the course was itself created from a handout that had this file. If the instructor
    //    has deleted it, students get none. In any other course, that file is for the instructor's own assistant.
    // 3. The standard file.
    // A blank file in case 1 or 2 also means none.
    private SourceFile? ChooseAgentsFile(SourceFile standard)
    {
        var courseTree = new FileTree(catalog.Course);
        if (courseTree.Has(CustomAgentsPath)) return NotBlank(courseTree.Read(CustomAgentsPath) with { Path = AgentsPath });
        // Current is the course's own manifest. With force, a damaged manifest counts as empty instead of causing an error.
        bool wasHandedOut = courseTree.Has(CourseRelease.ManifestName)
            && RepositoryState.Read(catalog.Course, force: true).Current.Files.Any(file => file.Path == AgentsPath);
        if (!wasHandedOut) return standard;
        return courseTree.Has(AgentsPath) ? NotBlank(courseTree.Read(AgentsPath)) : null;

        static SourceFile? NotBlank(SourceFile file) => string.IsNullOrWhiteSpace(file.Text()) ? null : file;
    }

    // Adds the build setup, and removes the instructors' documents and the links to them. The manifest comes last, because it holds the
    // hashes of the final contents.
    private List<SourceFile> AddSetupAndManifest(IEnumerable<SourceFile> labFiles, IEnumerable<SourceFile> extras)
    {
        List<SourceFile> files =
        [
            .. labFiles.Concat(CourseSetup.Files(feed, catalog.Course)).Concat(extras)
                .Where(file => !BundledFiles.IsForInstructors(file.Path) && file.Path != CustomAgentsPath)
                .Select(file => PageLinks.RemoveLinks(file, BundledFiles.IsForInstructors)),
        ];
        return [.. files.Concat(Manifest.FilesFor(files)).OrderBy(file => file.Path, StringComparer.Ordinal)];
    }
}
