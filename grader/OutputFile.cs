using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader;

/// <summary>Writes the files that the user asks for, without leaving a half-written file behind if that can be avoided.</summary>
/// <remarks>
/// <para>The content normally goes into a temporary file, which is then renamed over the target, so readers see either the old file or the
/// new one. But a rename would replace a symbolic link, a pipe or a device with an ordinary file, so <c>Write</c> overwrites these in
/// place. It also overwrites a file that it has no permission to replace.</para>
/// <para>A <see cref="UserPath"/> prints as it was typed, but converts implicitly to the absolute path for calls to the file system.</para>
/// </remarks>
internal static class OutputFile
{
    /// <summary>Checks that a file can be written, so that a command can fail before it does any lengthy work.</summary>
    /// <exception cref="InputException">The folder does not exist, the path is a folder, or writing there is not permitted.</exception>
    public static void Check(UserPath path)
    {
        string full = Path.GetFullPath(path);
        if (Directory.Exists(full)) throw new InputException($"{path} can't be written: it is a folder");
        if (!Directory.Exists(Path.GetDirectoryName(full))) throw new InputException($"{path} can't be written: its folder does not exist");
        InputException.WrapFileErrors($"{path} can't be written", () => ProbeWriteAccess(full));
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

    /// <summary>Writes a file into an existing folder.</summary>
    /// <remarks>The content is collected in memory first, so the old file is untouched if <paramref name="write"/> throws.</remarks>
    /// <exception cref="InputException">The file can't be written.</exception>
    public static void Write(UserPath path, Action<Stream> write)
    {
        using var content = new MemoryStream();
        write(content);
        Write(path, content.ToArray());
    }

    /// <inheritdoc cref="Write(UserPath, Action{Stream})"/>
    public static void Write(UserPath path, byte[] content) =>
        InputException.WrapFileErrors($"{path} can't be written", () => ReplaceOrOverwrite(path, content));

    /// <summary>Writes files into a folder, and creates the folders that they need.</summary>
    /// <exception cref="InputException">A file can't be written.</exception>
    public static void WriteAll(UserPath folder, IEnumerable<SourceFile> files)
    {
        foreach (var file in files)
        {
            // file.Path is relative, and has forward slashes on every system.
            var path = folder.Combine(file.Path.Split('/'));
            CreateFolder(path.Folder());
            Write(path, file.Content);
        }
    }

    /// <summary>Creates or replaces a file through a temporary file, and never overwrites it in place.</summary>
    /// <remarks>I/O errors are passed on as they are, and not as an <see cref="InputException"/>. After an error, the temporary file is
    /// deleted.</remarks>
    /// <param name="ending">The suffix that is appended to the path to name the temporary file; null for a random suffix.</param>
    public static void Replace(string path, Action<FileStream> write, string? ending = null) =>
        AtomicFile.Replace(path, write, ending, rename: temporaryPath => Rename(temporaryPath, path));

    private static void Rename(string temporaryPath, string path)
    {
        try
        {
            // On Windows, this retries for a short while if another process, such as a virus scanner, has the file open.
            BusyFile.Move(temporaryPath, path);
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
            // The folder may forbid creating the temporary file, while the existing file can still be overwritten.
        }

        File.WriteAllBytes(path, content);
    }

    // Whether it is safe to rename another file over this path. Pipes and devices are recognized by their length of zero. That includes
    // ordinary empty files, but those have no content that overwriting could lose.
    private static bool IsReplaceable(string path)
    {
        var file = new FileInfo(path);
        return !file.Exists || (file.LinkTarget is null && file.Length > 0);
    }

    // Throws if the file can't be opened for writing. An existing file keeps its content, and a new file is deleted again.
    private static void ProbeWriteAccess(string path)
    {
        bool exists = File.Exists(path);
        // Don't probe what may be a pipe: opening it would block until there is a reader.
        if (exists && !IsReplaceable(path)) return;
        new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        if (!exists) File.Delete(path);
    }
}
