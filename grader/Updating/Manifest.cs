using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Testing;
using Microsoft.Extensions.FileSystemGlobbing;

namespace Labs.Grader.Updating;

/// <summary>Describes a handout, which is one release of the repository that students get: which release it is, and the hash and owner of
/// each file.</summary>
/// <remarks>The manifest is stored in the handout as <c>handout.json</c>. From the hashes, <c>labs update</c> can later tell which files
/// the student has edited, and from the owners, which files it may replace. The course owns every file, except a few editor
/// settings and each lab's starter code and <c>my-tests</c> folder.</remarks>
/// <param name="Number">The release number, which is the highest that the instructor has written in <c>labs/RELEASES.md</c>, or 1.</param>
/// <param name="Id">A short hash of the files' paths and contents. It tells apart two handouts that have the same number.</param>
/// <param name="Framework">The version of Labs that wrote the handout.</param>
/// <param name="Notes">The course's name, the URL from which it is updated, and the release notes, all from <c>RELEASES.md</c>.</param>
/// <param name="Files">All files of the handout except the manifest itself.</param>
internal sealed record Manifest(int Number, string Id, string Framework, ReleaseNotes Notes, IReadOnlyList<ManifestEntry> Files)
{
    /// <summary>The path of a file that contains only the release's <see cref="Name"/>.</summary>
    /// <remarks>This file announces the course's latest release to a student's CI workflow, which warns if the student hasn't updated. That
    /// works because Classroom 50, a course platform, copies <c>.github</c> from the course's template repository whenever a student
    /// submits.</remarks>
    public const string AnnouncementPath = ".github/release";

    private const string StudentTestsPattern = "my-tests/**";
    private const int IdLength = 8;

    // These files belong to the student although they are outside any lab. Students edit them, and may have created their own before a
    // handout included them.
    private static readonly string[] EditorSettings = [".runsettings", ".vscode/settings.json"];

    /// <summary>The release's name in messages and reports, such as <c>3 (5f0c2a9e)</c>.</summary>
    public string Name => CourseRelease.Name(Number, Id);

    /// <summary>The names of the handout's labs, which are the folders in <c>labs/</c> that have a <c>lab.json</c>.</summary>
    public IEnumerable<string> Labs => Files.Select(file => LabDefinedBy(file.Path)).OfType<string>();

    /// <summary>Creates the files that make a handout updatable: the announcement of its release, and the manifest.</summary>
    /// <param name="files">All other files of the handout.</param>
    /// <exception cref="InputException">The release notes are wrong, or a path can't be used on all systems.</exception>
    public static IReadOnlyList<SourceFile> FilesFor(IReadOnlyList<SourceFile> files)
    {
        // The announcement contains the Id, so it can't be part of the Id's hash. It is added to the list of files afterwards.
        var manifest = Of(files);
        var announcement = new SourceFile(AnnouncementPath, Encoding.UTF8.GetBytes(manifest.Name + "\n"));
        manifest =
            manifest with { Files = [new(announcement.Path, Owner.Course, FileContent.Hash(announcement.Content)), .. manifest.Files] };
        return [announcement, new SourceFile(CourseRelease.ManifestName, ManifestFile.Write(manifest))];
    }

    /// <summary>Creates the manifest of the given files, without an entry for the announcement.</summary>
    /// <inheritdoc cref="FilesFor"/>
    public static Manifest Of(IReadOnlyList<SourceFile> files)
    {
        if (HandoutPath.FindError(files.Select(file => file.Path).Append(AnnouncementPath)) is { } fault)
            throw new InputException($"the handout can't be written: {fault}; rename the file");
        var notes = files.FirstOrDefault(file => file.Path == ReleaseNotes.FilePath) is { } found
            ? ReleaseNotes.Parse(TextDecoder.Decode(found.Content).RequireIntact(found.Path))
            : ReleaseNotes.None;
        var matchersByLab = files.Where(file => LabDefinedBy(file.Path) is not null)
            .ToDictionary(file => LabDefinedBy(file.Path)!, StudentFileMatcher);
        ManifestEntry[] entries =
            [.. files.OrderBy(file => file.Path, StringComparer.Ordinal).Select(file => CreateEntry(file, matchersByLab))];
        byte[] listing = Encoding.UTF8.GetBytes(string.Concat(entries.Select(entry => $"{entry.Hash} {entry.Path}\n")));
        return new Manifest(notes.Latest, Convert.ToHexStringLower(SHA256.HashData(listing))[..IdLength], Release.Current, notes, entries);
    }

    private static string? LabDefinedBy(string path) => path.Split('/') is ["labs", var lab, Lab.FileName] ? lab : null;

    // Matches the paths, relative to a lab's folder, that belong to the student: the student's own tests, and the patterns under "owns" in
    // the lab's lab.json.
    private static Matcher StudentFileMatcher(SourceFile labFile)
    {
        var matcher = new Matcher(StringComparison.OrdinalIgnoreCase).AddInclude(StudentTestsPattern);
        matcher.AddIncludePatterns(Lab.Parse(labFile.Text(), labFile.Path).Owns);
        return matcher;
    }

    private static bool IsStudentLabFile(string path, Dictionary<string, Matcher> matchersByLab) =>
        path.Split('/', 3) is ["labs", var lab, var pathInLab]
        && matchersByLab.TryGetValue(lab, out var matcher)
        && matcher.Match(pathInLab).HasMatches;

    private static ManifestEntry CreateEntry(SourceFile file, Dictionary<string, Matcher> matchersByLab) =>
        EditorSettings.Contains(file.Path) || IsStudentLabFile(file.Path, matchersByLab)
            ? new ManifestEntry(file.Path, Owner.Student, FileContent.Hash(file.Content), Skeleton: FileContent.Text(file.Content))
            : new ManifestEntry(file.Path, Owner.Course, FileContent.Hash(file.Content))
            {
                Text = NamesDueParts(file.Path) ? FileContent.Text(file.Content) : null,
            };

    // A lab has parts, such as A and B, that a course can make due one after another. Two kinds of file say which parts are due:
    // labs/course.json, and course/suites/LAB/due-parts.txt.
    private static bool NamesDueParts(string path) =>
        path == CourseSettings.FilePath || (path.Split('/') is [_, _, var lab, _] && path == CourseLayout.DuePartsOf(lab));
}

/// <summary>A file as it was handed out.</summary>
/// <param name="Path">The path in the repository, with slashes.</param>
/// <param name="Hash">The <see cref="FileContent.Hash"/> of its content.</param>
/// <param name="Skeleton">The starter code in a file that belongs to the student, kept so that a later update can show how it has changed.
/// Null for the course's files, and for files that are not text.</param>
internal sealed record ManifestEntry(string Path, Owner Owner, string Hash, string? Skeleton = null)
{
    /// <summary>The content of a course file that says which parts of the labs are due; null for other files.</summary>
    /// <remarks>The Classroom 50 autograder has only the latest manifest, and takes the course's files from the student's checkout. With
    /// this text, it can grade a student who hasn't installed the update that made more parts due.</remarks>
    public string? Text { get; init; }
}

/// <summary>The owner of a file in a students' repository.</summary>
internal enum Owner
{
    /// <summary>The course, whose updates replace the file.</summary>
    Course,

    /// <summary>The student. The handout provides only starter code (the <i>skeleton</i>), and updates keep the student's edits.</summary>
    Student,
}
