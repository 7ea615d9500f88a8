using System.Text.Json;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Keeps the record of the sources of each attempt that a batch sees, and of each commit that it grades.</summary>
/// <remarks>
/// <para>A new upload or a rewritten Git history may remove such a version from the download. But it can still earn points, so a later run
/// may have to grade it, and the check for plagiarism must compare it.</para>
/// <para>A version is identified by the hash of its files, which covers their names. A student may use names that a file system refuses,
/// such as <c>Why?.cs</c>. So each version is stored as one JSON file, <c>SUBMISSION~HASH.json</c>, and not as a folder.</para>
/// </remarks>
internal sealed class StoredSources(ResultsLayout layout)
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
        (Directory.Exists(layout.Copies.Folder) ? Directory.GetDirectories(layout.Copies.Folder, "*~*") : [])
        .ToLookup(copy => SourceHash.Of(AttemptCopies.FilesIn(copy)));

    /// <summary>Returns the name for a commit.</summary>
    public static string NameOfCommit(string id) => $"commit {id[..Math.Min(id.Length, SubmittedVersion.IdLength)]}";

    /// <summary>Stores a version's sources, unless they are already stored, or could not be read.</summary>
    /// <exception cref="GraderException">The file can't be written.</exception>
    public void Save(string submission, SubmittedVersion version) => Save(
        submission, version, name: version.Git?.Value is { Snapshot: not null, Commit: { } id } ? NameOfCommit(id) : version.LabelWithHash);

    /// <inheritdoc cref="Save(string, SubmittedVersion)"/>
    /// <param name="name">What messages call the upload or commit.</param>
    public void Save(string submission, InspectedSources sources, string name)
    {
        if (sources.Sources.Count == 0 || ReadFile(submission, sources.Hash) is not null) return;
        var file = PathOf(submission, sources.Hash);
        ResultsLayout.RunFileChange($"{file} can't be written", () =>
        {
            Directory.CreateDirectory(layout.Copies.Folder);
            var stored = new StoredVersion(Schema, name, sources.Files);
            OutputFile.Replace(file, stream => JsonSerializer.Serialize(stream, stored, Format), AtomicFile.TempExtension);
        });
    }

    /// <summary>Returns the files with this hash; null if their record is missing or damaged.</summary>
    public IReadOnlyList<SourceFile>? ReadRecord(string submission, string hash) => ReadFile(submission, hash)?.Files;

    /// <summary>Returns the files with this hash; null if the results folder has no intact copy of them.</summary>
    /// <returns>Also the name of the upload or commit, or null if it was not recorded.</returns>
    public (string? Name, IReadOnlyList<SourceFile> Files)? Read(string submission, string hash) =>
        ReadFile(submission, hash) is { } stored ? (stored.Version, stored.Files)
        : FoldersByHash[hash].FirstOrDefault() is { } copy ? (null, AttemptCopies.FilesIn(copy))
        : null;

    private UserPath PathOf(string submission, string hash) =>
        layout.Copies.Folder.Combine($"{submission}~{hash[..Math.Min(hash.Length, HashDigits)]}.json");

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
