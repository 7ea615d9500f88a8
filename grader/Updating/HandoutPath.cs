using System.Text.RegularExpressions;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Validates and takes apart the file paths of a handout, which is a release of the repository that students get.</summary>
/// <remarks><c>labs update</c> writes files to the paths that a downloaded handout names. So no path may lead outside the student's
/// repository, or into Git's or the grader's own data. Students use Windows, macOS and Linux, so the rules of all three apply everywhere.
/// Paths are relative to the repository's root and use forward slashes.</remarks>
internal static partial class HandoutPath
{
    /// <summary>The folder for the grader's local state, such as backups. Git ignores it, and a handout can't have files in it.</summary>
    public const string LocalFolder = ".labs";

    private const int LengthMax = 240;

    /// <summary>Compares paths without regard to case, as Windows and macOS do.</summary>
    public static StringComparer Comparer => StringComparer.OrdinalIgnoreCase;

    /// <summary>Describes the first invalid path, or conflict between two paths. Returns null if all the files can be written.</summary>
    public static string? FindError(IEnumerable<string> paths)
    {
        var files = new HashSet<string>(Comparer);
        foreach (string path in paths)
        {
            if (FaultOfPath(path) is { } fault) return $"the path '{PlainText.Line(path, most: 200)}' {fault}";
            if (files.TryGetValue(path, out string? twin)) return $"{twin} and {path} are the same file on Windows and macOS";
            files.Add(path);
        }

        return files.SelectMany(Folders).FirstOrDefault(files.Contains) is { } both ? $"{both} is both a file and a folder" : null;
    }

    /// <summary>Lists the folders that contain a path, outermost first. For <c>a/b/c.cs</c>, these are <c>a</c> and <c>a/b</c>.</summary>
    public static IEnumerable<string> Folders(string path) => path.Index().Where(at => at.Item == '/').Select(at => path[..at.Index]);

    /// <summary>Returns <c>LAB</c> for a path of the form <c>labs/LAB/...</c>, and null for any other path.</summary>
    public static string? LabOf(string path) => path.Split('/') is ["labs", var lab, _, ..] ? lab : null;

    private static string? FaultOfPath(string path)
    {
        string[] parts = path.Replace('\\', '/').Split('/');
        // A leading separator or a drive letter, as in 'C:', makes the path absolute.
        if (path is ['/' or '\\', ..] or [_, ':', ..] || parts.Contains("..")) return "leads outside the repository";
        if (path.Length > LengthMax) return $"has more than {LengthMax} characters";
        if (parts.Any(part => Comparer.Equals(part, ".git"))) return "belongs to Git";
        // The manifest, handout.json, lists the other files of a handout. The update writes it separately.
        if (Comparer.Equals(parts[0], LocalFolder) || Comparer.Equals(parts[0], CourseRelease.ManifestName)) return "is reserved";
        return path.Split('/').Any(part => NotPortable().IsMatch(part)) ? "can't be used on all systems" : null;
    }

    // Matches a file or folder name that is unsafe on some system. The alternatives are, in order:
    // - an empty name;
    // - a character that Windows forbids, a control character, or a Unicode format character, which macOS ignores in names;
    // - a trailing dot or space, which Windows drops;
    // - a Windows short name such as GIT~1, which can be an alias of another name;
    // - a Windows device name, with or without an extension.
    [GeneratedRegex(
        @"^$|[\\:*?""<>|\p{Cc}\p{Cf}]|[. ]$|~[0-9]|^(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|$)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NotPortable();
}
