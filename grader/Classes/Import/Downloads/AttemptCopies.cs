using System.Collections.Concurrent;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Keeps the sources of each attempt as <c>NAME~HASH</c>, because the next download may no longer have them.</summary>
/// <param name="folder">The folder for the copies.</param>
/// <param name="inspector">Opens the copies.</param>
internal sealed class AttemptCopies(UserPath folder, SourceInspector? inspector)
{
    private readonly ConcurrentDictionary<(string Submission, string Hash), Inspection?> _read = new();

    /// <summary>Returns the folder of an attempt's copy.</summary>
    public UserPath PathOf(string submission, string hash) => folder.Combine(SubmittedVersion.NameWithHash(submission, hash));

    /// <summary>Returns the sources of an attempt; null if its copy is missing, or was changed. They are read only once. Their hash may
    /// differ from the given one if the batch's lab or models have changed.</summary>
    public Inspection? Read(string submission, string hash) => _read.GetOrAdd((submission, hash), key => Find(key.Submission, key.Hash));

    /// <summary>Copies the current attempts, and those that earlier calls of <see cref="Read"/> have found with the right hash.</summary>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void Write(IEnumerable<(string Submission, Inspection Sources)> current, CancellationToken cancel)
    {
        foreach (var (submission, sources) in current) Write(submission, sources, cancel);
        foreach (var ((submission, hash), sources) in _read)
            if (sources?.Hash == hash) Write(submission, sources, cancel);
    }

    private static string HashOfAllFilesIn(UserPath copy) => InputException.OnFileError($"{copy} can't be read", () =>
    {
        using var files = HandedInFiles.Open(copy);
        return SourceHash.Of(files.Sources.Select(file => new SourceFile(file.Path, file.Read(SubmissionSources.FileBytesMax) ?? [])));
    });

    private void Write(string submission, Inspection sources, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        string name = SubmittedVersion.NameWithHash(submission, sources.Hash);
        // An archive may have names that no disk accepts, and one student must not stop the class.
        if (Unpacker.RefusalOf(name, sources.Files) is not null) return;

        var unpacker = new Unpacker(archive: null, names: null, folder);
        unpacker.Plan(name, sources.Files);
        unpacker.Write();
    }

    private SourceVersion? Find(string submission, string hash)
    {
        // Before release 1.14.0, a folder had only the unpacked attempt of its last download.
        var copy = PathOf(submission, hash);
        UserPath[] places = [copy, folder.Combine(submission), folder.Combine($"{submission}.zip")];
        if (places.SelectMany(Inspect).FirstOrDefault(version => version.Hash == hash) is { } same) return same;

        // After a dry run, the batch may get another lab or other models. The same files then have another hash.
        bool isIntact = Directory.Exists(copy) && HashOfAllFilesIn(copy) == hash;
        return isIntact ? Inspect(copy).FirstOrDefault(version => version.Refusal is null || version.IsEmpty) : null;

        IEnumerable<SourceVersion> Inspect(UserPath place) =>
            inspector is not null && Path.Exists(place) ? inspector.Inspect(submission, () => HandedInFiles.Open(place)) : [];
    }
}
