using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Finds the lab that a word of the command line names.</summary>
internal static partial class LabPath
{
    /// <summary>Returns the name of the lab that a path leads into. Any other word is returned as it is.</summary>
    /// <param name="word">A lab's name, or a path such as <c>labs/LAB/src</c> or <c>.</c>.</param>
    /// <param name="here">The working directory.</param>
    public static string NameIn(string word, string here)
    {
        var spelled = ThroughLabs().Match(word);
        if (spelled.Success) return spelled.Groups["lab"].Value;

        string path = Path.Combine(here, word);
        if (!Path.Exists(path) || LabAround(path) is not { Parent: { } labs } lab) return word;

        // A student may name a folder after another lab.
        bool isName = labs.EnumerateDirectories().Any(other => other.Name == word && IsLab(other));
        return isName ? word : lab.Name;
    }

    private static DirectoryInfo? LabAround(string path)
    {
        var folder = new DirectoryInfo(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
        while (folder is not null && !IsLab(folder)) folder = folder.Parent;
        return folder;
    }

    private static bool IsLab(DirectoryInfo folder) =>
        folder.Parent?.Name == "labs" && File.Exists(Path.Combine(folder.FullName, Lab.FileName));

    // The clone's own folder may be called labs, too, so the last one counts.
    [GeneratedRegex(@"\A(?:.*[\\/])?labs[\\/](?<lab>[^\\/]+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ThroughLabs();
}
