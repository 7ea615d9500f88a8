using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Provides a build of a lab's test suite that matches its current sources, and runs MSBuild only if no such build
/// exists.</summary>
/// <remarks>
/// <para>Where an existing build may come from depends on the <see cref="CourseKind"/>:</para>
/// <list type="bullet">
/// <item><c>Clone</c> (of the Labs repository): the project's output folder, if its sources and the framework's API are unchanged.</item>
/// <item><c>Packages</c> (Labs comes from NuGet): any build with the same hash of the sources. The handout (the students' repository) and
/// the installed tool may contain prebuilt suites, and earlier builds are saved.</item>
/// <item><c>Prebuilt</c>: the project's output folder, unchecked.</item>
/// </list>
/// <para>Several commands may run at the same time. A file lock lets only one of them build. And because a build overwrites the output
/// folder, commands get an immutable copy of the output (<see cref="SuiteCopies"/>).</para>
/// </remarks>
internal sealed class SuiteBuild
{
    // How long to wait for another command's build. This command's own build has no time limit.
    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(20);

    private readonly LabCatalog _catalog;
    private readonly string _lab;
    private readonly bool _withHidden;
    private readonly SuiteBuildSetup _setup;
    private readonly SuiteProject _project;
    private readonly SuiteCopies _copies;

    /// <param name="withHidden">Whether to include the instructor's hidden scenarios; false to build the students' suite.</param>
    public SuiteBuild(LabCatalog catalog, string lab, bool withHidden = true)
    {
        (_catalog, _lab, _withHidden) = (catalog, lab, withHidden);
        _setup = SuiteBuildSetup.Of(catalog);
        _project = new SuiteProject(catalog, lab, _setup, withHidden);
        _copies = new SuiteCopies(Path.Combine(_setup.BuildsFolder, lab), _setup.Version, _project.FilesIn);
    }

    /// <summary>Whether the operating system locks the file of a loaded assembly. If so, a handout's prebuilt suite is copied before use,
    /// because loading it in place would block an update of the handout.</summary>
    public bool LocksLoadedFiles { get; init; } = OperatingSystem.IsWindows();

    /// <summary>Builds the outdated suites of several labs in one run of MSBuild, which is faster than a run for each.</summary>
    /// <remarks>This is only an optimization. It does nothing for a single outdated suite, and ignores build errors. A later
    /// <see cref="FindOrBuild"/> builds a broken suite again, and reports the errors with the lab's name.</remarks>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public static void BuildTogether(LabCatalog catalog, IEnumerable<string> labs)
    {
        var outdated = labs.Select(lab => new SuiteBuild(catalog, lab)).Where(suite => suite.TryReuse() is null).ToList();
        if (outdated.Count < 2) return;
        using var buildLock = outdated[0].TakeBuildLock();
        // Another command may have built some of the suites while this one waited for the lock.
        outdated.RemoveAll(suite => suite.TryReuse() is not null);
        if (outdated.Count < 2) return;

        catalog.Progress.WriteLine($"Building the suites of {outdated.Count} labs.");
        var hashes = outdated.ToDictionary(suite => suite, suite => suite.HashSources());
        // All projects are built alike, so it doesn't matter which one starts MSBuild.
        if (!outdated[0]._project.TryBuildWith(outdated.Skip(1).Select(suite => suite._project))) return;
        foreach (var (suite, hash) in hashes)
        {
            if (suite._project.FilesIn(suite._project.OutputFolder) is { } files) suite.KeepIfCurrent(files, hash);
        }
    }

    /// <summary>Returns the files of an up-to-date build, and builds the suite first if necessary.</summary>
    /// <exception cref="InputException">The suite can't be built.</exception>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public SuiteFiles FindOrBuild()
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

    // There is one lock for all labs, because different suites reference the same contract (api) projects, and so write the same files.
    private IDisposable TakeBuildLock()
    {
        return FileLock.TryTake(Path.Combine(_setup.BuildsFolder, "build.lock"), BuildTimeMax, SayWaiting, cancel: _catalog.Cancel)
            ?? throw new GraderException($"another command has been building a suite for {BuildTimeMax.TotalMinutes} minutes; end it, and try again");

        void SayWaiting() => _catalog.Progress.WriteLine("Waiting for another command, which is building a suite.");
    }

    // Copies a fresh build, and returns the copy. Returns null if a source file changed during the build, which must then be repeated.
    private SuiteFiles? KeepIfCurrent(SuiteFiles files, string hashBefore)
    {
        if (HashSources() != hashBefore) return null;
        // With packages, the sources determine the build, so the copy is filed under their hash. In a clone, the build also depends on the
        // framework, so the copy is filed under the hash of the built assemblies.
        return _setup.Kind == CourseKind.Packages ? _copies.KeepBySources(files, hashBefore) : _copies.KeepByAssemblies(files);
    }

    // Returns null if the suite must be built. A build that is reused may be copied first, so this can write files. FilesIn returns null
    // for a folder that lacks the suite's assembly.
    private SuiteFiles? TryReuse() => _setup.Kind switch
    {
        CourseKind.Clone => TryReuseInClone(),
        CourseKind.Packages => TryReuseWithPackages(),
        // A course of the kind Prebuilt never builds, so a missing suite is an error.
        _ => _project.FilesIn(_project.OutputFolder)
            ?? throw new InputException($"{_project.ProjectFile} has written no suite to {_project.OutputFolder}"),
    };

    private SuiteFiles? TryReuseInClone()
    {
        if (!new CloneBuild(_catalog, _lab, _setup.Root).IsCurrent(_project.OutputFolder)) return null;
        return _project.FilesIn(_project.OutputFolder) is { } files ? _copies.KeepByAssemblies(files) : null;
    }

    // Takes the first build that was made from the current sources: the handout's, the installed tool's, or a copy of an earlier build.
    private SuiteFiles? TryReuseWithPackages()
    {
        string hash = HashSources();
        // If the labs are built in, the course is the installed tool's own folder. There is then no handout to update, so no copy is
        // needed.
        if (TryFindPrebuilt(_catalog.Course, hash) is { } fromHandout)
            return LocksLoadedFiles && !_catalog.IsBuiltIn ? _copies.KeepByAssemblies(fromHandout) : fromHandout;
        var fromTool = Installation.IsPackage ? TryFindPrebuilt(Installation.Folder, hash) : null;
        return fromTool ?? _copies.FindBySources(hash);
    }

    // The stamp file beside a prebuilt suite holds the hash of the sources from which the suite was built.
    private SuiteFiles? TryFindPrebuilt(string course, string sourcesHash)
    {
        string folder = Path.Combine(course, CourseLayout.Suites, _lab);
        string stamp = Path.Combine(folder, CourseLayout.SuiteStamp);
        return File.Exists(stamp) && File.ReadAllText(stamp).Trim() == sourcesHash ? _project.FilesIn(folder) : null;
    }

    // Deliberately not cached: comparing the hashes from before and after a build reveals edits that were made during it.
    private string HashSources() => SuiteInputs.HashOf(_catalog.LabsFolder, _lab, _withHidden);
}
