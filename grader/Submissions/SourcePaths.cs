using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Rewrites the file paths in messages, such as compile errors and stack traces, so that the reader can open the files.</summary>
/// <remarks>
/// <para>A trial must be the same on every machine. So a student's file is always compiled under a standard path, such as
/// <c>raft/src/Raft.cs</c>, wherever the file really is. Messages contain that path, and this class translates it in one of two ways. For a
/// report, <see cref="InRepository"/> gives <c>labs/raft/src/Raft.cs</c>. For a terminal in <c>labs/raft</c>, <see cref="InTerminal"/>
/// gives <c>src/Raft.cs</c>.</para>
/// <para><see cref="InTerminal"/> also translates the paths of the course's own files, such as <c>labs/raft/README.md</c>.</para>
/// </remarks>
/// <param name="choice">The submission that the command runs. Its <c>Catalog</c> knows the course's folders.</param>
/// <param name="root">The folder on disk that contains the submission's <c>raft/src</c>; null if there is no such folder, as for an archive
/// or for loose files.</param>
internal sealed partial class SourcePaths(SubmissionChoice choice, string? root)
{
    /// <summary>Creates an instance when the root is not known, as after a failed compilation, by searching the submission again.</summary>
    public static SourcePaths Of(SubmissionChoice choice, Lab lab)
    {
        try
        {
            return new SourcePaths(choice, Directory.Exists(choice.Folder) ? choice.Read(lab).Root : null);
        }
        catch (InputException)
        {
            return new SourcePaths(choice, null);
        }
    }

    /// <summary>The folder on disk to which the standard paths are relative; null if there is none.</summary>
    public string? Root => root;

    /// <summary>Makes the source paths in a text relative to the root of a student's repository. Results and reports use this
    /// form.</summary>
    public static string InRepository(string text) => SourcePath().Replace(text, "labs/${path}");

    /// <summary>Makes a path relative to the working directory, or returns the full path if more than one <c>..</c> would be
    /// needed.</summary>
    /// <param name="path">A full path, or a path relative to the repository's root.</param>
    public static string FromHere(LabCatalog catalog, string path)
    {
        string fullPath = Path.GetFullPath(path, catalog.Root);
        string relative = Relative(fullPath);
        // A path through a symbolic link can appear to leave the working directory although its target doesn't. So resolve the links in
        // fullPath, and use the result if it needs fewer '..'.
        string withoutLinks = StepsUp(relative) > 0 ? Relative(RealPath.ResolveLike(catalog.WorkingFolder, fullPath)) : relative;
        if (StepsUp(withoutLinks) < StepsUp(relative)) relative = withoutLinks;
        return StepsUp(relative) > 1 ? fullPath.Replace(Path.DirectorySeparatorChar, '/') : relative;

        string Relative(string file) => Path.GetRelativePath(catalog.WorkingFolder, file).Replace(Path.DirectorySeparatorChar, '/');
        static int StepsUp(string relativePath) => relativePath.Split('/').Count(name => name == "..");
    }

    /// <summary>Makes the paths in a text relative to the working directory. A path whose file is not found on disk is shown relative to
    /// the repository's root instead.</summary>
    public string InTerminal(string text) =>
        CourseFilePath().Replace(SourcePath().Replace(text, SourceFromHere), CourseFileFromHere);

    private string SourceFromHere(Match match)
    {
        string path = match.Groups["path"].Value;
        return CandidatesOnDisk(path).FirstOrDefault(File.Exists) is { } file ? FromHere(choice.Catalog, file) : $"labs/{path}";
    }

    // Catalog.Course contains 'labs/'. It is the repository's root or, outside a repository, the folder with the tool's bundled labs.
    private string CourseFileFromHere(Match match)
    {
        string courseFile = Path.Combine(choice.Catalog.Course, match.Value);
        return File.Exists(courseFile) ? FromHere(choice.Catalog, courseFile) : match.Value;
    }

    // Lists where the file with a standard path, such as 'raft/src/Raft.cs', may be on disk.
    private IEnumerable<string> CandidatesOnDisk(string path)
    {
        string[] names = path.Split('/');
        var (lab, folderInLab) = (names[0], names[1]);
        // Files in 'my-tests' always come from the user's own work (DefaultSubmission), even if another submission is being run.
        if (folderInLab == MyTests.Folder) return [Path.Combine([choice.Catalog.DefaultSubmission, .. names])];
        // With --with-reference, this lab's code is the instructors' solution, and not the submission's.
        if (choice.WithReference.Contains(lab)) return [Path.Combine([choice.Catalog.SolutionsFolder, .. names])];
        if (root is not null) return [Path.Combine([root, .. names])];
        // The submission has no folder for the lab, so the file may be at 'src/Raft.cs' or at just 'Raft.cs'.
        return [Path.Combine([choice.Folder, .. names[1..]]), Path.Combine([choice.Folder, .. names[2..]])];
    }

    // Matches 'raft/src/Raft.cs' or 'raft/my-tests/Mine.cs', with or without 'labs/', but not at the end of a longer path.
    // File names may contain spaces, so the match extends to the nearest '.cs', but never across a colon, comma, semicolon or line break.
    [GeneratedRegex(
        @"(?<![\w./\\-])(labs/)?(?<path>[\w-]+/(src|my-tests)/[^:,;\n\0]{1,200}?\.cs)\b",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SourcePath();

    // Matches a document such as 'labs/raft/README.md', or a lab's test file such as 'labs/raft/tests/Elections.cs'.
    [GeneratedRegex(
        @"(?<![\w./\\-])labs/(?:[\w-]+/)?(?:[\w-]+\.md|tests/[^:,;\n\0]{1,200}?\.cs)\b",
        RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CourseFilePath();
}
