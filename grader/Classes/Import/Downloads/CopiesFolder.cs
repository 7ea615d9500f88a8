using System.Collections.Concurrent;
using System.Security.Cryptography;
using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Writes the copies of students' code into a results folder, without losing what an instructor has changed in them.</summary>
/// <remarks>
/// <para>A copy is a folder, or one archive. It is <i>edited</i> if it has a C# file or an archive that Labs hasn't written there. It is
/// then moved aside as a whole, so that both the instructor's version and the new copy still compile. Other files are left alone.</para>
/// <para>A copy that is named after a hash always has the same content, so any other content is an edit. Any other copy changes with the
/// download, and needs a list of what Labs has written. Each has its own list, because shards write their copies at the same time.</para>
/// </remarks>
internal sealed class CopiesFolder(UserPath folder)
{
    private const string ListsName = ".labs-copies";

    private readonly ConcurrentQueue<MovedFile> _moved = new();

    public UserPath Folder => folder;

    /// <summary>The edited copies that were moved aside, which the command must report.</summary>
    public IEnumerable<MovedFile> Moved => _moved;

    /// <summary>Writes a copy whose name stands for its content, such as <c>ana~3f2a91c</c>.</summary>
    /// <exception cref="GraderException">The copy can't be written.</exception>
    public void Restore(string name, IReadOnlyList<SourceFile> sources) => Change(name, () =>
    {
        // Files from an archive may have names that no file system accepts. Skip the copy, so that one student doesn't stop the whole run.
        if (Unpacker.RefusalOf(name, sources) is not null) return;

        var files = Unpacker.FilesOf(sources);
        // Some file systems have only one file for two names that differ in case.
        var planned = files.Select(file => LineOf(file.Entry, file.Path)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (!CodeIn(name).All(file => planned.Contains(LineOf(file.Entry, file.Path)))) MoveAside(name);
        foreach (var (file, path) in files) Write(name, file, path, list: null);
    });

    /// <summary>Prepares a copy for a new download: deletes the code that it no longer has, or moves it aside if it was edited.</summary>
    /// <param name="paths">The paths of the copy's new files. The empty path means that the copy is a single archive.</param>
    /// <returns>The function that writes a file to one of these paths.</returns>
    /// <exception cref="GraderException">The copy can't be changed.</exception>
    public Action<SourceEntry, string> Renew(string name, IReadOnlyCollection<string> paths)
    {
        WrittenList? list = null;
        Change(name, () =>
        {
            list = new WrittenList(folder.Combine(ListsName, name));
            string[] found = [.. CodeIn(name).Select(file => LineOf(file.Entry, file.Path))];
            // Releases before 1.23.0 kept no list, so their copies count as unedited.
            if (!list.Exists) list.Add(found);
            if (!found.All(list.Contains)) MoveAside(name);
            foreach (string stale in CodeIn(name).Select(file => file.Path).Except(paths).ToList()) File.Delete(PathOf(name, stale));
            // A submission without code must appear empty, and not missing.
            if (!paths.Contains("")) Directory.CreateDirectory(PathOf(name, ""));
        });
        return (file, path) => Change(name, () => Write(name, file, path, list));
    }

    // Other line endings are no edit. An archive may be large, so it isn't read into memory.
    private static string LineOf(SourceEntry file, string path)
    {
        using var stream = Open(file);
        byte[] hash = path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)
            ? SHA256.HashData(SourceHash.WithUnixLineEnds(SourceFile.WrittenBy(path, stream.CopyTo).Content))
            : SHA256.HashData(stream);
        return $"{Convert.ToHexStringLower(hash)} {path}";
    }

    // Never open a file of length zero: it may be a named pipe, and opening that could block forever.
    private static Stream Open(SourceEntry file) => file.Length == 0 ? Stream.Null : file.Open();

    private IEnumerable<(SourceEntry Entry, string Path)> CodeIn(string name)
    {
        string copy = PathOf(name, "");
        if (!Directory.Exists(copy)) return File.Exists(copy) ? [(SourceEntry.OnDisk(copy), "")] : [];
        return Directory.GetFiles(copy, "*", SearchOption.AllDirectories).Where(ClassEntry.IsCode)
            .Select(file => (SourceEntry.OnDisk(file), Path.GetRelativePath(copy, file).Replace(Path.DirectorySeparatorChar, '/')));
    }

    private void Write(string name, SourceEntry file, string path, WrittenList? list)
    {
        string target = PathOf(name, path), line = LineOf(file, path);
        list?.Add([line]);
        if (File.Exists(target) && LineOf(SourceEntry.OnDisk(target), path) == line) return;
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        using var source = Open(file);
        OutputFile.Replace(target, source.CopyTo);
    }

    private void MoveAside(string name) => _moved.Enqueue(MovedFile.Move(folder.Combine(name), isEdited: true));

    private void Change(string name, Action change) => ResultsLayout.RunFileChange($"{folder.Combine(name)} can't be written", change);

    private UserPath PathOf(string name, string path) => folder.Combine([name, .. path.Split('/', StringSplitOptions.RemoveEmptyEntries)]);
}
