using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Assembles the files of a <i>handout</i>, which is the repository that students get, or of an autograder for
/// Gradescope.</summary>
/// <remarks>
/// <para>Both consist of the labs (<see cref="CourseFiles"/>), the build setup with the NuGet feed for the Labs packages
/// (<see cref="CourseSetup"/>), fixed files that ship with the tool (<see cref="BundledFiles"/>), and a manifest of hashes for later
/// updates.</para>
/// <para>No solution and no hidden scenario may ever reach students. So files are chosen by an allowlist of folders and file types; with a
/// denylist, any new private file would be handed out. The labs' files are also checked for leaks: by <see cref="SolutionLeakCheck"/> for
/// solutions, <see cref="HiddenNameCheck"/> for the names of hidden scenarios, <see cref="HiddenCopyCheck"/> for their content, and
/// <see cref="StrayFiles"/> for files that don't belong. <c>HandoutSlipTests</c> tests these checks.</para>
/// <para>Hints, and the parts of a lab that a course has dropped, are removed only from the handout's copies (<see cref="LabPages"/>,
/// <see cref="StudentsLabFile"/>; see <c>CutPagesTests</c>). The course's own pages stay unchanged, so they still merge with a newer
/// release of Labs.</para>
/// <para>To hand out a new file, put it into <c>Handouts/students</c>. If every repository that uses the packages needs it, put it into
/// <c>Packages/course</c> instead. If the installed tool needs a file from the Labs repository, list that file in
/// <see cref="BundledFiles"/>.</para>
/// <para>One of the students' files is a GitHub workflow that grades what has changed since the last graded commit. It asks GitHub for that
/// commit (<c>students/.github/last-graded</c>), because the commit before a push may never have been graded. Remembering the commit in a
/// cache would last only a week, and a tag would need write access.</para>
/// <para>The neighbouring folders hold the other tools for lab authors. <c>TemplatesFolder</c> creates a new lab, and <c>Packages</c>
/// writes the NuGet packages. <c>Mutants</c> checks that a suite fails wrong solutions, <c>Soaks</c> that it passes correct ones, and
/// <c>Rules</c> that its checks match the lab's stated rules.</para>
/// </remarks>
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
        var command = new FirstCommand(files, [.. labs.Select(catalog.LabOf)]);
        var withPages = files.UnionBy(LinkedPages.Select(StandardPage), file => file.Path, StringComparer.OrdinalIgnoreCase);
        return Complete(withPages.Select(command.WriteInto), extras.OfType<SourceFile>().Select(command.WriteInto));
    }

    /// <summary>Lists the files that Gradescope needs to grade a lab, including its hidden scenarios.</summary>
    /// <inheritdoc cref="CourseFiles.Collect" path="/exception"/>
    public IReadOnlyList<SourceFile> ForGradescope(string lab)
    {
        List<SourceFile> extras = [.. BundledFiles.Files.ReadFolder(BundledFiles.GradescopeFolder), SourceFile.OfText("lab.txt", lab)];
        // Only a lab.json that was written for students has HiddenPoints. They stand for the hidden scenarios that were removed.
        int missingPoints = catalog.LabOf(lab).Parts.Sum(part => part.HiddenPoints);
        if (missingPoints > 0)
        {
            string warning = $"The autograder for {lab} is incomplete: it lacks the hidden scenarios, which are worth {missingPoints} of the points. "
                + "A handout and the packed tool don't have them, so make the autograder in your own course.";
            course.Warnings.Add(warning);
            extras.Add(SourceFile.OfText("INCOMPLETE.txt", warning));
        }

        return Complete(course.Collect(new LabSourceFiles(catalog).WithDependencies(lab), isForStudents: false), extras);
    }

    // Each lab comes with examples in my-tests, the folder for the students' own tests. No other command that an instructor runs compiles
    // them, so compile them here, against the suite as students will get it.
    private void CheckExamples(IReadOnlyList<string> labs)
    {
        using var compiler = new CompilerClient(ProcessLimits.Default, catalog.Cache);
        foreach (var suite in labs.Select(lab => new SuiteCopy(catalog, lab, isForStudents: true)))
        {
            var built = suite.Built with { Files = suite.Build };
            try
            {
                // Outside a repository, Root is just the current folder. Redirect it, so that the course's own examples are read.
                MyTestsBuild.Load(compiler, catalog with { Root = catalog.Course, BuiltIn = null }, built, catalog.Cancel);
            }
            catch (InputException error)
            {
                throw new InputException($"students would get a broken example in labs/{built.Suite.Lab.Name}/{MyTests.Folder}; correct it:\n{error.Message}");
            }
        }
    }

    private static SourceFile StandardPage(string path) =>
        BundledFiles.Files.Read($"{BundledFiles.TemplatesFolder}/course/{path}.template") with { Path = path };

    // Chooses the students' AGENTS.md, which instructs coding assistants; null means that they get none. The instructor's labs/AGENTS.md
    // replaces the standard file, and a blank file turns it off.
    // The AGENTS.md in the course's root is normally for the instructor's own assistant, and is ignored. But if the course was itself
    // created from a handout that had this file, it is the students' version, and any edit or deletion of it is respected.
    private SourceFile? ChooseAgentsFile(SourceFile standard)
    {
        var courseTree = new FileTree(catalog.Course);
        if (courseTree.Has(CustomAgentsPath)) return NotBlank(courseTree.Read(CustomAgentsPath) with { Path = AgentsPath });
        bool wasHandedOut = courseTree.Has(CourseRelease.ManifestName)
            && RepositoryState.Read(catalog.Course, force: true).Current.Files.Any(file => file.Path == AgentsPath);
        if (!wasHandedOut) return standard;
        return courseTree.Has(AgentsPath) ? NotBlank(courseTree.Read(AgentsPath)) : null;

        static SourceFile? NotBlank(SourceFile file) => string.IsNullOrWhiteSpace(file.Text()) ? null : file;
    }

    // Adds the build setup, and removes the instructors' documents and the links to them. The manifest comes last, because it holds the
    // hashes of the final contents.
    private List<SourceFile> Complete(IEnumerable<SourceFile> labFiles, IEnumerable<SourceFile> extras)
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
