using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Completes one candidate set of a lab's files into a <see cref="SourceVersion"/>, which has everything needed for
/// grading.</summary>
/// <remarks>
/// <para>A lab may build on <i>lower labs</i>, as a key-value store builds on Raft. The student's code for those labs is graded along with
/// it, so this class finds that code in the submission and hashes all the files together.</para>
/// <para>Later runs recognize the same work by that hash, so it must not change while the files stay the same. It covers paths as well as
/// contents. So each file is hashed under its <i>standard path</i>, such as <c>raft/src/Raft.cs</c>, even if it was handed in as
/// <c>hw/Raft.cs</c>.</para>
/// </remarks>
/// <param name="withReference">The lower labs for which the reference solution or a model (a fake in the suite) replaces the student's
/// code.</param>
internal sealed class SourceVersionReader(LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference)
{
    /// <summary>The source hashes that earlier runs recorded in the results folder.</summary>
    public IReadOnlyCollection<string> RecordedHashes { get; init; } = [];

    /// <summary>The names of all labs of the course.</summary>
    public IReadOnlyList<string> LabNames { get; } = catalog.Labs();

    private Lab[] LowerLabs { get; } = [.. catalog.LabsBelow(lab, except: withReference)];

    /// <summary>The files of the lab's skeleton, the starter code that students are given.</summary>
    public IReadOnlyList<SourceFile> Skeleton { get; } = SubmissionLocator.ReadSkeleton(catalog, lab);

    /// <summary>The keys (name and content hash) of the files of the current skeleton and of its earlier releases. A file with such a key
    /// contains no work of the student.</summary>
    public IReadOnlySet<string> SkeletonKeys =>
        field ??= Skeleton.Select(FormerSkeletons.KeyOf).Concat(FormerSkeletons.KeysOf(catalog, lab.Name)).ToHashSet();

    /// <summary>Adds the lower labs to the given files of the graded lab. If a lower lab is missing or ambiguous, the result has a
    /// <see cref="InspectedSources.Refusal"/> and no hash.</summary>
    /// <param name="sources">The graded lab's files, under their standard paths.</param>
    /// <param name="name">The submission's name, for messages.</param>
    /// <param name="searched">The files in which to look for the lower labs.</param>
    public SourceVersion Read(SubmissionSources sources, string name, HandedInFiles searched)
    {
        var version = new SourceVersion(sources.Place)
        {
            LabFiles = sources.Files,
            Origins = sources.Origins,
            FileNames = sources.Files.Select(file => Path.GetFileName(file.Path)).ToHashSet(),
            IsUnchanged = sources.Files.All(file => SkeletonKeys.Contains(FormerSkeletons.KeyOf(file))),
        };
        var byLab = new Dictionary<string, SubmissionSources> { [lab.Name] = sources };
        foreach (var lower in LowerLabs)
        {
            // NeedsLabFolder accepts only sources in a folder with the lower lab's name, because a bare 'src' belongs to the graded lab.
            // Distinct counts identical copies once.
            var located = new SubmissionLocator(catalog, lower, LabNames) { NeedsLabFolder = true }.Find(searched);
            var found = located.Distinct();
            if (found.Count != 1)
            {
                string problem = found.Count == 0 ? located.ExplainNotFound(name) : DescribeSeveral(name, found);
                return version with { Refusal = $"{lab.Name} builds on {lower.Name}: {problem}" };
            }

            byLab[lower.Name] = found[0];
        }

        byLab = WithLegacyNamesIfRecorded(byLab);
        return version with
        {
            Sources = byLab,
            Hash = HashOf(byLab),
            Origins = [.. byLab.Values.SelectMany(ofLab => ofLab.Origins)],
        };
    }

    /// <summary>Reads an arbitrary folder as if it were the lab's standard source folder, such as <c>raft/src</c>.</summary>
    /// <remarks>The folder may be part of a copy of the whole repository, which has its own lower labs. So the lower labs are first looked
    /// for nearby: in <c>backup/labs/</c> for <c>backup/labs/raft/src/</c>. If that fails, the whole submission is searched.</remarks>
    /// <param name="flat">All C# files of the submission, with nested archives treated as folders.</param>
    public SourceVersion ReadFolder(SourceFolder folder, string name, HandedInFiles submission, FlatSources flat)
    {
        try
        {
            // Owns has the patterns of the student's files, such as 'src/**/*.cs', so this gives a path such as 'raft/src/'.
            string standardFolder = $"{lab.Name}/{lab.Owns[0].Split('/')[0]}/";
            var sources = new SubmissionSources(
                folder.Path, folder.Files.Select(file => file with { Path = standardFolder + file.Path[folder.Path.Length..] }));
            string labsFolder = TwoFoldersAbove(folder.Path);
            using var siblingFiles =
                HandedInFiles.Of(name, [.. flat.Files.Where(file => file.Path.StartsWith(labsFolder, StringComparison.Ordinal))]);
            var version = Read(sources, name, siblingFiles);
            return version.Refusal is null ? version : Read(sources, name, submission);
        }
        catch (Exception error) when (SourceVersion.IsErrorOfSubmission(error))
        {
            return SourceVersion.Unreadable(folder.Path.TrimEnd('/'), folder.Path, error);
        }
    }

    private static string HashOf(Dictionary<string, SubmissionSources> byLab) =>
        SourceHash.Of(byLab.Values.SelectMany(ofLab => ofLab.Files));

    // Older releases of the grader decoded some file names in zip archives differently, and so got another hash. If one of the old
    // decodings reproduces a recorded hash, use its names, so that old work doesn't look like a new upload. Otherwise, change nothing.
    private Dictionary<string, SubmissionSources> WithLegacyNamesIfRecorded(Dictionary<string, SubmissionSources> byLab) =>
        LegacyZipNames.RenamingsFor(byLab.Values.SelectMany(ofLab => ofLab.Files))
            .Select(rename => byLab.ToDictionary(ofLab => ofLab.Key, ofLab => ofLab.Value.Renamed(rename)))
            .FirstOrDefault(renamed => RecordedHashes.Contains(HashOf(renamed)), byLab);

    // Turns 'a/raft/src/' into 'a/'. Three parts are dropped, because the trailing slash adds an empty part.
    private static string TwoFoldersAbove(string folder) =>
        string.Concat(folder.Split('/').SkipLast(3).Select(part => $"{part}/"));

    private static string DescribeSeveral(string name, IReadOnlyList<SubmissionSources> found) =>
        $"{name} has different versions of the lab in {NameList.JoinShortened(found.Select(sources => sources.Place), ", ")}; keep only the one that counts";
}
