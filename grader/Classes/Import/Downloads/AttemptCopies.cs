using System.Collections.Concurrent;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Keeps a copy of the sources of each attempt (what a student handed in at one time), so that it can still be graded
/// later.</summary>
/// <remarks>
/// <para>The instructor may download a class's submissions several times. The next download may have only a student's latest attempt, but
/// an earlier attempt may deserve to count, for example because it was on time.</para>
/// <para>The sources are kept twice: in a record (<see cref="StoredSources"/>), and in a folder named <c>NAME~HASH</c> for people and for
/// the commands that replay a failure. The folder is read only if an earlier release has left no record, and only if it has the
/// hash.</para>
/// </remarks>
/// <param name="inspector">Finds and hashes the <i>versions</i> in a copy: the sets of files that could be graded with the current options.
/// If it is null, no copy can be read.</param>
internal sealed class AttemptCopies(ResultsLayout layout, SourceInspector? inspector)
{
    private readonly StoredSources _records = new(layout);
    private readonly ConcurrentDictionary<(string Submission, string Hash), (string Name, InspectedSources? Sources)> _readAttempts = new();

    private UserPath Folder => layout.Copies.Folder;

    /// <summary>Returns the folder of an attempt's copy.</summary>
    public UserPath PathOf(string submission, string hash) => Folder.Combine(SubmittedVersion.NameWithHash(submission, hash));

    /// <summary>Returns the sources of an attempt; null if they are lost. The result is cached.</summary>
    /// <remarks>The returned sources have a different hash if the options now select other files of the copy. That happens if another lab
    /// is graded, or if a model (a fake in the suite) now replaces the student's code for a lab that this lab builds on.</remarks>
    /// <param name="name">What messages call the attempt.</param>
    public InspectedSources? Read(string submission, string hash, string name) =>
        _readAttempts.GetOrAdd((submission, hash), _ => (name, Find(submission, hash))).Sources;

    /// <summary>Writes the records and the copies of the current download's attempts.</summary>
    /// <remarks>It also writes each attempt that <see cref="Read"/> has found with the requested hash. That restores an edited copy, and
    /// adds what an earlier release didn't write.</remarks>
    /// <exception cref="GraderException">A file can't be written.</exception>
    public void Write(IEnumerable<(string Submission, SubmittedVersion Version)> current, CancellationToken cancel)
    {
        foreach (var (submission, version) in current)
        {
            _records.Save(submission, version);
            Restore(submission, version);
        }

        foreach (var ((submission, hash), (name, sources)) in _readAttempts)
        {
            if (sources?.Hash != hash) continue;
            _records.Save(submission, sources, name);
            Restore(submission, sources);
        }

        void Restore(string submission, InspectedSources sources)
        {
            cancel.ThrowIfCancellationRequested();
            layout.Copies.Restore(SubmittedVersion.NameWithHash(submission, sources.Hash), sources.Files);
        }
    }

    /// <summary>Reads all files of a copy. If nobody has edited them, their hash is that of the sources.</summary>
    public static SourceFile[] FilesIn(UserPath copy) => InputException.WrapFileErrors($"{copy} can't be read", () =>
    {
        using var files = HandedInFiles.Open(copy);
        return files.Sources.Select(file => new SourceFile(file.Path, file.Read(SubmissionSources.FileBytesMax) ?? [])).ToArray();
    });

    private SourceVersion? Find(string submission, string hash)
    {
        if (inspector is null) return null;
        var copy = PathOf(submission, hash);
        var files = _records.ReadRecord(submission, hash)
            ?? (Directory.Exists(copy) && FilesIn(copy) is var inFolder && SourceHash.Of(inFolder) == hash ? inFolder : null);
        if (files is not null)
        {
            var entries = Unpacker.FilesOf(files).Select(file => file.Entry).ToList();
            var versions = inspector.Inspect(submission, () => HandedInFiles.Of(submission, entries));
            // If no version has the hash, the instructor has changed the options after a dry run, so that the inspector picks other files.
            // A Refusal says why a version can't be read. An empty version has a Refusal too, but is a valid result.
            return versions.FirstOrDefault(version => version.Hash == hash)
                ?? versions.FirstOrDefault(version => version.Refusal is null || version.IsEmpty);
        }

        // The folder may still have the sources beside added files. And releases before 1.14.0 kept only the attempt of the last download,
        // under the submission's plain name.
        UserPath[] places = [copy, Folder.Combine(submission), Folder.Combine($"{submission}.zip")];
        return places.Where(place => Path.Exists(place)).SelectMany(place => inspector.Inspect(submission, () => HandedInFiles.Open(place)))
            .FirstOrDefault(version => version.Hash == hash);
    }
}
