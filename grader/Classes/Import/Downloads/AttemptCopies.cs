using System.Collections.Concurrent;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Keeps a copy of the sources of each attempt (what a student handed in at one time), so that it can still be graded
/// later.</summary>
/// <remarks>
/// <para>The instructor may download a class's submissions several times. The next download may have only a student's latest attempt, but
/// an earlier attempt may deserve to count, for example because it was on time.</para>
/// <para>Each copy is a folder named <c>NAME~HASH</c>, after the submission and the hash of its sources. Anyone can edit such a folder, so
/// a copy is checked against the hash when it is read.</para>
/// </remarks>
/// <param name="folder">The folder for the copies.</param>
/// <param name="inspector">Finds and hashes the <i>versions</i> in a copy: the sets of files that could be graded with the current options.
/// If it is null, no copy can be read.</param>
internal sealed class AttemptCopies(UserPath folder, SourceInspector? inspector)
{
    private readonly ConcurrentDictionary<(string Submission, string Hash), InspectedSources?> _readAttempts = new();

    /// <summary>Returns the folder of an attempt's copy.</summary>
    public UserPath PathOf(string submission, string hash) => folder.Combine(SubmittedVersion.NameWithHash(submission, hash));

    /// <summary>Returns the sources of an attempt; null if its copy is missing or was modified. The result is cached.</summary>
    /// <remarks>The returned sources have a different hash if the options now select other files of the copy. That happens if another lab
    /// is graded, or if a model (a fake in the suite) now replaces the student's code for a lab that this lab builds on.</remarks>
    public InspectedSources? Read(string submission, string hash) =>
        _readAttempts.GetOrAdd((submission, hash), key => Find(key.Submission, key.Hash));

    /// <summary>Writes the copies of the current download's attempts.</summary>
    /// <remarks>It also writes each attempt that <see cref="Read"/> has found with the requested hash. That gives a copy from an old
    /// release, whose name lacks the hash, its proper name.</remarks>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void Write(IEnumerable<(string Submission, InspectedSources Sources)> current, CancellationToken cancel)
    {
        var found = _readAttempts.Where(read => read.Value?.Hash == read.Key.Hash).Select(read => (read.Key.Submission, read.Value!));
        foreach (var (submission, sources) in current.Concat(found))
        {
            cancel.ThrowIfCancellationRequested();
            Write(folder, SubmittedVersion.NameWithHash(submission, sources.Hash), sources);
        }
    }

    /// <summary>Writes sources into the subfolder with this name.</summary>
    public static void Write(UserPath folder, string name, InspectedSources sources)
    {
        // Files from an archive may have names that no file system accepts. Skip the copy, so that one student doesn't stop the whole run.
        if (Unpacker.RefusalOf(name, sources.Files) is not null) return;

        // The files are already in memory, so the unpacker needs no archive. It also deletes any other code in the copy's folder.
        var unpacker = new Unpacker(archive: null, names: null, folder);
        unpacker.PlanCopy(name, sources.Files);
        unpacker.WriteCopies();
    }

    /// <summary>Reads all files of a copy. If nobody has edited them, their hash is that of the sources.</summary>
    public static SourceFile[] FilesIn(UserPath copy) => InputException.WrapFileErrors($"{copy} can't be read", () =>
    {
        using var files = HandedInFiles.Open(copy);
        return files.Sources.Select(file => new SourceFile(file.Path, file.Read(SubmissionSources.FileBytesMax) ?? [])).ToArray();
    });

    private SourceVersion? Find(string submission, string hash)
    {
        // Releases before 1.14.0 kept only the attempt of the last download, under the submission's plain name, so look there, too.
        var copy = PathOf(submission, hash);
        UserPath[] places = [copy, folder.Combine(submission), folder.Combine($"{submission}.zip")];
        if (places.SelectMany(Inspect).FirstOrDefault(version => version.Hash == hash) is { } match) return match;

        // No version has the hash. Either the copy was edited, or the instructor has changed the options after a dry run, so that the
        // inspector picks other files from it. The copy is unedited if all its files together still have the requested hash.
        bool isIntact = Directory.Exists(copy) && SourceHash.Of(FilesIn(copy)) == hash;
        // A Refusal says why a version can't be read. An empty version has a Refusal too, but is a valid result.
        return isIntact ? Inspect(copy).FirstOrDefault(version => version.Refusal is null || version.IsEmpty) : null;

        IEnumerable<SourceVersion> Inspect(UserPath place) =>
            inspector is not null && Path.Exists(place) ? inspector.Inspect(submission, () => HandedInFiles.Open(place)) : [];
    }
}
