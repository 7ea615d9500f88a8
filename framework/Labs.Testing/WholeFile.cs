using System.Text;

namespace Labs.Testing;

/// <summary>Writes the files in <c>.labs</c>, which commands and tests of several labs may use at once.</summary>
internal static class WholeFile
{
    /// <summary>Replaces a file, so that readers see the old text or the new one, never a part.</summary>
    public static void Write(string path, string text) => Write(path, file => file.Write(Encoding.UTF8.GetBytes(text)));

    /// <inheritdoc cref="Write(string, string)"/>
    public static void Write(string path, Action<Stream> write)
    {
        string part = $"{path}.{Path.GetRandomFileName()}";
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        try
        {
            using (var file = File.Create(part))
                write(file);
            File.Move(part, path, overwrite: true);
        }
        finally
        {
            File.Delete(part);
        }
    }
}
