using Labs.Grader.Files;

namespace Labs.Grader;

/// <summary>Reads the files that the user names, and reports any problem as an <see cref="InputException"/> with the path as it was
/// typed.</summary>
/// <remarks>
/// <para>A file is read into memory whole. Its size is limited, because the user may have named a huge file or an endless device by
/// mistake.</para>
/// <para>A <see cref="UserPath"/> prints as it was typed, but converts implicitly to the absolute path for calls to the file system.</para>
/// </remarks>
internal static class InputFile
{
    /// <summary>The default limit on the size of a file.</summary>
    public const int BytesMax = 64 * Megabyte;

    private const int Megabyte = 1024 * 1024;

    /// <summary>Reads a text file: as Unicode if it has a byte order mark or is UTF-8, and otherwise in the encoding that the user
    /// has named.</summary>
    /// <remarks><c>path.Encoding</c> is the value of <c>--encoding</c>. It is null if the command has no such option, and the error message
    /// then doesn't suggest the option.</remarks>
    /// <exception cref="InputException">The file does not exist, can't be read, is too large, or has undecodable bytes.</exception>
    public static string ReadText(UserPath path, int bytesMax = BytesMax) =>
        TextDecoder.Decode(Read(path, bytesMax), path.Encoding).RequireIntact(path.Shown, hasOption: path.Encoding is not null);

    /// <summary>Reads a whole file.</summary>
    /// <param name="bytesMax">The size limit in bytes. Use a multiple of a megabyte, because the message shows whole megabytes.</param>
    /// <param name="fix">The advice that ends the error message if the file is too large.</param>
    /// <exception cref="InputException">The file does not exist, can't be read, or is too large.</exception>
    public static byte[] Read(UserPath path, int bytesMax = BytesMax, string fix = "check that it is the right file")
    {
        Check(path);
        return InputException.WrapFileErrors($"{path} can't be read", () =>
        {
            // On Windows, a spreadsheet program keeps its file open for writing, so the file can be read only if we allow writers.
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return ReadAtMost(file, bytesMax) ?? throw new InputException(
                $"{path} is larger than the limit of {bytesMax / Megabyte:N0} MB; {fix}");
        });
    }

    /// <summary>Reads a stream to its end, but gives up at a limit, because a pipe or a device may never end.</summary>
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

        // If the length was known in advance, the buffer is exactly full and need not be copied.
        return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
    }

    /// <summary>Checks that a file exists.</summary>
    /// <exception cref="InputException">The file does not exist, or is a folder.</exception>
    public static void Check(UserPath path)
    {
        if (Directory.Exists(path)) throw new InputException($"{path} can't be read: it is a folder; name a file in it");
        if (!File.Exists(path)) throw new InputException($"{path} can't be read: the file does not exist");
    }
}
