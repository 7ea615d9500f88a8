using System.Globalization;

namespace Labs.Grader.Commands;

/// <summary>Tells the launcher script <c>./lab</c> whether the grader is up to date, so that the script needn't run MSBuild before every
/// command.</summary>
/// <remarks>At the end of each build, <c>Labs.Grader.csproj</c> writes a list of the build's inputs next to the grader's assembly. The
/// first line is the time at which the build started, in UTC ticks, and each further line is the path of an input file. This class compares
/// the list with the file system. It looks only at names and modification times, and never at a source file's contents.</remarks>
internal static class GraderBuildStamp
{
    /// <summary>The hidden subcommand of <c>labs</c> by which the launcher calls <see cref="Run"/>.</summary>
    public const string Verb = "is-built";

    private const string FileName = "labs.sources";

    /// <summary>Returns exit status 0 if the grader is up to date, and 1 if it must be rebuilt.</summary>
    public static int Run() => IsCurrent(Path.Combine(AppContext.BaseDirectory, FileName)) ? ExitStatus.Passed : ExitStatus.PointsLost;

    /// <summary>Whether no input file has been changed or deleted, and no source file added, since the last build.</summary>
    /// <param name="list">The path of the list of inputs. If the file is missing, the build counts as out of date.</param>
    public static bool IsCurrent(string list)
    {
        if (!File.Exists(list)) return false;
        string[] lines = File.ReadAllLines(list);
        var buildStart = new DateTime(long.Parse(lines[0], CultureInfo.InvariantCulture), DateTimeKind.Utc);
        // The list is in the project's folder 'bin/Release/net10.0'. Its paths are relative to the project, so that they stay valid in a
        // copy of the repository.
        string project = Path.GetFullPath(Path.Combine(list, "../../../.."));
        FileInfo[] files = [.. lines.Skip(1).Select(path => new FileInfo(Path.GetFullPath(path, project)))];
        // Compare with the start of the build, because the compiler may have missed an edit that was made while the build ran.
        if (files.Any(file => !file.Exists || file.LastWriteTimeUtc > buildStart)) return false;

        // New files are not in the list. But adding an entry to a folder updates the folder's modification time, so only the source folders
        // that were modified after the build need to be searched. The list's own modification time is the end of the build.
        var buildEnd = File.GetLastWriteTimeUtc(list);
        var knownFiles = files.Select(file => file.FullName).ToHashSet();
        var folders = files.Where(IsCode).Select(file => file.DirectoryName!).ToHashSet();
        return !folders.Any(folder => Directory.GetLastWriteTimeUtc(folder) > buildEnd
            && new DirectoryInfo(folder).EnumerateFileSystemInfos().Any(entry => IsNewSource(entry, buildEnd, knownFiles, folders)));
    }

    // Editors create temporary files next to an open file, so not every new entry calls for a build:
    // - A file counts only if it is C# code that the list lacks.
    // - A subfolder counts if it was modified after the build, and is neither a known source folder nor build output. Its contents are not
    //   examined.
    private static bool IsNewSource(FileSystemInfo entry, DateTime buildEnd, HashSet<string> files, HashSet<string> folders) =>
        entry is FileInfo file
            ? IsCode(file) && !files.Contains(file.FullName)
            : entry.LastWriteTimeUtc > buildEnd && !folders.Contains(entry.FullName) && !Folders.BuildOutput.Contains(entry.Name);

    private static bool IsCode(FileInfo file) => file.Extension == ".cs" && !file.Name.StartsWith('.');
}
