using System.Text;

namespace Labs.Testing;

/// <summary>Writes files atomically, so that readers see the old content or the new one, never a part.</summary>
/// <remarks>The content goes into a new file beside the old one, and that file is then renamed.</remarks>
internal static class WholeFile
{
    /// <summary>The extension of an incomplete file.</summary>
    public const string PartEnding = ".part";

    /// <summary>Writes a file, and creates its folder if that is missing.</summary>
    public static void Write(string path, string text) => Write(path, file => file.Write(Encoding.UTF8.GetBytes(text)));

    /// <inheritdoc cref="Write(string, string)"/>
    public static void Write(string path, Action<Stream> write)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        Replace(path, write, ending: null, rename: part => File.Move(part, path, overwrite: true));
    }

    /// <summary>Writes a file into a folder that exists. The file keeps its permissions.</summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes the new content.</param>
    /// <param name="ending">The extension of the new file while it is incomplete. If it is null, it is random, because other processes may
    /// write the same file, even from a container with the same process numbers.</param>
    /// <param name="rename">Moves the complete file from the given path to its place.</param>
    public static void Replace(string path, Action<FileStream> write, string? ending, Action<string> rename)
    {
        string part = path + (ending ?? $".{Path.GetRandomFileName()}{PartEnding}");
        try
        {
            using (var file = File.Create(part))
                write(file);
            if (!OperatingSystem.IsWindows() && File.Exists(path)) File.SetUnixFileMode(part, File.GetUnixFileMode(path));
            rename(part);
        }
        catch
        {
            File.Delete(part);
            throw;
        }
    }
}
