using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Writes and reads a manifest in the format <c>labs-handout/1</c>.</summary>
internal static class ManifestFile
{
    public const string Format = Family + "1";

    public const int BytesMax = 16 * ArchiveLimits.Megabyte;

    private const string Family = "labs-handout/";
    private const int HashLength = 64;

    /// <summary>Writes a manifest. Each file has one line, so an update adds little to a repository's history.</summary>
    public static byte[] Write(Manifest manifest)
    {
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
              "files": {{List(manifest.Files.Select(Line))}}
            }

            """.ReplaceLineEndings("\n"));
    }

    /// <summary>Reads a manifest.</summary>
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
            throw new FormatException("it contains half of a character", error);
        }
    }

    private static Manifest Read(JsonElement root)
    {
        string format = Text(root, "format");
        if (format != Format)
        {
            string cause = $"its format is {PlainText.Line(format, most: 100)}, not {Format}";
            throw format.StartsWith(Family, StringComparison.Ordinal) ? new NotSupportedException(cause) : new FormatException(cause);
        }

        var notes = new Dictionary<int, string>();
        foreach (var note in Member(root, "notes", JsonValueKind.Array).EnumerateArray())
            notes[Number(note, "release")] = Text(note, "text");
        ManifestEntry[] files = [.. Member(root, "files", JsonValueKind.Array).EnumerateArray().Select(Entry)];
        if (files.Length == 0) throw new FormatException("it lists no files");
        if (HandoutPath.Fault(files.Select(file => file.Path)) is { } fault) throw new FormatException(fault);
        string id = Text(root, "id");
        if (!IsHex(id)) throw new FormatException("its id is not a hash");
        var course = new ReleaseNotes(OptionalText(root, "course"), OptionalText(root, "source"), notes);
        return new Manifest(Number(root, "release"), id, Text(root, "framework"), course, files);
    }

    private static ManifestEntry Entry(JsonElement file)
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

    private static JsonElement Member(JsonElement owner, string name, JsonValueKind kind) =>
        owner.ValueKind == JsonValueKind.Object && owner.TryGetProperty(name, out var member) && member.ValueKind == kind
            ? member
            : throw new FormatException($"a member '{name}' is missing or wrong");

    private static string Text(JsonElement owner, string name) => Member(owner, name, JsonValueKind.String).ToString();

    private static string? OptionalText(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null ? Text(owner, name) : null;

    private static int Number(JsonElement owner, string name) =>
        Member(owner, name, JsonValueKind.Number).TryGetInt32(out int number) && number >= 0
            ? number
            : throw new FormatException($"a member '{name}' is not a whole number");

    private static string Line(ManifestEntry file) =>
        $"{{ \"path\": {Quote(file.Path)}, \"owner\": \"{(file.Owner == Owner.Course ? "course" : "student")}\", \"hash\": \"{file.Hash}\""
        + (file.Text is null ? "" : $", \"text\": {Quote(file.Text)}")
        + (file.Skeleton is null ? " }" : $", \"skeleton\": {Quote(file.Skeleton)} }}");

    private static string List(IEnumerable<string> lines) => $"[{string.Join(',', lines.Select(line => "\n    " + line))}\n  ]";

    private static string Quote(string? text) =>
        text is null ? "null" : $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
