using Labs.Grader.Files;

namespace Labs.Grader;

/// <summary>Reads the files that the user names on the command line.</summary>
internal static class InputFile
{
    /// <summary>The largest size of a file, unless its reader sets another limit.</summary>
    public const int BytesMax = 64 * Megabyte;

    private const int Megabyte = 1024 * 1024;

    /// <summary>Reads a text file that is Unicode, or has the path's <see cref="UserPath.Encoding"/>.</summary>
    /// <exception cref="InputException">The file does not exist, can't be read, is too large, or has another encoding.</exception>
    public static string ReadText(UserPath path, int bytesMax = BytesMax) =>
        TextDecoder.Decode(Read(path, bytesMax), path.Encoding).RequireIntact(path.Shown, hasOption: path.Encoding is not null);

    /// <summary>Reads a whole file.</summary>
    /// <param name="path">The path, as given by the user.</param>
    /// <param name="bytesMax">The largest size, in whole megabytes.</param>
    /// <param name="fix">What to do about a larger file.</param>
    /// <exception cref="InputException">The file does not exist, can't be read, or is too large.</exception>
    public static byte[] Read(UserPath path, int bytesMax = BytesMax, string fix = "check that it is the right file")
    {
        Check(path);
        return InputException.OnFileError($"{path} can't be read", () =>
        {
            // A spreadsheet on Windows keeps its file open for writing.
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return ReadAtMost(file, bytesMax) ?? throw new InputException(
                $"{path} is larger than the limit of {bytesMax / Megabyte:N0} MB; {fix}");
        });
    }

    /// <summary>Reads a stream to its end, which a pipe or a device may never reach.</summary>
    /// <returns>Null if the stream has more bytes than the limit.</returns>
    public static byte[]? ReadAtMost(Stream stream, int bytesMax)
    {
        if (stream.CanSeek && stream.Length > bytesMax) return null;
        var content = new MemoryStream(stream.CanSeek ? (int)stream.Length : 0);
        Span<byte> buffer = stackalloc byte[8 * 1024];
        for (int count; (count = stream.Read(buffer)) > 0;)
        {
            if (content.Length + count > bytesMax) return null;
            content.Write(buffer[..count]);
        }

        return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
    }

    /// <summary>Checks that a file exists.</summary>
    /// <param name="path">The path, as given by the user.</param>
    /// <exception cref="InputException">The file does not exist, or is a folder.</exception>
    public static void Check(UserPath path)
    {
        if (Directory.Exists(path)) throw new InputException($"{path} can't be read: it is a folder; name a file in it");
        if (!File.Exists(path)) throw new InputException($"{path} can't be read: the file does not exist");
    }
}
