using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Testing;
using Microsoft.Extensions.FileSystemGlobbing;

namespace Labs.Grader.Updating;

/// <summary>The description of a handout: its release, and the hash and owner of each file.</summary>
/// <param name="Number">The number of the course's release.</param>
/// <param name="Id">A short hash of the files.</param>
/// <param name="Framework">The release of Labs that wrote the handout.</param>
/// <param name="Notes">The course's name and source, and the instructor's notes.</param>
/// <param name="Files">All files but the manifest's own.</param>
internal sealed record Manifest(int Number, string Id, string Framework, ReleaseNotes Notes, IReadOnlyList<ManifestEntry> Files)
{
    /// <summary>The file with the release's name. Classroom 50 copies its folder from the template whenever a student submits.</summary>
    public const string AnnouncementPath = ".github/release";

    private const string OwnTests = "my-tests/**";
    private const int IdLength = 8;

    // Students edit these files, and may have had their own before a handout had them.
    private static readonly string[] EditorSettings = [".runsettings", ".vscode/settings.json"];

    /// <summary>The release's name in messages and reports.</summary>
    public string Name => CourseRelease.Name(Number, Id);

    public IEnumerable<string> Labs => Files.Select(file => LabDefinedBy(file.Path)).OfType<string>();

    /// <summary>Creates the files that make a handout updatable: the announcement of its release, and the manifest.</summary>
    /// <param name="files">All other files of the handout.</param>
    /// <exception cref="InputException">The release notes are wrong, or a path can't be used on all systems.</exception>
    public static IReadOnlyList<SourceFile> FilesFor(IReadOnlyList<SourceFile> files)
    {
        var manifest = Of(files);
        var announcement = new SourceFile(AnnouncementPath, Encoding.UTF8.GetBytes(manifest.Name + "\n"));
        manifest =
            manifest with { Files = [new(announcement.Path, Owner.Course, FileContent.Hash(announcement.Content)), .. manifest.Files] };
        return [announcement, new SourceFile(CourseRelease.ManifestName, ManifestFile.Write(manifest))];
    }

    /// <summary>Describes the files of a handout.</summary>
    /// <inheritdoc cref="FilesFor"/>
    public static Manifest Of(IReadOnlyList<SourceFile> files)
    {
        if (HandoutPath.Fault(files.Select(file => file.Path).Append(AnnouncementPath)) is { } fault)
            throw new InputException($"the handout can't be written: {fault}; rename the file");
        var notes = files.FirstOrDefault(file => file.Path == ReleaseNotes.FilePath) is { } found
            ? ReleaseNotes.Parse(TextDecoder.Decode(found.Content).RequireIntact(found.Path))
            : ReleaseNotes.None;
        var owned = files.Where(file => LabDefinedBy(file.Path) is not null).ToDictionary(file => LabDefinedBy(file.Path)!, StudentsFiles);
        ManifestEntry[] entries = [.. files.OrderBy(file => file.Path, StringComparer.Ordinal).Select(file => Describe(file, owned))];
        byte[] list = Encoding.UTF8.GetBytes(string.Concat(entries.Select(entry => $"{entry.Hash} {entry.Path}\n")));
        return new Manifest(notes.Latest, Convert.ToHexStringLower(SHA256.HashData(list))[..IdLength], Release.Current, notes, entries);
    }

    private static string? LabDefinedBy(string path) => path.Split('/') is ["labs", var lab, Lab.FileName] ? lab : null;

    private static Matcher StudentsFiles(SourceFile labFile)
    {
        var matcher = new Matcher(StringComparison.OrdinalIgnoreCase).AddInclude(OwnTests);
        matcher.AddIncludePatterns(Lab.Parse(labFile.Text(), labFile.Path).Owns);
        return matcher;
    }

    private static bool IsOwned(string path, Dictionary<string, Matcher> owned) =>
        path.Split('/', 3) is ["labs", var lab, var inLab] && owned.TryGetValue(lab, out var matcher) && matcher.Match(inLab).HasMatches;

    private static ManifestEntry Describe(SourceFile file, Dictionary<string, Matcher> owned) =>
        EditorSettings.Contains(file.Path) || IsOwned(file.Path, owned)
            ? new ManifestEntry(file.Path, Owner.Student, FileContent.Hash(file.Content), FileContent.Text(file.Content))
            : new ManifestEntry(file.Path, Owner.Course, FileContent.Hash(file.Content))
            {
                Text = NamesDueParts(file.Path) ? FileContent.Text(file.Content) : null,
            };

    private static bool NamesDueParts(string path) =>
        path == CourseSettings.FilePath || (path.Split('/') is [_, _, var lab, _] && path == CourseLayout.DuePartsOf(lab));
}

/// <summary>A file as it was handed out.</summary>
/// <param name="Path">The path in the repository, with slashes.</param>
/// <param name="Hash">The <see cref="FileContent.Hash"/> of its content.</param>
/// <param name="Skeleton">The text of a student's file, which a later update compares with the new one; null for other files.</param>
internal sealed record ManifestEntry(string Path, Owner Owner, string Hash, string? Skeleton = null)
{
    /// <summary>The text of a file that says which parts are due; null for other files.</summary>
    /// <remarks>With it, an autograder that has only the manifest can grade a student who lacks this week's update.</remarks>
    public string? Text { get; init; }
}

/// <summary>The owner of a file in a students' repository.</summary>
internal enum Owner
{
    /// <summary>The course, whose updates replace the file.</summary>
    Course,

    /// <summary>The student. The handout has only the file's skeleton.</summary>
    Student,
}
