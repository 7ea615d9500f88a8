using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Converts a <see cref="Manifest"/>, the list of the files that students were given, to and from <c>handout.json</c>.</summary>
/// <remarks>
/// <para>The file stays in students' repositories and is read by other versions of Labs, so the format must remain compatible. Unknown
/// members are ignored. A different number in <see cref="Format"/> makes older versions refuse the file.</para>
/// <para>The layout is part of the format. Shell scripts in the handout (<c>.github/begun</c> and <c>.github/behind</c>) search the file
/// with grep and sed, so they depend on the spacing, the line breaks and the order of a file's members.</para>
/// <para>A manifest may come from a download, and <c>labs update</c> writes to the paths in it, so reading validates them.</para>
/// </remarks>
internal static class ManifestFile
{
    public const string Format = FormatPrefix + "1";

    /// <summary>The size limit for a manifest. It must leave room for the text of all starter code, stored under "skeleton".</summary>
    public const int BytesMax = 16 * ArchiveLimits.Megabyte;

    private const string FormatPrefix = "labs-handout/";
    private const int HashLength = 64; // SHA-256 in hexadecimal

    /// <summary>Serializes a manifest. The JSON is laid out by hand with one line per file, to keep the Git diff of an update
    /// small.</summary>
    public static byte[] Write(Manifest manifest)
    {
        // manifest.Notes holds the course's name, its Git URL (Source), and the instructor's notes by release number (Notes).
        var notes = manifest.Notes.Notes.OrderBy(note => note.Key)
            .Select(note => $"{{ \"release\": {note.Key}, \"text\": {Quote(note.Value)} }}");
        return Encoding.UTF8.GetBytes($$"""
            {
              "format": {{Quote(Format)}},
              "course": {{Quote(manifest.Notes.Course)}},
              "release": {{manifest.Number}},
              "id": {{Quote(manifest.Id)}},
              "framework": {{Quote(manifest.Framework)}},
              "source": {{Quote(manifest.Notes.Source)}},
              "notes": {{List(notes)}},
              "files": {{List(manifest.Files.Select(FormatEntry))}}
            }

            """.ReplaceLineEndings("\n"));
    }

    /// <summary>Parses and validates a manifest.</summary>
    /// <exception cref="FormatException">The manifest is damaged, or names a path outside the repository.</exception>
    /// <exception cref="NotSupportedException">The manifest has a later format.</exception>
    public static Manifest Read(byte[] content)
    {
        try
        {
            var decoded = TextDecoder.Decode(content);
            if (decoded.InvalidLine is { } line) throw new FormatException($"line {line} is not valid UTF-8");
            using var document = JsonDocument.Parse(decoded.Text);
            return Read(document.RootElement);
        }
        catch (JsonException error)
        {
            throw new FormatException($"line {error.LineNumber + 1} is not valid JSON", error);
        }
        catch (InvalidOperationException error)
        {
            // JsonElement throws this when a string has an unpaired surrogate, such as "\ud800".
            throw new FormatException("it contains half of a character", error);
        }
    }

    private static Manifest Read(JsonElement root)
    {
        string format = Text(root, "format");
        if (format != Format)
        {
            string cause = $"its format is {PlainText.Line(format, most: 100)}, not {Format}";
            throw format.StartsWith(FormatPrefix, StringComparison.Ordinal) ? new NotSupportedException(cause) : new FormatException(cause);
        }

        var notes = new Dictionary<int, string>();
        foreach (var note in Member(root, "notes", JsonValueKind.Array).EnumerateArray())
            notes[Number(note, "release")] = Text(note, "text");
        ManifestEntry[] files = [.. Member(root, "files", JsonValueKind.Array).EnumerateArray().Select(ReadEntry)];
        if (files.Length == 0) throw new FormatException("it lists no files");
        // This rejects paths that lead outside the repository, that don't work on all systems, or that collide with each other.
        if (HandoutPath.FindError(files.Select(file => file.Path)) is { } fault) throw new FormatException(fault);
        string id = Text(root, "id");
        // The id becomes part of file names, so it must not contain anything but hex digits.
        if (!IsHex(id)) throw new FormatException("its id is not a hash");
        var releaseNotes = new ReleaseNotes(OptionalText(root, "course"), OptionalText(root, "source"), notes);
        return new Manifest(Number(root, "release"), id, Text(root, "framework"), releaseNotes, files);
    }

    private static ManifestEntry ReadEntry(JsonElement file)
    {
        var (path, hash) = (Text(file, "path"), Text(file, "hash"));
        var owner = Text(file, "owner") switch
        {
            "course" => Owner.Course,
            "student" => Owner.Student,
            _ => throw new FormatException($"the owner of {PlainText.Line(path)} is neither course nor student"),
        };
        return hash.Length == HashLength && IsHex(hash)
            ? new ManifestEntry(path, owner, hash, OptionalText(file, "skeleton")) { Text = OptionalText(file, "text") }
            : throw new FormatException($"the hash of {PlainText.Line(path)} is not {HashLength} hexadecimal digits");
    }

    private static bool IsHex(string text) => text.Length is > 0 and <= HashLength && text.All(char.IsAsciiHexDigitLower);

    private static JsonElement Member(JsonElement parent, string name, JsonValueKind kind) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var member) && member.ValueKind == kind
            ? member
            : throw new FormatException($"a member '{name}' is missing or wrong");

    private static string Text(JsonElement parent, string name) => Member(parent, name, JsonValueKind.String).ToString();

    private static string? OptionalText(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null ? Text(parent, name) : null;

    private static int Number(JsonElement parent, string name) =>
        Member(parent, name, JsonValueKind.Number).TryGetInt32(out int number) && number >= 0
            ? number
            : throw new FormatException($"a member '{name}' is not a whole number");

    // Formats one element of the "files" array. Only the student's files have a "skeleton", their starter code. Only the files that say
    // which parts of the labs are due have a "text", their content.
    private static string FormatEntry(ManifestEntry file) =>
        $"{{ \"path\": {Quote(file.Path)}, \"owner\": \"{(file.Owner == Owner.Course ? "course" : "student")}\", \"hash\": \"{file.Hash}\""
        + (file.Text is null ? "" : $", \"text\": {Quote(file.Text)}")
        + (file.Skeleton is null ? " }" : $", \"skeleton\": {Quote(file.Skeleton)} }}");

    private static string List(IEnumerable<string> lines) => $"[{string.Join(',', lines.Select(line => "\n    " + line))}\n  ]";

    // Formats a JSON string or null. The "unsafe" encoder leaves characters such as '<' unescaped, which matters only inside HTML.
    private static string Quote(string? text) =>
        text is null ? "null" : $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
