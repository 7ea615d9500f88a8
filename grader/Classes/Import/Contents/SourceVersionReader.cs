using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Makes a version of one set of a lab's files: it adds the submission's lower labs, and hashes them all.</summary>
/// <param name="withReference">The lower labs for which the reference solution or a model replaces the submission.</param>
internal sealed class SourceVersionReader(LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference)
{
    /// <summary>The hashes of the attempts that the results folder has recorded.</summary>
    public IReadOnlyCollection<string> RecordedHashes { get; init; } = [];

    /// <summary>The names of all labs of the course.</summary>
    public IReadOnlyList<string> LabNames { get; } = catalog.Labs();

    private Lab[] LowerLabs { get; } = [.. catalog.LabsBelow(lab, except: withReference)];

    /// <summary>The files of the lab's skeleton.</summary>
    public IReadOnlyList<SourceFile> Skeleton { get; } = SubmissionLocator.ReadSkeleton(catalog, lab);

    /// <summary>The keys of the files of this skeleton and of former ones. A file with such a key has no work of a student.</summary>
    public IReadOnlySet<string> SkeletonKeys =>
        field ??= Skeleton.Select(FormerSkeletons.KeyOf).Concat(FormerSkeletons.KeysOf(catalog, lab.Name)).ToHashSet();

    /// <summary>Makes the version of some files of the lab. The version is refused if a lower lab is missing, or has several different
    /// versions.</summary>
    /// <param name="name">The submission's name, for messages.</param>
    /// <param name="searched">The files among which the lower labs are looked for.</param>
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
            var located = new SubmissionLocator(catalog, lower, LabNames) { NeedsLabFolder = true }.Find(searched);
            var found = located.Distinct();
            if (found.Count != 1)
            {
                string problem = found.Count == 0 ? located.ExplainNotFound(name) : DescribeSeveral(name, found);
                return version with { Refusal = $"{lab.Name} builds on {lower.Name}: {problem}" };
            }

            byLab[lower.Name] = found[0];
        }

        byLab = WithRecordedNames(byLab);
        return version with
        {
            Sources = byLab,
            Hash = HashOf(byLab),
            Origins = [.. byLab.Values.SelectMany(ofLab => ofLab.Origins)],
        };
    }

    /// <summary>Makes the version of any folder, as if that were the lab's folder of sources, such as <c>raft/src</c>.</summary>
    /// <remarks>A copy of the whole repository has its own lower labs, so these are first looked for beside the folder: in
    /// <c>backup/labs/</c> for <c>backup/labs/raft/src/</c>. If that fails, the whole submission is searched.</remarks>
    public SourceVersion ReadFolder(SourceFolder folder, string name, HandedInFiles submission, FlatSources flat)
    {
        try
        {
            string properPath = $"{lab.Name}/{lab.Owns[0].Split('/')[0]}/";
            var sources = new SubmissionSources(
                folder.Path, folder.Files.Select(file => file with { Path = properPath + file.Path[folder.Path.Length..] }));
            string labsFolder = TwoFoldersAbove(folder.Path);
            using var beside =
                HandedInFiles.Of(name, [.. flat.Files.Where(file => file.Path.StartsWith(labsFolder, StringComparison.Ordinal))]);
            var version = Read(sources, name, beside);
            return version.Refusal is null ? version : Read(sources, name, submission);
        }
        catch (Exception error) when (SourceVersion.IsErrorOfSubmission(error))
        {
            return SourceVersion.Unreadable(folder.Path.TrimEnd('/'), folder.Path, error);
        }
    }

    private static string HashOf(Dictionary<string, SubmissionSources> byLab) =>
        SourceHash.Of(byLab.Values.SelectMany(ofLab => ofLab.Files));

    // If an earlier release has recorded these sources under other names, they keep those names, and thus their hash.
    private Dictionary<string, SubmissionSources> WithRecordedNames(Dictionary<string, SubmissionSources> byLab) =>
        FormerNames.For(byLab.Values.SelectMany(ofLab => ofLab.Files))
            .Select(rename => byLab.ToDictionary(ofLab => ofLab.Key, ofLab => ofLab.Value.Renamed(rename)))
            .FirstOrDefault(renamed => RecordedHashes.Contains(HashOf(renamed)), byLab);

    // The path ends in a slash, so the last of the three parts is empty.
    private static string TwoFoldersAbove(string folder) =>
        string.Concat(folder.Split('/').SkipLast(3).Select(part => $"{part}/"));

    private static string DescribeSeveral(string name, IReadOnlyList<SubmissionSources> found) =>
        $"{name} has different versions of the lab in {NameList.Of(found.Select(sources => sources.Place), ", ")}; keep only the one that counts";
}
