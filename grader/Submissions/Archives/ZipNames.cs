using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader.Submissions;

/// <summary>Decodes the names in a zip archive that are not marked as UTF-8.</summary>
/// <remarks>macOS writes such names in UTF-8, but Windows writes them in the code page of its language, and doesn't say which one that is.
/// A file's name must not cost a student any points. So if the user has named no encoding, the name's bytes are <i>escaped</i> as in a URL:
/// <c>Bär.cs</c> from a German Windows becomes <c>B%E4%72.cs</c>. Different names thus stay different on every disk.</remarks>
internal sealed class ZipNames
{
    // Bytes outside ASCII are parked in the private use area, where they can be told from the letters of marked names.
    private const char ParkedFirst = '\uF780';
    private const char ParkedLast = '\uF7FF';
    private const int Shift = ParkedFirst - 0x80;

    private readonly Encoding _encoding;
    private readonly HashSet<string> _escaped = [];

    /// <summary>Chooses one encoding for all names, because a short name in a code page may be valid UTF-8 by chance.</summary>
    /// <param name="names">The names, as they were read with <see cref="Undecided"/>.</param>
    /// <param name="named">The encoding that the user has named; null for none.</param>
    public ZipNames(IEnumerable<string> names, Encoding? named) =>
        _encoding = TextDecoder.Decode(Undecided.GetBytes(string.Join('\n', names.Where(IsUndecided))), named).Encoding;

    /// <summary>An encoding that keeps the bytes of a name until the real one is known.</summary>
    public static Encoding Undecided { get; } = new Parking();

    /// <summary>The name of the chosen encoding, for people.</summary>
    public string EncodingName => Encodings.NameOf(_encoding);

    /// <summary>Decodes a path. Each folder gets the same name in all paths.</summary>
    public string Decode(string path) => string.Join('/', path.Split('/').Select(DecodeName));

    /// <summary>Refuses the archive if one of some names that <see cref="Decode"/> has returned is escaped.</summary>
    /// <exception cref="InputException">A name is escaped.</exception>
    public void RequireDecoded(string archive, IEnumerable<string> names)
    {
        if (names.FirstOrDefault(_escaped.Contains) is { } name)
            throw new InputException($"{archive} has names that are not valid {EncodingName}, such as {name}; unpack it and name the folder, or pass --encoding with their encoding, such as cp850 or gbk");
    }

    private static bool IsUndecided(string name) => name.AsSpan().ContainsAnyInRange(ParkedFirst, ParkedLast);

    // In East Asian code pages, the second byte of a character may look like a letter or a backslash, so it is escaped, too.
    private static string Escape(byte[] name) => string.Concat(name.Select((one, at) =>
        one >= 0x80 || (one >= '@' && at > 0 && name[at - 1] >= 0x80) ? $"%{one:X2}" : $"{(char)one}"));

    private string DecodeName(string name)
    {
        if (!IsUndecided(name)) return name;
        byte[] bytes = Undecided.GetBytes(name);
        string text = _encoding.GetString(bytes);
        if (!text.Contains(Encodings.Invalid)) return text;
        if (TextDecoder.IsUtf8(bytes)) return Encoding.UTF8.GetString(bytes);
        string escaped = Escape(bytes);
        _escaped.UnionWith(escaped.Split('\\'));
        return escaped;
    }

    private sealed class Parking : Encoding
    {
        public override int GetByteCount(char[] chars, int index, int count) => count;

        public override int GetCharCount(byte[] bytes, int index, int count) => count;

        public override int GetMaxByteCount(int charCount) => charCount;

        public override int GetMaxCharCount(int byteCount) => byteCount;

        // The low byte of a parked character is the original.
        public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex)
        {
            for (int i = 0; i < charCount; i++) bytes[byteIndex + i] = (byte)chars[charIndex + i];
            return charCount;
        }

        public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
        {
            for (int i = 0; i < byteCount; i++)
                chars[charIndex + i] = (char)(bytes[byteIndex + i] < 0x80 ? bytes[byteIndex + i] : bytes[byteIndex + i] + Shift);
            return byteCount;
        }
    }
}
