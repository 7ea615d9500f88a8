using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Detects when the student saves a source file or one of their own tests, so that <c>labs watch</c> can run again.</summary>
/// <remarks>
/// <para>It polls, because file system events get lost on network drives and in containers, and depend on the editor. Each poll computes a
/// fingerprint: a hash of the files' modification times and the folders' listings.</para>
/// <para>Call <see cref="TakeSnapshot"/> before compiling, so that a save during the compilation counts as a change.</para>
/// </remarks>
/// <param name="choice">Says where the submission is, and which of the earlier labs are compiled with it.</param>
internal sealed class SourceWatcher(SubmissionChoice choice, Lab lab)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(40);

    // Editors may save several files in a row, or replace a file in several steps.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(50);

    // The submission's files and folders, as of the last TakeSnapshot. The student's own tests are listed afresh at every poll.
    private HashSet<string> _sourcePaths = [];
    private (long Sources, long MyTests) _snapshot;

    /// <summary>The fingerprints of the sources and of the student's own tests, as of the last <see cref="TakeSnapshot"/>.</summary>
    public (long Sources, long MyTests) Fingerprints => _snapshot;

    /// <summary>Whether something was saved since <see cref="TakeSnapshot"/>.</summary>
    public bool HasChanges => ReadFingerprints() != _snapshot;

    /// <summary>Remembers the current state of the files, to detect later changes.</summary>
    public void TakeSnapshot()
    {
        try
        {
            // This loads the sources of the lab and of the earlier labs that are compiled with it, but only their paths are needed.
            var earlierLabs = choice.LabsBelow(lab).Select(other => choice.ReadBelow(other, lab).Sources);
            _sourcePaths = [.. earlierLabs.Append(choice.Read(lab)).SelectMany(PathsOf)];
        }
        catch (InputException)
        {
            // A file is missing or unreadable. Keep the old paths: either that file is among them, or its folder's listing will change when
            // it appears. If there are no paths yet, watch the folders in which the sources are expected.
            if (_sourcePaths.Count == 0) _sourcePaths = [choice.Folder, Path.Combine(choice.Folder, lab.Name, "src")];
        }

        _snapshot = ReadFingerprints();
    }

    /// <summary>Blocks until something has changed since <see cref="TakeSnapshot"/>, and the files have then stopped changing.</summary>
    public void WaitForChange(CancellationToken cancel)
    {
        while (!HasChanges) Sleep(PollPeriod, cancel);
        (long, long) before;
        do
        {
            before = ReadFingerprints();
            Sleep(SettleTime, cancel);
        }
        while (before != ReadFingerprints());
    }

    // Lists the files, and also their folders, to notice when a file is added, renamed or deleted. Direct subfolders are included too,
    // because a new folder has no files yet through which it would be listed.
    private IEnumerable<string> PathsOf(SubmissionSources sources)
    {
        // Root is the folder to which the sources' paths are relative. It is null unless the submission is a folder with the layout of
        // labs/. Without a Root, watch the submission itself if it is a file, such as an archive, and otherwise all C# files in its folder.
        if (sources.Root is null && File.Exists(choice.Folder)) return [choice.Folder];
        string[] files = sources.Root is { } root
            ? [.. sources.Files.Select(file => Path.Combine(root, file.Path))]
            : Directory.GetFiles(choice.Folder, "*.cs", SearchOption.AllDirectories);
        string[] folders = [.. files.Select(file => Path.GetDirectoryName(file)!).Distinct()];
        return [.. files, .. folders, .. folders.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories)];
    }

    private (long Sources, long MyTests) ReadFingerprints() => (FingerprintOf(_sourcePaths), FingerprintOf(MyTestFiles()));

    private static long FingerprintOf(IEnumerable<string> paths)
    {
        var state = new HashCode();
        foreach (string path in paths)
            state.Add((path, Directory.Exists(path) ? ListingOf(path) : $"{File.GetLastWriteTimeUtc(path).Ticks}"));
        return state.ToHashCode();
    }

    // Lists the student's own tests in labs/LAB/my-tests: C# files, and plans (text files with the steps of a trial).
    private string[] MyTestFiles()
    {
        string folder = MyTestsBuild.FolderOf(choice.Catalog, lab.Name);
        try
        {
            return [.. MyTests.FilesIn(folder, ".cs", PlanFile.Extension).Select(file => Path.Combine(folder, file))];
        }
        catch (IOException)
        {
            // The folder was just deleted.
            return [];
        }
    }

    // Joins the names of a folder's visible C# files and subfolders. The folder's modification time would not do, because it also changes
    // when an editor creates a hidden file beside an open one.
    private static string ListingOf(string folder)
    {
        try
        {
            var names = new DirectoryInfo(folder).EnumerateFileSystemInfos("*", new EnumerationOptions())
                .Where(entry => entry.Name[0] != '.' && (entry is DirectoryInfo || entry.Extension == ".cs"))
                .Select(entry => entry.Name);
            return string.Join('/', names.Order(StringComparer.Ordinal));
        }
        catch (IOException)
        {
            // The folder was just deleted.
            return "";
        }
    }

    private static void Sleep(TimeSpan time, CancellationToken cancel)
    {
        cancel.WaitHandle.WaitOne(time);
        cancel.ThrowIfCancellationRequested();
    }
}
