using System.Text.Json;
using Labs.Grader.Files;

namespace Labs.Grader.Submissions;

/// <summary>Names the release of a course, for reports.</summary>
internal static class CourseRelease
{
    /// <summary>The name of a handout's manifest, in its root.</summary>
    public const string ManifestName = "handout.json";

    /// <summary>Returns a release's name, such as <c>3 (5f0c2a9e)</c>.</summary>
    /// <param name="number">The instructor's number.</param>
    /// <param name="id">The id of the handout's files, which differs if the instructor changed them without a new number.</param>
    public static string Name(int number, string id) => $"{number} ({id})";

    /// <summary>Finds the name of a repository's release: from the manifest of a handout, or else from the instructor's notes.</summary>
    /// <returns>Null if neither can be read. That must not prevent a grade; <c>handout</c> and <c>update</c> report the error.</returns>
    public static string? Of(string root)
    {
        var (manifest, notes) = (Path.Combine(root, ManifestName), Path.Combine(root, ReleaseNotes.FilePath));
        try
        {
            if (!File.Exists(manifest))
                return File.Exists(notes) ? $"{ReleaseNotes.Parse(TextDecoder.Decode(InputFile.Read(notes)).Text).Latest}" : null;
            using var document = JsonDocument.Parse(InputFile.ReadText(manifest));
            return document.RootElement.GetProperty("id").GetString() is { Length: <= 64 } id && id.All(char.IsAsciiHexDigit)
                ? Name(document.RootElement.GetProperty("release").GetInt32(), id)
                : null;
        }
        catch (Exception error)
            when (error is InputException or JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }
}
