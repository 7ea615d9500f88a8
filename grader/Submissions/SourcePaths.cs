using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Rewrites the paths of a student's files and of the labs' pages in messages, so that the reader can open them.</summary>
/// <remarks>Files are compiled with paths such as <c>raft/src/Raft.cs</c>, wherever they are, so that a trial is the same
/// everywhere. A report shows that as <c>labs/raft/src/Raft.cs</c>. A terminal in <c>labs/raft</c> shows <c>src/Raft.cs</c>.</remarks>
/// <param name="root">The submission's folder that contains <c>raft/src</c>; null if the submission doesn't have the layout of
/// <c>labs/</c>.</param>
internal sealed partial class SourcePaths(SubmissionChoice choice, string? root)
{
    /// <summary>Finds the folder of a submission that could not be compiled.</summary>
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

    /// <summary>The folder to which the paths are relative; null if there is none.</summary>
    public string? Root => root;

    /// <summary>Makes the paths in a text begin at the root of a student's repository. This is the form for results and reports.</summary>
    public static string InRepository(string text) => SourcePath().Replace(text, "labs/${path}");

    /// <summary>Converts a path in the repository to one relative to the working directory, or to a full path if that would
    /// need more than one <c>..</c>.</summary>
    public static string FromHere(LabCatalog catalog, string path)
    {
        string whole = Path.GetFullPath(path, catalog.Root);
        string relative = Relative(whole);
        // A path through a symbolic link may only seem to leave the working directory.
        string direct = StepsUp(relative) > 0 ? Relative(RealPath.Like(catalog.Here, whole)) : relative;
        if (StepsUp(direct) < StepsUp(relative)) relative = direct;
        return StepsUp(relative) > 1 ? whole.Replace(Path.DirectorySeparatorChar, '/') : relative;

        string Relative(string file) => Path.GetRelativePath(catalog.Here, file).Replace(Path.DirectorySeparatorChar, '/');
        static int StepsUp(string way) => way.Split('/').Count(name => name == "..");
    }

    /// <summary>Makes the paths in a text begin at the working directory, if their files exist.</summary>
    public string InTerminal(string text) => PagePath().Replace(SourcePath().Replace(text, SourceFromHere), PageFromHere);

    private string SourceFromHere(Match match)
    {
        string path = match.Groups["path"].Value;
        return CandidatesOnDisk(path).FirstOrDefault(File.Exists) is { } file ? FromHere(choice.Catalog, file) : $"labs/{path}";
    }

    // Outside a repository, the pages are those of the installed tool.
    private string PageFromHere(Match match)
    {
        string page = Path.Combine(choice.Catalog.Course, match.Value);
        return File.Exists(page) ? FromHere(choice.Catalog, page) : match.Value;
    }

    // The path is a compiled one, such as 'raft/src/Raft.cs'.
    private IEnumerable<string> CandidatesOnDisk(string path)
    {
        string[] names = path.Split('/');
        var (lab, folderInLab) = (names[0], names[1]);
        if (folderInLab == MyTests.Folder) return [Path.Combine([choice.Catalog.DefaultSubmission, .. names])];
        if (choice.WithReference.Contains(lab)) return [Path.Combine([choice.Catalog.SolutionsFolder, .. names])];
        if (root is not null) return [Path.Combine([root, .. names])];
        // The submitted folder has only 'src/Raft.cs', or only 'Raft.cs'.
        return [Path.Combine([choice.Folder, .. names[1..]]), Path.Combine([choice.Folder, .. names[2..]])];
    }

    // Matches 'raft/src/Raft.cs' or 'raft/my-tests/Mine.cs', with or without 'labs/', but not at the end of a longer path.
    [GeneratedRegex(
        @"(?<![\w./\\-])(labs/)?(?<path>[\w-]+/(src|my-tests)/[^:,;\n\0]{1,200}?\.cs)\b",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SourcePath();

    // Matches a page such as 'labs/raft/README.md', or a file of a suite such as 'labs/raft/tests/Elections.cs'.
    [GeneratedRegex(
        @"(?<![\w./\\-])labs/(?:[\w-]+/)?(?:[\w-]+\.md|tests/[^:,;\n\0]{1,200}?\.cs)\b",
        RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PagePath();
}
