using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Collects the files of a <i>handout</i>, which is the repository that students get.</summary>
/// <remarks>
/// <para>A change must preserve this: no solution and no hidden scenario gets to students. So a handout takes only listed folders and kinds
/// of file; with a list of files to exclude, any new private file would be handed out. <see cref="CourseFiles"/> collects the labs' files,
/// and has them checked for leaks: <see cref="SolutionLeak"/> for solutions, <see cref="HiddenLeak"/> for the names of hidden scenarios,
/// <see cref="HiddenCopies"/> for their content, and <see cref="StrayFiles"/> for files that don't belong. <c>HandoutSlipTests</c> has
/// their cases.</para>
/// <para>Hints, and the parts that a course has dropped, are cut only when the handout is written (<see cref="LabPages"/>,
/// <see cref="StudentsLabFile"/>; see <c>CutPagesTests</c>). So the course's own pages don't change, and still merge with a newer
/// Labs.</para>
/// <para>To hand out a new file, put it into <c>Handouts/students</c>. If every repository that uses the packages needs it, put it into
/// <c>Packages/course</c> instead. If the installed tool needs a file from the clone, list that file in <see cref="Kit"/>.</para>
/// <para>The students' workflow asks GitHub for the last graded commit (<c>students/.github/last-graded</c>), because the commit before a
/// push may never have been graded. A cache would expire after a week, and a tag would need write access.</para>
/// <para><c>Authoring</c> also has other tools for a lab's author. <c>Scaffolding</c> makes a new lab, and <c>Packages</c> writes the NuGet
/// packages. <c>Mutants</c> checks that a suite fails wrong solutions, <c>Soaks</c> that it passes correct ones, and <c>Rules</c> that its
/// checks match the lab's stated rules.</para>
/// </remarks>
internal sealed class HandoutFiles(LabCatalog catalog, CourseFiles course, Feed feed)
{
    private const string Agents = "AGENTS.md";
    private const string OwnAgents = $"labs/{Agents}";

    // Messages link to these pages, so a course that lacks one hands out the page of a new course.
    private static readonly string[] LinkedPages = ["labs/DEBUGGING.md", "labs/REFERENCE.md"];

    /// <summary>Lists the files of the students' repository, sorted by path.</summary>
    /// <inheritdoc cref="CourseFiles.Of" path="/exception"/>
    public IReadOnlyList<SourceFile> ForStudents(IReadOnlyList<string> labs)
    {
        var files = course.Of(labs);
        CheckExamples(labs);
        var more = Kit.Files.ContentOf(Kit.Students).Select(file => file.Path == Agents ? OwnOr(file) : file);
        var command = new FirstCommand(files, [.. labs.Select(catalog.LabOf)]);
        var withPages = files.UnionBy(LinkedPages.Select(StandardPage), file => file.Path, StringComparer.OrdinalIgnoreCase);
        return Complete(withPages.Select(command.WriteInto), more.OfType<SourceFile>().Select(command.WriteInto));
    }

    /// <summary>Lists the files that Gradescope needs to grade a lab, including its hidden scenarios.</summary>
    /// <inheritdoc cref="CourseFiles.Of" path="/exception"/>
    public IReadOnlyList<SourceFile> ForGradescope(string lab)
    {
        List<SourceFile> more = [.. Kit.Files.ContentOf(Kit.Gradescope), SourceFile.OfText("lab.txt", lab)];
        int missing = catalog.LabOf(lab).Parts.Sum(part => part.HiddenPoints);
        if (missing > 0)
        {
            string warning = $"The autograder for {lab} is incomplete: it lacks the hidden scenarios, which are worth {missing} of the points. "
                + "A handout and the packed tool don't have them, so make the autograder in your own course.";
            course.Warnings.Add(warning);
            more.Add(SourceFile.OfText("INCOMPLETE.txt", warning));
        }

        return Complete(course.Of(new LabSourceFiles(catalog).WithNeeded(lab), isForStudents: false), more);
    }

    // Compiles the examples in my-tests with the students' suites, which no other command of an instructor does.
    private void CheckExamples(IReadOnlyList<string> labs)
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

    private static SourceFile StandardPage(string path) => Kit.Files.Read($"{Kit.Scaffolding}/course/{path}.template") with { Path = path };

    // The file in the root of a clone is for the instructor's own assistant. Only in a course that began as a handout is it the students'.
    private SourceFile? OwnOr(SourceFile standard)
    {
        var own = new FileTree(catalog.Course);
        if (own.Has(OwnAgents)) return NotBlank(own.Read(OwnAgents) with { Path = Agents });
        bool wasHandedOut = own.Has(CourseRelease.ManifestName)
            && RepositoryState.Read(catalog.Course, force: true).Current.Files.Any(file => file.Path == Agents);
        if (!wasHandedOut) return standard;
        return own.Has(Agents) ? NotBlank(own.Read(Agents)) : null;

        static SourceFile? NotBlank(SourceFile file) => string.IsNullOrWhiteSpace(file.Text()) ? null : file;
    }

    private List<SourceFile> Complete(IEnumerable<SourceFile> labs, IEnumerable<SourceFile> more)
    {
        List<SourceFile> files =
        [
            .. labs.Concat(CourseSetup.Files(feed, catalog.Course)).Concat(more)
                .Where(file => !Kit.IsForInstructors(file.Path) && file.Path != OwnAgents)
                .Select(file => PageLinks.Without(file, Kit.IsForInstructors)),
        ];
        return [.. files.Concat(Manifest.FilesFor(files)).OrderBy(file => file.Path, StringComparer.Ordinal)];
    }
}
