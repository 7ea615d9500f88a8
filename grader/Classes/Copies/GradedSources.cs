using System.Text.Json;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Keeps the sources of every version that a batch grades, so that the check for plagiarism can compare them.</summary>
/// <remarks>
/// <para>Any graded version can earn points, for example through late days. By the time of the check, a new upload or a rewritten Git
/// history may have removed that version from the download.</para>
/// <para>A version is identified by the hash of its files, which covers their names. A student may use names that a file system refuses,
/// such as <c>Why?.cs</c>. So each version is stored as one JSON file, <c>SUBMISSION~HASH.json</c>, and not as a folder.</para>
/// </remarks>
internal sealed class GradedSources(ResultsLayout layout)
{
    private const string Schema = "labs-version/1";
    private const int HashDigits = 16;

    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    // Releases before 1.21.0 kept only the folders of AttemptCopies. A copy of one version has a '~' in its name. The rest of the name
    // proves nothing: it may be a commit, or a teammate's submission.
    private ILookup<string, string> FoldersByHash => field ??=
        (Directory.Exists(layout.CopiesFolder) ? Directory.GetDirectories(layout.CopiesFolder, "*~*") : [])
        .ToLookup(copy => SourceHash.Of(AttemptCopies.FilesIn(copy)));

    /// <summary>Returns the name for a commit.</summary>
    public static string NameOfCommit(string id) => $"commit {id[..Math.Min(id.Length, SubmittedVersion.IdLength)]}";

    /// <summary>Stores a version's sources, unless they are already stored, or could not be read.</summary>
    /// <exception cref="GraderException">The file can't be written.</exception>
    public void Save(string submission, SubmittedVersion version)
    {
        if (version.Sources.Count == 0 || ReadFile(submission, version.Hash) is not null) return;
        string name = version.Git?.Value is { Snapshot: not null, Commit: { } id } ? NameOfCommit(id) : version.LabelWithHash;
        var file = PathOf(submission, version.Hash);
        ResultsLayout.RunFileChange($"{file} can't be written", () =>
        {
            Directory.CreateDirectory(layout.CopiesFolder);
            var stored = new StoredVersion(Schema, name, version.Files);
            OutputFile.Replace(file, stream => JsonSerializer.Serialize(stream, stored, Format), AtomicFile.TempExtension);
        });
    }

    /// <summary>Returns the files with this hash; null if the results folder has no intact copy of them.</summary>
    /// <returns>Also the name of the upload or commit, or null if it was not recorded.</returns>
    public (string? Name, IReadOnlyList<SourceFile> Files)? Read(string submission, string hash) =>
        ReadFile(submission, hash) is { } stored ? (stored.Version, stored.Files)
        : FoldersByHash[hash].FirstOrDefault() is { } copy ? (null, AttemptCopies.FilesIn(copy))
        : null;

    private UserPath PathOf(string submission, string hash) =>
        layout.CopiesFolder.Combine($"{submission}~{hash[..Math.Min(hash.Length, HashDigits)]}.json");

    // A damaged file counts as missing, so that the next run of the batch writes it again.
    private StoredVersion? ReadFile(string submission, string hash)
    {
        var file = PathOf(submission, hash);
        try
        {
            var stored = File.Exists(file) ? JsonSerializer.Deserialize<StoredVersion>(File.ReadAllBytes(file), Format) : null;
            return stored is { Schema: Schema } && !stored.Files.Contains(null) && SourceHash.Of(stored.Files) == hash ? stored : null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // The content of a file is in Base64, because a source file needn't be valid UTF-8.
    private sealed record StoredVersion(string Schema, string Version, IReadOnlyList<SourceFile> Files);
}
