using System.Diagnostics;
using System.IO.Enumeration;

namespace Labs.Grader;

/// <summary>Creates, lists, moves and deletes folders, and copes with the cases in which <see cref="Directory"/> alone fails.</summary>
/// <remarks>On Windows, OneDrive and Git mark entries as read-only, and virus scanners keep new files open for a moment. On any system, a
/// folder may contain symbolic links. The recursive operations don't follow them, so they stay inside the folder.</remarks>
internal static class Folders
{
    // The recursive listing silently leaves out anything that is nested more deeply.
    private const int DepthMax = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The names of the folders that builds and tests write.</summary>
    public static IReadOnlyList<string> BuildOutput { get; } = ["bin", "obj", "TestResults"];

    /// <summary>Creates a folder with a unique name in the system's temporary folder.</summary>
    /// <inheritdoc cref="InTemporary"/>
    public static DirectoryInfo CreateTemporary(string prefix) => InTemporary(() => Directory.CreateTempSubdirectory(prefix));

    /// <summary>Runs code that writes to the system's temporary folder, and turns its I/O errors into advice for the user.</summary>
    /// <exception cref="GraderException">The temporary folder is missing, full or read-only.</exception>
    public static T InTemporary<T>(Func<T> write)
    {
        try
        {
            return write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Explain returns "the disk is full (...); free some space, and try again", or null for any other error.
            string problem = FullDisk.Explain(error) is { } full ? $"{full}, or" : $"{error.Message.TrimEnd('.')};";
            string variable = OperatingSystem.IsWindows() ? "TMP" : "TMPDIR";
            throw new GraderException(
                $"the folder for temporary files, {Path.GetTempPath()}, can't be used: {problem} set {variable} to another folder");
        }
    }

    /// <summary>Whether an entry is a symbolic link.</summary>
    /// <remarks>The attribute alone can't tell: on Windows, files in OneDrive are reparse points too, but they have no link
    /// target.</remarks>
    public static bool IsLink(ref FileSystemEntry entry) =>
        entry.Attributes.HasFlag(FileAttributes.ReparsePoint) && entry.ToFileSystemInfo().LinkTarget is not null;

    /// <summary>Lists the sorted paths of a folder's files that match a pattern, except for <see cref="JunkFiles"/> such as editors'
    /// backups. A missing folder counts as empty.</summary>
    public static string[] FilesIn(string folder, string pattern) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFiles(folder, pattern).Where(path => !JunkFiles.IsJunk(path)).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>Lists the paths of all files below a folder, without following or listing a link.</summary>
    public static IEnumerable<string> FilesWithoutLinks(string folder) =>
        DescendantsWithoutLinks(folder).OfType<FileInfo>().Select(file => file.FullName);

    /// <summary>Deletes a folder with all its content, if it exists. If the folder is a symbolic link, only the link is deleted.</summary>
    /// <remarks>Windows refuses to delete read-only entries, so that attribute is cleared first.</remarks>
    public static void Delete(string folder)
    {
        var root = new DirectoryInfo(folder);
        if (!root.Exists) return;
        foreach (var entry in root.LinkTarget is null ? DescendantsWithoutLinks(folder).Prepend(root) : []) MakeWritable(entry);
        root.Delete(recursive: true);
    }

    /// <summary>Deletes a folder that must be empty, even if it is marked as read-only.</summary>
    public static void DeleteEmpty(string folder)
    {
        MakeWritable(new DirectoryInfo(folder));
        Directory.Delete(folder);
    }

    /// <summary>Renames a folder. On Windows, that fails while a virus scanner reads one of its files, so it is retried for a
    /// while.</summary>
    public static void Move(string folder, string target) =>
        Move(folder, target, OperatingSystem.IsWindows() ? Patience : TimeSpan.Zero);

    /// <summary>Renames a folder, and retries after an error until <paramref name="patience"/> has elapsed.</summary>
    public static void Move(string folder, string target, TimeSpan patience)
    {
        for (var watch = Stopwatch.StartNew(); ; Thread.Sleep(RetryInterval))
        {
            try
            {
                Directory.Move(folder, target);
                return;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // Waiting won't help if the target already exists.
                if (watch.Elapsed >= patience || Directory.Exists(target)) throw;
            }
        }
    }

    private static void MakeWritable(FileSystemInfo entry)
    {
        if (entry.Attributes.HasFlag(FileAttributes.ReadOnly)) entry.Attributes &= ~FileAttributes.ReadOnly;
    }

    private static FileSystemEnumerable<FileSystemInfo> DescendantsWithoutLinks(string folder) => new(
        folder,
        (ref FileSystemEntry entry) => entry.ToFileSystemInfo(),
        new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = DepthMax, AttributesToSkip = FileAttributes.None })
    {
        ShouldIncludePredicate = (ref FileSystemEntry entry) => !IsLink(ref entry),
        ShouldRecursePredicate = (ref FileSystemEntry entry) => !IsLink(ref entry),
    };
}
