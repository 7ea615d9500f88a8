using System.Text;

namespace Labs.Testing;

/// <summary>Writes files atomically, so that readers see either the old content or the new, and never a half-written file.</summary>
/// <remarks>The content goes into a temporary file, which is then renamed over the target. The temporary file is in the same folder,
/// because a rename is atomic only within one file system.</remarks>
internal static class AtomicFile
{
    /// <summary>The extension of the temporary files. A process that is killed may leave such a file behind.</summary>
    public const string TempExtension = ".part";

    /// <summary>Writes a file, and creates its folder if that is missing.</summary>
    public static void Write(string path, string text) => Write(path, file => file.Write(Encoding.UTF8.GetBytes(text)));

    /// <inheritdoc cref="Write(string, string)"/>
    public static void Write(string path, Action<Stream> write)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        Replace(path, write, ending: null, rename: temporaryPath => File.Move(temporaryPath, path, overwrite: true));
    }

    /// <summary>Writes a file into a folder that exists. On Unix, a file that is replaced keeps its permissions.</summary>
    /// <param name="ending">The suffix that turns the path into the temporary file's path. Pass null for a random suffix, if other
    /// processes may write the same file. A process id would not be unique enough, because containers can have the same ids.</param>
    /// <param name="rename">Moves the complete temporary file, whose path it receives, to <paramref name="path"/>.</param>
    public static void Replace(string path, Action<FileStream> write, string? ending, Action<string> rename)
    {
        string temporaryPath = path + (ending ?? $".{Path.GetRandomFileName()}{TempExtension}");
        try
        {
            using (var file = File.Create(temporaryPath))
                write(file);
            if (!OperatingSystem.IsWindows() && File.Exists(path)) File.SetUnixFileMode(temporaryPath, File.GetUnixFileMode(path));
            rename(temporaryPath);
        }
        catch
        {
            File.Delete(temporaryPath);
            throw;
        }
    }
}
