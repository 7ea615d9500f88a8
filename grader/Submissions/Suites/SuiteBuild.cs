using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds the build of a lab's suite that belongs to its present sources, and builds the suite if there is none.</summary>
/// <remarks>A suite comes from one of four places: the project's output folder, a handout, the installed tool, or a copy of an earlier
/// build. <see cref="TryReuse"/> chooses the places by the kind of the course. Commands use a copy of what is built here
/// (<see cref="SuiteCopies"/>), which stays as it is while the next build runs.</remarks>
internal sealed class SuiteBuild
{
    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(20);

    private readonly LabCatalog _catalog;
    private readonly string _lab;
    private readonly bool _withHidden;
    private readonly SuiteSupply _supply;
    private readonly SuiteProject _project;
    private readonly SuiteCopies _copies;

    /// <param name="withHidden">Whether to build the hidden scenarios, too.</param>
    public SuiteBuild(LabCatalog catalog, string lab, bool withHidden = true)
    {
        (_catalog, _lab, _withHidden) = (catalog, lab, withHidden);
        _supply = SuiteSupply.Of(catalog);
        _project = new SuiteProject(catalog, lab, _supply, withHidden);
        _copies = new SuiteCopies(Path.Combine(_supply.BuildsFolder, lab), _supply.Version, _project.FilesIn);
    }

    /// <summary>Whether a loaded assembly can't be replaced, so that using a handout's suite in place would block an update.</summary>
    public bool LocksLoadedFiles { get; init; } = OperatingSystem.IsWindows();

    /// <summary>Builds all outdated suites of some labs in one run of MSBuild, which is faster than a run for each.</summary>
    /// <remarks>It reports no errors of the build. <see cref="Find"/> builds a broken suite again, and names it.</remarks>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public static void BuildTogether(LabCatalog catalog, IEnumerable<string> labs)
    {
        var outdated = labs.Select(lab => new SuiteBuild(catalog, lab)).Where(suite => suite.TryReuse() is null).ToList();
        if (outdated.Count < 2) return;
        using var buildLock = outdated[0].TakeBuildLock();
        outdated.RemoveAll(suite => suite.TryReuse() is not null);
        if (outdated.Count < 2) return;

        catalog.Progress.WriteLine($"Building the suites of {outdated.Count} labs.");
        var hashes = outdated.ToDictionary(suite => suite, suite => suite.HashSources());
        if (!outdated[0]._project.TryBuildWith(outdated.Skip(1).Select(suite => suite._project))) return;
        foreach (var (suite, hash) in hashes)
        {
            if (suite._project.FilesIn(suite._project.OutputFolder) is { } files) suite.KeepIfCurrent(files, hash);
        }
    }

    /// <summary>Returns the files of the build.</summary>
    /// <exception cref="InputException">The suite can't be built.</exception>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public SuiteFiles Find()
    {
        if (TryReuse() is { } existing) return existing;

        using var buildLock = TakeBuildLock();
        // Another command may have built the suite while this one waited.
        var files = TryReuse();
        while (files is null)
        {
            string hash = HashSources();
            files = KeepIfCurrent(_project.Build(), hash);
        }

        return files;
    }

    // Only one command builds at a time, because suites share the builds of their contracts.
    private IDisposable TakeBuildLock()
    {
        return FileLock.TryTake(Path.Combine(_supply.BuildsFolder, "build.lock"), BuildTimeMax, SayWaiting, cancel: _catalog.Cancel)
            ?? throw new GraderException($"another command has been building a suite for {BuildTimeMax.TotalMinutes} minutes; end it, and try again");

        void SayWaiting() => _catalog.Progress.WriteLine("Waiting for another command, which is building a suite.");
    }

    // Returns null if a source was saved during the build, which must then be repeated.
    private SuiteFiles? KeepIfCurrent(SuiteFiles files, string hashBefore)
    {
        if (HashSources() != hashBefore) return null;
        return _supply.Kind == CourseKind.Packages ? _copies.KeepBySources(files, hashBefore) : _copies.KeepByAssemblies(files);
    }

    // Returns null if the suite must be built. A build that is reused may be copied first, so this can write files.
    private SuiteFiles? TryReuse() => _supply.Kind switch
    {
        CourseKind.Clone => TryReuseInClone(),
        CourseKind.Packages => TryReuseWithPackages(),
        _ => _project.FilesIn(_project.OutputFolder)
            ?? throw new InputException($"{_project.ProjectFile} has written no suite to {_project.OutputFolder}"),
    };

    private SuiteFiles? TryReuseInClone()
    {
        if (!new CloneBuild(_catalog, _lab, _supply.Root).IsCurrent(_project.OutputFolder)) return null;
        return _project.FilesIn(_project.OutputFolder) is { } files ? _copies.KeepByAssemblies(files) : null;
    }

    // The first build that has the hash of the present sources counts: the handout's, the installed tool's, or a copy of an earlier one.
    private SuiteFiles? TryReuseWithPackages()
    {
        string hash = HashSources();
        if (TryFindHandedOut(_catalog.Course, hash) is { } ofHandout)
            return LocksLoadedFiles && !_catalog.IsBuiltIn ? _copies.KeepByAssemblies(ofHandout) : ofHandout;
        var ofTool = Installation.IsPackage ? TryFindHandedOut(Installation.Folder, hash) : null;
        return ofTool ?? _copies.FindBySources(hash);
    }

    private SuiteFiles? TryFindHandedOut(string course, string sourcesHash)
    {
        string folder = Path.Combine(course, CourseLayout.Suites, _lab);
        string stamp = Path.Combine(folder, CourseLayout.SuiteStamp);
        return File.Exists(stamp) && File.ReadAllText(stamp).Trim() == sourcesHash ? _project.FilesIn(folder) : null;
    }

    // This reads the files again on each call.
    private string HashSources() => SuiteInputs.HashOf(_catalog.LabsFolder, _lab, _withHidden);
}
