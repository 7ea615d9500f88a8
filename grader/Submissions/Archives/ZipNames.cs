using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader.Submissions;

/// <summary>Decodes the file names in a zip archive that are not marked as UTF-8, and whose encoding is therefore unknown.</summary>
/// <remarks>
/// <para>macOS writes such names in UTF-8, but Windows uses the code page of its language, and doesn't record which one that is.
/// <c>ZipArchive</c> wants the encoding before any name has been seen. So the caller opens the archive with <see cref="RawEncoding"/>,
/// which preserves the bytes, passes all names to the constructor, and then calls <see cref="Decode"/> for each.</para>
/// <para>A file's name must not cost a student any points. So a name that can't be decoded is not an error, and is <i>escaped</i> as in a
/// URL: <c>Bär.cs</c> in Windows-1252 becomes <c>B%E4%72.cs</c>. Different names thus stay different on every file system. Names are part
/// of a submission's hash, so a change to the escaping would make stored submissions look new.</para>
/// </remarks>
internal sealed class ZipNames
{
    // RawEncoding maps the bytes 0x80 to 0xFF to this range in Unicode's private use area. That keeps them apart from the characters of
    // names that are marked as UTF-8, which ZipArchive has already decoded.
    private const char RawByteFirst = '\uF780';
    private const char RawByteLast = '\uF7FF';
    private const int RawByteOffset = RawByteFirst - 0x80;

    private readonly Encoding _encoding;
    private readonly HashSet<string> _escapedNames = [];

    /// <summary>Chooses one encoding for all names, because a short name in a code page may be valid UTF-8 by chance.</summary>
    /// <remarks><c>TextDecoder</c> makes the choice: UTF-8, unless the names together are not valid UTF-8 and the user has named another
    /// encoding.</remarks>
    /// <param name="names">All names in the archive, as they were read with <see cref="RawEncoding"/>.</param>
    /// <param name="named">The value of <c>--encoding</c>; null if it was not given.</param>
    public ZipNames(IEnumerable<string> names, Encoding? named) =>
        _encoding = TextDecoder.Decode(RawEncoding.GetBytes(string.Join('\n', names.Where(HasRawBytes))), named).Encoding;

    /// <summary>An encoding that keeps the bytes of a name until the real one is known.</summary>
    public static Encoding RawEncoding { get; } = new BytePreservingEncoding();

    /// <summary>The name of the chosen encoding, for messages.</summary>
    public string EncodingName => Encodings.NameOf(_encoding);

    /// <summary>Decodes a path that was read with <see cref="RawEncoding"/>.</summary>
    /// <remarks>Each component is decoded separately, so that a folder gets the same name in all paths, even if a file in it is
    /// escaped.</remarks>
    public string Decode(string path) => string.Join('/', path.Split('/').Select(DecodeName));

    /// <summary>Refuses the archive if any of the given names had to be escaped. Use this for names that must be readable, such as those
    /// that identify students.</summary>
    /// <param name="archive">The archive's name, for the message.</param>
    /// <param name="names">Single components of paths that <see cref="Decode"/> has returned.</param>
    /// <exception cref="InputException">A name is escaped.</exception>
    public void RequireDecoded(string archive, IEnumerable<string> names)
    {
        if (names.FirstOrDefault(_escapedNames.Contains) is { } name)
            throw new InputException($"{archive} has names that are not valid {EncodingName}, such as {name}; unpack it and name the folder, or pass --encoding with their encoding, such as cp850 or gbk");
    }

    private static bool HasRawBytes(string name) => name.AsSpan().ContainsAnyInRange(RawByteFirst, RawByteLast);

    // Escapes the bytes outside ASCII. In East Asian code pages, the second byte of a character can be as low as '@', and so look like a
    // letter or a backslash. Such a byte is escaped, too, if it follows a byte outside ASCII.
    private static string Escape(byte[] name) => string.Concat(name.Select((value, at) =>
        value >= 0x80 || (value >= '@' && at > 0 && name[at - 1] >= 0x80) ? $"%{value:X2}" : $"{(char)value}"));

    private string DecodeName(string name)
    {
        if (!HasRawBytes(name)) return name;
        byte[] bytes = RawEncoding.GetBytes(name);
        string text = _encoding.GetString(bytes);
        // Decoding doesn't throw, but turns invalid bytes into the replacement character.
        if (!text.Contains(Encodings.ReplacementChar)) return text;
        // The chosen encoding doesn't fit this name, but UTF-8 still may.
        if (TextDecoder.IsUtf8(bytes)) return Encoding.UTF8.GetString(bytes);
        string escaped = Escape(bytes);
        // Some Windows archivers separate folders with backslashes, so this may still be several components.
        _escapedNames.UnionWith(escaped.Split('\\'));
        return escaped;
    }

    private sealed class BytePreservingEncoding : Encoding
    {
        public override int GetByteCount(char[] chars, int index, int count) => count;

        public override int GetCharCount(byte[] bytes, int index, int count) => count;

        public override int GetMaxByteCount(int charCount) => charCount;

        public override int GetMaxCharCount(int byteCount) => byteCount;

        // RawByteOffset is a multiple of 256, so a character's low byte is the original byte.
        public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex)
        {
            for (int i = 0; i < charCount; i++) bytes[byteIndex + i] = (byte)chars[charIndex + i];
            return charCount;
        }

        public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
        {
            for (int i = 0; i < byteCount; i++)
                chars[charIndex + i] = (char)(bytes[byteIndex + i] < 0x80 ? bytes[byteIndex + i] : bytes[byteIndex + i] + RawByteOffset);
            return byteCount;
        }
    }
}
