using System.Globalization;
using System.Text.Json;
using Labs.Runtime;

namespace Labs.Grader.Running;

/// <summary>The folder with the servers' disks, which is either the user's or a temporary one.</summary>
internal sealed class DiskFolder : IDisposable
{
    private const string FileName = "run.json";

    private bool _isKept;
    private readonly FileStream _lock;

    private DiskFolder(string path, bool isKept, FileStream file, int number)
    {
        (Path, _isKept, _lock, Number) = (path, isKept, file, number);
    }

    public string Path { get; }

    /// <summary>The number of this run on these disks, from 1.</summary>
    public int Number { get; }

    /// <summary>Opens a folder and locks it against other runs.</summary>
    /// <param name="given">The user's folder; null for a temporary one.</param>
    /// <exception cref="InputException">The folder can't be used, is in use, or contains something else.</exception>
    public static DiskFolder Open(UserPath? given, string lab, int servers)
    {
        return InputException.OnFileError($"{given?.Shown ?? "the folder for temporary files"} can't be used for the servers' disks", () =>
        {
            string path = (given is null ? Folders.CreateTemporary("labs-run-") : Directory.CreateDirectory(given)).FullName;
            return Open(path, given, lab, servers);
        });
    }

    public string Of(string address)
    {
        Directory.CreateDirectory(PathOf(address));
        return PathOf(address);
    }

    /// <summary>Whether a server has a disk, from this run or an earlier one.</summary>
    public bool Has(string address) => Directory.Exists(PathOf(address));

    /// <summary>Keeps a temporary folder because of a file in it.</summary>
    /// <returns>The file's path.</returns>
    public string Keep(string file)
    {
        _isKept = true;
        return file;
    }

    public void Dispose()
    {
        _lock.Dispose();
        if (_isKept) return;
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The system deletes old temporary files itself.
        }
    }

    private string PathOf(string address) => System.IO.Path.Combine(Path, address.Replace('/', '-'));

    private static DiskFolder Open(string path, UserPath? given, string lab, int servers)
    {
        string file = System.IO.Path.Combine(path, FileName);
        // The Finder of macOS adds a hidden file to each folder that it shows.
        bool isEmpty = Directory.EnumerateFileSystemEntries(path).All(entry => System.IO.Path.GetFileName(entry).StartsWith('.'));
        if (!File.Exists(file) && !isEmpty)
            throw new InputException($"{given} contains other files; name a new or empty folder");
        var stream = new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        try
        {
            var previous = stream.Length == 0 ? new Description(lab, servers, 0) : Read(stream, given);
            if (previous.Lab != lab || previous.Servers != servers)
            {
                throw new InputException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{given} contains the disks of {previous.Servers} servers of {previous.Lab}; use --servers {previous.Servers} with {previous.Lab}, or name another folder"));
            }

            var current = previous with { Runs = previous.Runs + 1 };
            // The file is never empty in between. If the number of runs were lost, the next load would find values of an earlier one.
            stream.Position = 0;
            JsonSerializer.Serialize(stream, current);
            stream.SetLength(stream.Position);
            stream.Flush();
            DiskFlush.Flush(stream.SafeFileHandle, file);
            return new DiskFolder(path, given is not null, stream, current.Runs);
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private static Description Read(FileStream stream, UserPath? given)
    {
        try
        {
            return JsonSerializer.Deserialize<Description>(stream) is { Lab: not null } read ? read : throw new JsonException("it is empty");
        }
        catch (JsonException error)
        {
            throw new InputException($"{given}/{FileName} is damaged ({error.Message}); name another folder, or delete this one");
        }
    }

    private sealed record Description(string Lab, int Servers, int Runs);
}
