using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Opens what a student has handed in, and finds all sets of sources that may be the work. It compiles nothing.</summary>
/// <param name="catalog">The course.</param>
/// <param name="lab">The lab.</param>
/// <param name="withReference">The lower labs for which the reference solution or a model replaces the submission.</param>
internal sealed class SourceInspector(LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference)
{
    private const int VersionsMax = 10;

    private readonly IReadOnlyList<string> _labs = catalog.Labs();
    private readonly Lab[] _below = [.. catalog.LabsBelow(lab, except: withReference)];

    /// <summary>The files of the lab's skeleton.</summary>
    public IReadOnlyList<SourceFile> Skeleton { get; } = SubmissionLocator.ReadSkeleton(catalog, lab);

    private HashSet<string> SkeletonKeys => field ??= [.. Skeleton.Select(KeyOf), .. FormerSkeletons.KeysOf(catalog, lab.Name)];

    /// <summary>Lists the different sets of sources, with the one that the usual rules choose first.</summary>
    /// <param name="name">The submission's name, for messages.</param>
    /// <param name="open">Opens the files.</param>
    /// <returns>At least one version. If there are no sources, it has the reason.</returns>
    public IReadOnlyList<SourceVersion> Inspect(string name, Func<HandedInFiles> open)
    {
        try
        {
            using var files = open();
            string[] paths = [.. files.Sources.Select(file => file.Path)];
            return [.. Inspect(name, files).Select(version => version with { Paths = GradedPaths.Of(version.Origins, paths) })];
        }
        catch (Exception error) when (IsOfSubmission(error))
        {
            return [Unreadable("", name, error)];
        }
    }

    private static bool IsOfSubmission(Exception error) =>
        error is InputException or IOException or InvalidDataException or UnauthorizedAccessException;

    private static SourceVersion Unreadable(string place, string name, Exception error) =>
        new(place) { Refusal = PlainText.Line(error is InputException ? error.Message : $"{name} can't be read: {error.Message}") };

    private static string KeyOf(SourceFile file) => FormerSkeletons.KeyOf(file);

    private List<SourceVersion> Inspect(string name, HandedInFiles files)
    {
        var locator = new SubmissionLocator(catalog, lab, _labs);
        var found = locator.Distinct(locator.Find(files));
        List<SourceVersion> usual = [.. found.Select(sources => VersionOf(sources, name, files)).DistinctBy(version => version.Hash)];
        List<SourceEntry> all = [];
        List<SourceVersion> unread = [];
        Flatten(files, "", ArchiveLimits.NestingMax, all, unread);
        var alone = usual is [{ IsUnchanged: false } only] && unread.Count == 0 ? only with { IsUsual = true } : null;
        // Most submissions have one folder with sources, and perhaps the course's other folders.
        if (alone is not null && all.Count == alone.Own.Count && all.DistinctBy(file => Path.GetDirectoryName(file.Path)).Count() == 1)
            return [alone];
        var folders = new SourceFolders(lab.Name, _labs, [.. Skeleton.Select(file => Path.GetFileName(file.Path))]).Among(all);
        if (alone is not null && folders is [var own] && own.Files.Count == alone.Own.Count) return [alone];
        if (found.Count == 0 && folders.Count == 0) return [new("") { Refusal = locator.NotFound(name), IsEmpty = !locator.HasUnread }];

        // Work in another form matters only if nothing else is there.
        if (usual.TrueForAll(version => version.IsUnchanged))
            unread.AddRange(files.All.Where(file => OtherForms.Describe(file) is not null)
                .Select(file => new SourceVersion(file.Path) { Refusal = OtherForms.Describe(file) }));
        if (usual is [var first]) usual = [first with { IsUsual = true }];
        if (usual.Count == 0) usual = [new("") { Refusal = locator.NotFound(name) }];
        var others = folders.Take(VersionsMax).Select(folder => (Folder: folder, Version: VersionOf(folder, name, files, all))).ToList();
        var keys = others.SelectMany(other => other.Folder.Files.Zip(other.Version.Own, (file, read) => (file.Path, Key: KeyOf(read))))
            .ToDictionary(file => file.Path, file => file.Key);
        return
        [
            .. usual.Concat(others.Select(other => other.Version).Where(version => !version.IsUnchanged)).Concat(unread)
                .DistinctBy(version => version.Refusal ?? version.Hash)
                .Select(version => version with
                {
                    HasSeveralFolders = folders.Count > 1,
                    IsTied = usual.Count > 1 && usual.Contains(version),
                    Ignored = Ignored(version, folders, keys),
                }),
        ];
    }

    // A copy of a file that is graded, or of one of the skeleton, loses nothing.
    private string[] Ignored(SourceVersion version, IReadOnlyList<SourceFolder> folders, Dictionary<string, string> keys)
    {
        var known = version.Own.Select(KeyOf).Concat(SkeletonKeys).ToHashSet();
        return [.. folders.SelectMany(folder => folder.Files).Select(file => file.Path)
            .Where(path => !known.Contains(keys.GetValueOrDefault(path, "")))];
    }

    private static void Flatten(HandedInFiles files, string within, int nestedMax, List<SourceEntry> all, List<SourceVersion> unread)
    {
        all.AddRange(files.Sources.Select(file => file with { Path = within + file.Path }));
        foreach (var archive in nestedMax > 0 ? files.Archives : [])
        {
            try
            {
                Flatten(files.Inside(archive), $"{within}{archive.Path}/", nestedMax - 1, all, unread);
            }
            catch (Exception error) when (IsOfSubmission(error))
            {
                unread.Add(Unreadable(within + archive.Path, archive.Path, error));
            }
        }
    }

    private SourceVersion VersionOf(SourceFolder folder, string name, HandedInFiles files, List<SourceEntry> all)
    {
        try
        {
            string source = $"{lab.Name}/{lab.Owns[0].Split('/')[0]}/";
            var sources = new SubmissionSources(
                folder.Path, folder.Files.Select(file => file with { Path = source + file.Path[folder.Path.Length..] }));
            // A copy of the whole repository has its own lower labs.
            string above = string.Concat(folder.Path.Split('/').SkipLast(3).Select(part => $"{part}/"));
            using var beside = HandedInFiles.Of(name, [.. all.Where(file => file.Path.StartsWith(above, StringComparison.Ordinal))]);
            var version = VersionOf(sources, name, beside);
            return version.Refusal is null ? version : VersionOf(sources, name, files);
        }
        catch (Exception error) when (IsOfSubmission(error))
        {
            return Unreadable(folder.Path.TrimEnd('/'), folder.Path, error);
        }
    }

    private SourceVersion VersionOf(SubmissionSources sources, string name, HandedInFiles files)
    {
        var version = new SourceVersion(sources.Place)
        {
            Own = sources.Files,
            Origins = sources.Origins,
            FileNames = sources.Files.Select(file => Path.GetFileName(file.Path)).ToHashSet(),
            IsUnchanged = sources.Files.All(file => SkeletonKeys.Contains(KeyOf(file))),
        };
        var labs = new Dictionary<string, SubmissionSources> { [lab.Name] = sources };
        foreach (var below in _below)
        {
            var locator = new SubmissionLocator(catalog, below, _labs) { NeedsLabFolder = true };
            var found = locator.Distinct(locator.Find(files));
            if (found.Count == 1) labs[below.Name] = found[0];
            else return version with { Refusal = $"{lab.Name} builds on {below.Name}: {(found.Count == 0 ? locator.NotFound(name) : Several(found))}" };
        }

        string hash = SourceHash.Of(labs.Values.SelectMany(one => one.Files));
        return version with { Sources = labs, Hash = hash, Origins = [.. labs.Values.SelectMany(one => one.Origins)] };

        string Several(IReadOnlyList<SubmissionSources> found) =>
            $"{name} has different versions of the lab in {NameList.Of(found.Select(one => one.Place), ", ")}; keep only the one that counts";
    }
}

/// <summary>One set of sources in what a student has handed in, or a part of it that can't be read.</summary>
/// <param name="Place">The folder or archive within the submission; empty for all of it.</param>
internal sealed record SourceVersion(string Place) : Inspection
{
    /// <summary>The files of the graded lab.</summary>
    public IReadOnlyList<SourceFile> Own { get; init; } = [];

    /// <summary>The places of all graded files in the submission.</summary>
    public IReadOnlyList<SourceOrigin> Origins { get; init; } = [];

    /// <summary>The paths whose history gives this version its time.</summary>
    public GradedPaths Paths { get; init; } = GradedPaths.All;

    /// <summary>Whether all commands read these sources when they are given the whole submission.</summary>
    public bool IsUsual { get; init; }
}
