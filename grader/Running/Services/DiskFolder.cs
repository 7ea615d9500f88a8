using System.Globalization;
using System.Text.Json;
using Labs.Runtime;

namespace Labs.Grader.Running;

/// <summary>The folder in which <c>labs run</c> stores the servers' disks, with one subfolder for each server.</summary>
/// <remarks>
/// <para>By default the folder is temporary, and <see cref="Dispose"/> deletes it. With <c>--data</c>, the user names a folder that is
/// kept, so that a later run can continue from the same disks.</para>
/// <para>The file <c>run.json</c> in the folder records the lab and the number of servers, so that disks are not reused with another setup,
/// and it counts the runs. It also serves as a lock against a second run, because it is held open exclusively.</para>
/// </remarks>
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

    /// <summary>The number of this run on these disks, from 1. A load test prefixes its keys with this number, to avoid the keys of earlier
    /// runs.</summary>
    public int Number { get; }

    /// <summary>Opens a folder and locks it against other runs.</summary>
    /// <param name="given">The user's folder; null for a temporary one.</param>
    /// <exception cref="InputException">The folder can't be used, is in use, or contains something else.</exception>
    public static DiskFolder Open(UserPath? given, string lab, int servers)
    {
        // WrapFileErrors turns an I/O error into an InputException that starts with this text. That includes the error from opening a
        // run.json that another run has locked.
        return InputException.WrapFileErrors(
            $"{given?.Shown ?? "the folder for temporary files"} can't be used for the servers' disks",
            () =>
            {
                string path = (given is null ? Folders.CreateTemporary("labs-run-") : Directory.CreateDirectory(given)).FullName;
                return Open(path, given, lab, servers);
            });
    }

    /// <summary>Returns the folder of a server's disk, and creates the folder if it is missing.</summary>
    /// <param name="address">The server's address, such as <c>server/0</c>.</param>
    public string Of(string address)
    {
        Directory.CreateDirectory(PathOf(address));
        return PathOf(address);
    }

    /// <summary>Whether a server has a disk, from this run or an earlier one.</summary>
    public bool Has(string address) => Directory.Exists(PathOf(address));

    /// <summary>Prevents a temporary folder from being deleted, because the user still needs a file in it.</summary>
    /// <returns><paramref name="file"/>, unchanged.</returns>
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
        // Hidden files don't count, because the Finder of macOS adds one to each folder that it shows.
        bool isEmpty = Directory.EnumerateFileSystemEntries(path).All(entry => System.IO.Path.GetFileName(entry).StartsWith('.'));
        if (!File.Exists(file) && !isEmpty)
            throw new InputException($"{given} contains other files; name a new or empty folder");
        var stream = new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        try
        {
            var previous = stream.Length == 0 ? new RunFile(lab, servers, Runs: 0) : Read(stream, given);
            if (previous.Lab != lab || previous.Servers != servers)
            {
                throw new InputException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{given} contains the disks of {previous.Servers} servers of {previous.Lab}; use --servers {previous.Servers} with {previous.Lab}, or name another folder"));
            }

            var current = previous with { Runs = previous.Runs + 1 };
            // Overwrite first and truncate afterwards, so that a crash never leaves the file empty. That would reset the count of runs, and
            // the next load test would find an earlier test's values under its keys.
            stream.Position = 0;
            JsonSerializer.Serialize(stream, current);
            stream.SetLength(stream.Position);
            stream.Flush();
            DiskFlush.Flush(stream.SafeFileHandle, file);
            return new DiskFolder(path, isKept: given is not null, stream, number: current.Runs);
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private static RunFile Read(FileStream stream, UserPath? given)
    {
        try
        {
            return JsonSerializer.Deserialize<RunFile>(stream) is { Lab: not null } read ? read : throw new JsonException("it is empty");
        }
        catch (JsonException error)
        {
            throw new InputException($"{given}/{FileName} is damaged ({error.Message}); name another folder, or delete this one");
        }
    }

    // The content of run.json. The property names are its JSON keys, so after a rename, the files of existing folders would be refused or
    // misread.
    private sealed record RunFile(string Lab, int Servers, int Runs);
}
