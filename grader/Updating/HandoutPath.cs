using System.Text.RegularExpressions;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>The rules for the paths in a handout. They keep each file inside the repository, on every system.</summary>
internal static partial class HandoutPath
{
    /// <summary>The folder for files that only one clone has. Git ignores it.</summary>
    public const string LocalFolder = ".labs";

    private const int LengthMax = 240;

    /// <summary>Compares paths as Windows and macOS do.</summary>
    public static StringComparer Comparer => StringComparer.OrdinalIgnoreCase;

    /// <summary>Says what is wrong with the first wrong path; returns null if all can be written side by side.</summary>
    public static string? Fault(IEnumerable<string> paths)
    {
        var files = new HashSet<string>(Comparer);
        foreach (string path in paths)
        {
            if (Fault(path) is { } fault) return $"the path '{PlainText.Line(path, most: 200)}' {fault}";
            if (files.TryGetValue(path, out string? twin)) return $"{twin} and {path} are the same file on Windows and macOS";
            files.Add(path);
        }

        return files.SelectMany(Folders).FirstOrDefault(files.Contains) is { } both ? $"{both} is both a file and a folder" : null;
    }

    /// <summary>Lists the folders above a path, the outermost first.</summary>
    public static IEnumerable<string> Folders(string path) => path.Index().Where(at => at.Item == '/').Select(at => path[..at.Index]);

    /// <summary>Returns the lab in whose folder a path is; null if there is none.</summary>
    public static string? LabOf(string path) => path.Split('/') is ["labs", var lab, _, ..] ? lab : null;

    private static string? Fault(string path)
    {
        string[] parts = path.Replace('\\', '/').Split('/');
        if (path is ['/' or '\\', ..] or [_, ':', ..] || parts.Contains("..")) return "leads outside the repository";
        if (path.Length > LengthMax) return $"has more than {LengthMax} characters";
        if (parts.Any(part => Comparer.Equals(part, ".git"))) return "belongs to Git";
        if (Comparer.Equals(parts[0], LocalFolder) || Comparer.Equals(parts[0], CourseRelease.ManifestName)) return "is reserved";
        return path.Split('/').Any(part => NotPortable().IsMatch(part)) ? "can't be used on all systems" : null;
    }

    // Windows drops a final dot or space, and has devices and short names such as GIT~1. macOS ignores format characters.
    [GeneratedRegex(
        @"^$|[\\:*?""<>|\p{Cc}\p{Cf}]|[. ]$|~[0-9]|^(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|$)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NotPortable();
}
