using Labs.Grader.Submissions;
using Labs.Grader.Updating;

namespace Labs.Grader.Authoring;

/// <summary>Puts a handout together.</summary>
/// <param name="catalog">The course.</param>
/// <param name="feed">The feed from which the handout gets the packages.</param>
internal sealed class HandoutFiles(LabCatalog catalog, Feed feed)
{
    private readonly CourseFiles _course = new(catalog);

    /// <summary>Lists the files of the students' repository, sorted by path.</summary>
    /// <inheritdoc cref="CourseFiles.Of"/>
    public IReadOnlyList<SourceFile> ForStudents(IReadOnlyList<string> labs) => Complete(labs, Kit.Files.ContentOf(Kit.Students));

    /// <summary>Lists the files that Gradescope needs to grade a lab.</summary>
    /// <inheritdoc cref="CourseFiles.Of"/>
    public IReadOnlyList<SourceFile> ForGradescope(string lab) =>
        Complete(_course.WithNeeded(lab), Kit.Files.ContentOf(Kit.Gradescope).Append(SourceFile.OfText("lab.txt", lab)));

    private List<SourceFile> Complete(IReadOnlyList<string> labs, IEnumerable<SourceFile> more)
    {
        List<SourceFile> files =
        [
            .. _course.Of(labs).Concat(CourseSetup.Files(feed, catalog.Course)).Concat(more)
                .Where(file => !Kit.IsForInstructors(file.Path))
                .Select(file => PageLinks.Without(file, Kit.IsForInstructors)),
        ];
        return [.. files.Concat(Manifest.FilesFor(files)).OrderBy(file => file.Path, StringComparer.Ordinal)];
    }
}
