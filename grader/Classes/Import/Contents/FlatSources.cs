using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Lists all C# files of a submission, including those in nested archives, so that a search for the student's work needn't deal
/// with archives.</summary>
/// <remarks>Each archive is treated as a folder, which gives paths such as <c>old.zip/src/Raft.cs</c>. Archives beyond the nesting limit
/// are skipped. A damaged inner archive is recorded, and doesn't stop the listing.</remarks>
internal sealed class FlatSources
{
    private readonly List<SourceEntry> _files = [];
    private readonly List<SourceVersion> _unreadableArchives = [];

    /// <summary>Lists the files, and opens the archives among them.</summary>
    public FlatSources(HandedInFiles files) => Add(files, prefix: "", ArchiveLimits.NestingMax);

    /// <summary>The C# files.</summary>
    public IReadOnlyList<SourceEntry> Files => _files;

    /// <summary>
    /// One placeholder for each archive that can't be opened, with the reason in its <see cref="InspectedSources.Refusal"/>.
    /// </summary>
    public IReadOnlyList<SourceVersion> UnreadableArchives => _unreadableArchives;

    /// <summary>Whether all files are directly in one folder.</summary>
    public bool AreInOneFolder => _files.DistinctBy(file => Path.GetDirectoryName(file.Path)).Count() == 1;

    private void Add(HandedInFiles files, string prefix, int nestingLeft)
    {
        _files.AddRange(files.Sources.Select(file => file with { Path = prefix + file.Path }));
        if (nestingLeft <= 0) return;

        foreach (var archive in files.Archives)
        {
            try
            {
                Add(files.OpenNested(archive), $"{prefix}{archive.Path}/", nestingLeft - 1);
            }
            catch (Exception error) when (SourceVersion.IsErrorOfSubmission(error))
            {
                _unreadableArchives.Add(SourceVersion.Unreadable(prefix + archive.Path, archive.Path, error));
            }
        }
    }
}
