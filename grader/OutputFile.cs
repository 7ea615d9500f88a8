using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader;

/// <summary>Writes the files that the user names on the command line.</summary>
/// <remarks>Readers see the old file or the new one, never a part.</remarks>
internal static class OutputFile
{
    /// <summary>Checks that a file can be written, before any work begins.</summary>
    /// <exception cref="InputException">The folder does not exist, the path is a folder, or writing there is not permitted.</exception>
    public static void Check(UserPath path)
    {
        string full = Path.GetFullPath(path);
        if (Directory.Exists(full)) throw new InputException($"{path} can't be written: it is a folder");
        if (!Directory.Exists(Path.GetDirectoryName(full))) throw new InputException($"{path} can't be written: its folder does not exist");
        InputException.OnFileError($"{path} can't be written", () => Try(full));
    }

    /// <summary>Creates a folder for new files, if it does not exist.</summary>
    /// <exception cref="InputException">The folder can't be created.</exception>
    public static void CreateFolder(UserPath path)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{path} can't be created: {error.Message.TrimEnd('.')}; choose another place for the output");
        }
    }

    /// <summary>Writes a file.</summary>
    /// <remarks>On an error, the old content stays.</remarks>
    /// <exception cref="InputException">The file can't be written.</exception>
    public static void Write(UserPath path, Action<Stream> write)
    {
        using var content = new MemoryStream();
        write(content);
        Write(path, content.ToArray());
    }

    /// <inheritdoc cref="Write(UserPath, Action{Stream})"/>
    public static void Write(UserPath path, byte[] content) =>
        InputException.OnFileError($"{path} can't be written", () => ReplaceOrOverwrite(path, content));

    /// <summary>Writes files into a folder, and creates the folders that they need.</summary>
    /// <exception cref="InputException">A file can't be written.</exception>
    public static void WriteAll(UserPath folder, IEnumerable<SourceFile> files)
    {
        foreach (var file in files)
        {
            var path = folder.Combine(file.Path.Split('/'));
            CreateFolder(path.Folder());
            Write(path, file.Content);
        }
    }

    /// <summary>Writes a file as <see cref="WholeFile.Replace"/> does, but waits if a virus scanner has the old file open.</summary>
    public static void Replace(string path, Action<FileStream> write, string? ending = null) =>
        WholeFile.Replace(path, write, ending, rename: part => Move(part, path));

    private static void Move(string part, string path)
    {
        try
        {
            BusyFile.Move(part, path);
        }
        catch (UnauthorizedAccessException error) when (OperatingSystem.IsWindows())
        {
            throw new UnauthorizedAccessException("it is read-only, or open in another program, such as a spreadsheet", error);
        }
    }

    private static void ReplaceOrOverwrite(string path, byte[] content)
    {
        try
        {
            if (IsReplaceable(path))
            {
                Replace(path, file => file.Write(content));
                return;
            }
        }
        catch (UnauthorizedAccessException) when (File.Exists(path))
        {
            // The folder doesn't allow new files, but the old one may be writable.
        }

        File.WriteAllBytes(path, content);
    }

    // Symbolic links are kept. A file without a length may be a pipe or a device, and has no content to lose.
    private static bool IsReplaceable(string path)
    {
        var file = new FileInfo(path);
        return !file.Exists || (file.LinkTarget is null && file.Length > 0);
    }

    private static void Try(string path)
    {
        bool exists = File.Exists(path);
        // Opening a pipe would block until there is a reader.
        if (exists && !IsReplaceable(path)) return;
        new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        if (!exists) File.Delete(path);
    }
}
