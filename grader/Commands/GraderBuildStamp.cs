using System.Globalization;

namespace Labs.Grader.Commands;

/// <summary>Checks for <c>./lab</c> whether the grader must be rebuilt.</summary>
/// <remarks>Each build of the grader writes a list of its inputs, with its start time in ticks and then one file per line.</remarks>
internal static class GraderBuildStamp
{
    /// <summary>The hidden command that checks the list.</summary>
    public const string Verb = "is-built";

    private const string FileName = "labs.sources";

    /// <summary>Returns the answer as an exit status.</summary>
    public static int Run() => IsCurrent(Path.Combine(AppContext.BaseDirectory, FileName)) ? ExitStatus.Passed : ExitStatus.PointsLost;

    /// <summary>Whether no file was changed, added or deleted since the list was written.</summary>
    public static bool IsCurrent(string list)
    {
        if (!File.Exists(list)) return false;
        string[] lines = File.ReadAllLines(list);
        var begin = new DateTime(long.Parse(lines[0], CultureInfo.InvariantCulture), DateTimeKind.Utc);
        // The list is in the project's folder 'bin/Release/net10.0'. Its paths are relative, so that they are right in a copy, too.
        string project = Path.GetFullPath(Path.Combine(list, "../../../.."));
        FileInfo[] files = [.. lines.Skip(1).Select(path => new FileInfo(Path.GetFullPath(path, project)))];
        if (files.Any(file => !file.Exists || file.LastWriteTimeUtc > begin)) return false;

        var end = File.GetLastWriteTimeUtc(list);
        var known = files.Select(file => file.FullName).ToHashSet();
        var folders = files.Where(IsCode).Select(file => file.DirectoryName!).ToHashSet();
        return !folders.Any(folder => Directory.GetLastWriteTimeUtc(folder) > end
            && new DirectoryInfo(folder).EnumerateFileSystemInfos().Any(entry => IsNew(entry, end, known, folders)));
    }

    // Editors create temporary files beside an open file.
    private static bool IsNew(FileSystemInfo entry, DateTime end, HashSet<string> files, HashSet<string> folders) => entry is FileInfo file
        ? IsCode(file) && !files.Contains(file.FullName)
        : entry.LastWriteTimeUtc > end && !folders.Contains(entry.FullName) && !Folders.BuildOutput.Contains(entry.Name);

    private static bool IsCode(FileInfo file) => file.Extension == ".cs" && !file.Name.StartsWith('.');
}
