using System.Text.Json;
using Labs.Grader.Files;

namespace Labs.Grader.Submissions;

/// <summary>Determines which release of a course's materials a repository holds, so that a grade can record what it was made
/// with.</summary>
/// <remarks>The repository that students get (the <i>handout</i>) names its release in a manifest. Without a manifest, as is usual in the
/// instructor's repository, the release is the latest one in <see cref="ReleaseNotes"/>. These releases are unrelated to those of Labs
/// itself.</remarks>
internal static class CourseRelease
{
    /// <summary>The name of a handout's manifest, in its root.</summary>
    public const string ManifestName = "handout.json";

    /// <summary>Formats a release's name, such as <c>3 (5f0c2a9e)</c>.</summary>
    /// <param name="number">The number that the instructor gave the release.</param>
    /// <param name="id">Identifies the handout's files, and so reveals changes that the instructor made without a new number.</param>
    public static string Name(int number, string id) => $"{number} ({id})";

    /// <summary>Returns the name of a repository's release. Without a manifest, that is just the number.</summary>
    /// <returns>Null if the repository has neither a manifest nor release notes, or if the file that is read is invalid. That must not
    /// prevent grading; the <c>handout</c> and <c>update</c> commands report such errors.</returns>
    public static string? Of(string root)
    {
        var (manifest, notes) = (Path.Combine(root, ManifestName), Path.Combine(root, ReleaseNotes.FilePath));
        try
        {
            if (!File.Exists(manifest))
                return File.Exists(notes) ? $"{ReleaseNotes.Parse(TextDecoder.Decode(InputFile.Read(notes)).Text).Latest}" : null;
            // Only two of the manifest's properties matter here: { "release": 3, "id": "5f0c2a9e", ... }.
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
