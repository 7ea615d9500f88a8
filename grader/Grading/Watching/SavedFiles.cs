using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Detects when a submission's files or the student's own tests are saved.</summary>
/// <remarks>The files' times are checked 25 times a second, because file system events get lost on network drives and in containers, and
/// depend on the editor.</remarks>
internal sealed class SavedFiles(SubmissionChoice choice, Lab lab)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(40);

    // Editors may save several files in a row, or replace a file in several steps.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(50);

    private HashSet<string> _paths = [];
    private (long Sources, long MyTests) _seen;

    /// <summary>Numbers that change with the sources and with the student's own tests, as of the last <see cref="Remember"/>.</summary>
    public (long Sources, long MyTests) Versions => _seen;

    /// <summary>Whether something was saved since <see cref="Remember"/>.</summary>
    public bool HaveChanged => ReadState() != _seen;

    /// <summary>Remembers the current state of the files, to detect later changes.</summary>
    public void Remember()
    {
        try
        {
            var below = choice.LabsBelow(lab).Select(other => choice.ReadBelow(other, lab).Sources);
            _paths = [.. below.Append(choice.Read(lab)).SelectMany(PathsOf)];
        }
        catch (InputException)
        {
            // A file is missing or unreadable. It is either already watched, or its folder will change.
            if (_paths.Count == 0) _paths = [choice.Folder, Path.Combine(choice.Folder, lab.Name, "src")];
        }

        _seen = ReadState();
    }

    /// <summary>Waits until files were saved and the saving has ended.</summary>
    public void Wait(CancellationToken cancel)
    {
        while (!HaveChanged) Sleep(PollPeriod, cancel);
        (long, long) before;
        do
        {
            before = ReadState();
            Sleep(SettleTime, cancel);
        }
        while (before != ReadState());
    }

    // Includes the folders, in which a file may be added, renamed or deleted. A new folder has no files yet.
    private IEnumerable<string> PathsOf(SubmissionSources sources)
    {
        if (sources.Root is null && File.Exists(choice.Folder)) return [choice.Folder];
        // The sources' paths exist on the disk only if the folder has the layout of labs/.
        string[] files = sources.Root is { } root
            ? [.. sources.Files.Select(file => Path.Combine(root, file.Path))]
            : Directory.GetFiles(choice.Folder, "*.cs", SearchOption.AllDirectories);
        string[] folders = [.. files.Select(file => Path.GetDirectoryName(file)!).Distinct()];
        return [.. files, .. folders, .. folders.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories)];
    }

    private (long Sources, long MyTests) ReadState() => (StateOf(_paths), StateOf(MyTestFiles()));

    private static long StateOf(IEnumerable<string> paths)
    {
        var state = new HashCode();
        foreach (string path in paths)
            state.Add((path, Directory.Exists(path) ? SourcesIn(path) : $"{File.GetLastWriteTimeUtc(path).Ticks}"));
        return state.ToHashCode();
    }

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

    // The folder's time would also change when an editor creates a hidden file beside an open one.
    private static string SourcesIn(string folder)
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
