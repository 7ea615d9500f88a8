using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Lets users name a lab on the command line by a path, such as <c>labs/raft/src</c> or <c>.</c>, as well as by its
/// name.</summary>
internal static partial class LabPath
{
    /// <summary>Returns the name of the lab that a path leads into. Any other word is returned unchanged.</summary>
    /// <remarks>A path that contains <c>labs/NAME</c> is resolved from its text alone, and any other path through the file system. The
    /// caller must still check that the result is the name of a lab.</remarks>
    /// <param name="word">The command-line argument.</param>
    /// <param name="here">The working directory.</param>
    public static string NameIn(string word, string here)
    {
        var match = PathThroughLabsFolder().Match(word);
        if (match.Success) return match.Groups["lab"].Value;

        string path = Path.Combine(here, word);
        if (!Path.Exists(path) || EnclosingLab(path) is not { Parent: { } labsFolder } lab) return word;

        // A lab's name wins over a path. For example, "raft" means the lab raft even if the current lab has a subfolder "raft".
        bool isLabName = labsFolder.EnumerateDirectories().Any(other => other.Name == word && IsLab(other));
        return isLabName ? word : lab.Name;
    }

    private static DirectoryInfo? EnclosingLab(string path)
    {
        var folder = new DirectoryInfo(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
        while (folder is not null && !IsLab(folder)) folder = folder.Parent;
        return folder;
    }

    private static bool IsLab(DirectoryInfo folder) =>
        folder.Parent?.Name == "labs" && File.Exists(Path.Combine(folder.FullName, Lab.FileName));

    // Captures the path segment after "labs/". The repository's own folder may be called "labs", too, so the greedy prefix selects the last
    // occurrence: "labs/labs/raft/src" gives "raft".
    [GeneratedRegex(@"\A(?:.*[\\/])?labs[\\/](?<lab>[^\\/]+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PathThroughLabsFolder();
}
