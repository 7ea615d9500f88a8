using System.Diagnostics;
using System.IO.Enumeration;

namespace Labs.Grader;

/// <summary>Creates, lists, moves and deletes folders, also in OneDrive and beside a virus scanner.</summary>
internal static class Folders
{
    private const int DepthMax = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>The names of the folders that builds and tests write.</summary>
    public static IReadOnlyList<string> BuildOutput { get; } = ["bin", "obj", "TestResults"];

    /// <summary>Creates a folder among the temporary files.</summary>
    /// <inheritdoc cref="InTemporary"/>
    public static DirectoryInfo CreateTemporary(string prefix) => InTemporary(() => Directory.CreateTempSubdirectory(prefix));

    /// <summary>Writes temporary files.</summary>
    /// <exception cref="GraderException">Their folder is missing, full or read-only.</exception>
    public static T InTemporary<T>(Func<T> write)
    {
        try
        {
            return write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            string problem = FullDisk.Explain(error) is { } full ? $"{full}, or" : $"{error.Message.TrimEnd('.')};";
            string variable = OperatingSystem.IsWindows() ? "TMP" : "TMPDIR";
            throw new GraderException(
                $"the folder for temporary files, {Path.GetTempPath()}, can't be used: {problem} set {variable} to another folder");
        }
    }

    /// <summary>Whether an entry is a symbolic link.</summary>
    /// <remarks>On Windows, all files in a folder of OneDrive are reparse points, too, but they have no target.</remarks>
    public static bool IsLink(ref FileSystemEntry entry) =>
        entry.Attributes.HasFlag(FileAttributes.ReparsePoint) && entry.ToFileSystemInfo().LinkTarget is not null;

    /// <summary>Lists the paths of the files that match a pattern, in order and without litter. The folder needn't exist.</summary>
    public static string[] FilesIn(string folder, string pattern) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFiles(folder, pattern).Where(path => !Litter.Is(path)).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>Lists the paths of all files below a folder, without following or listing a link.</summary>
    public static IEnumerable<string> FilesWithoutLinks(string folder) => Below(folder).OfType<FileInfo>().Select(file => file.FullName);

    /// <summary>Deletes a folder with all its content, if it exists.</summary>
    /// <remarks>OneDrive marks folders as read-only, and so does Git with its files. Windows deletes neither.</remarks>
    public static void Delete(string folder)
    {
        var top = new DirectoryInfo(folder);
        if (!top.Exists) return;
        foreach (var entry in top.LinkTarget is null ? Below(folder).Prepend(top) : []) MakeWritable(entry);
        top.Delete(recursive: true);
    }

    /// <summary>Deletes a folder that must be empty, even if it is marked as read-only.</summary>
    public static void DeleteEmpty(string folder)
    {
        MakeWritable(new DirectoryInfo(folder));
        Directory.Delete(folder);
    }

    /// <summary>Renames a folder. On Windows, this fails while a virus scanner reads one of its files, so it is tried again.</summary>
    public static void Move(string folder, string target) => Move(folder, target, OperatingSystem.IsWindows() ? Patience : TimeSpan.Zero);

    /// <inheritdoc cref="Move(string, string)"/>
    public static void Move(string folder, string target, TimeSpan patience)
    {
        for (var watch = Stopwatch.StartNew(); ; Thread.Sleep(Pause))
        {
            try
            {
                Directory.Move(folder, target);
                return;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                if (watch.Elapsed >= patience || Directory.Exists(target)) throw;
            }
        }
    }

    private static void MakeWritable(FileSystemInfo entry)
    {
        if (entry.Attributes.HasFlag(FileAttributes.ReadOnly)) entry.Attributes &= ~FileAttributes.ReadOnly;
    }

    private static FileSystemEnumerable<FileSystemInfo> Below(string folder) => new(
        folder,
        (ref FileSystemEntry entry) => entry.ToFileSystemInfo(),
        new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = DepthMax, AttributesToSkip = FileAttributes.None })
    {
        ShouldIncludePredicate = (ref FileSystemEntry entry) => !IsLink(ref entry),
        ShouldRecursePredicate = (ref FileSystemEntry entry) => !IsLink(ref entry),
    };
}
