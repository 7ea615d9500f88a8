using System.Text;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Carries out a plan in steps, after any of which the process may be killed.</summary>
/// <remarks>The first step notes the new handout, so the next update recognizes its files. Files are added before others refer to them,
/// and removed afterwards, so <c>./lab</c> keeps working. The manifest is replaced last.</remarks>
/// <param name="report">The text that tells the student about the update.</param>
internal sealed class UpdateWriter(UpdatePlan plan, string report)
{
    private const string PartPath = RepositoryState.StateFolder + "/part";
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    // These files select the tool that runs. The new one takes over when all its files are there.
    private static readonly string[] Starters = ["course/version", "lab", "lab.cmd"];

    // The changes are made in this order.
    private enum Phase
    {
        // A file becomes a folder, or a folder a file.
        RemoveWhatIsInTheWay,
        AddFiles,

        // A lab counts as present when it has its lab.json, so its other files must be there by then.
        AddLabDefinitions,
        ReplaceFiles,
        ReplaceStarters,
        RemoveOtherFiles,
    }

    /// <summary>Keeps other updates out of a repository until the result is disposed.</summary>
    /// <exception cref="InputException">Another update is running, or the repository can't be written.</exception>
    public static IDisposable Lock(string root)
    {
        string path = Path.Combine(root, RepositoryState.StateFolder, "lock");
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (new FileInfo(path).LinkTarget is not null) File.Delete(path);
            return FileLock.Take(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{error.Message.TrimEnd('.')}; wait until another update has ended, or make the folder writable");
        }
    }

    /// <summary>Runs all steps.</summary>
    /// <exception cref="InputException">A file can't be written, or has changed since the plan was made.</exception>
    public void Run(CommandContext context)
    {
        foreach (var (path, step) in Steps())
        {
            if (context.Cancel.IsCancellationRequested)
                context.Error.WriteLine("The update is incomplete. Run the same command again to finish it.");
            context.Cancel.ThrowIfCancellationRequested();
            try
            {
                step();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new InputException(
                    $"the update stopped at {path}: {error.Message.TrimEnd('.')}. Nothing is lost; fix the cause, and run the same command again");
            }
        }
    }

    public IEnumerable<(string Path, Action Run)> Steps()
    {
        yield return OverwriteStep($"{RepositoryState.PendingFolder}/{plan.To.Manifest.Id}.json", plan.To.ManifestContent);
        yield return AppendStep($"{plan.Folder}/report.txt", report);
        foreach (var change in plan.Changes.Where(change => change.KeepsCopy))
            yield return (change.Path, () => BackUp(change.Local!));
        foreach (var change in plan.Changes.Where(change => change.OffersSkeleton))
            yield return (change.Path, () => AddUnderFreeName($"{plan.SkeletonsFolder}/{change.Path}", ContentOf(change)));
        foreach (var step in plan.Changes.OrderBy(PhaseOf).SelectMany(StepsOf)) yield return step;
        if (plan.From.Current.Name != plan.To.Manifest.Name)
            yield return AppendStep(RepositoryState.EarlierPath, plan.From.Current.Name + "\n");
        yield return OverwriteStep(CourseRelease.ManifestName, plan.To.ManifestContent);
        yield return (RepositoryState.PendingFolder, () => Folders.Delete(Full(RepositoryState.PendingFolder)));
    }

    // A change that keeps its file has no steps, so its phase doesn't matter.
    private Phase PhaseOf(FileChange change) => change.Outcome switch
    {
        Outcome.Removed => IsInTheWayOfAdded(change.Path) ? Phase.RemoveWhatIsInTheWay : Phase.RemoveOtherFiles,
        Outcome.Added => Path.GetFileName(change.Path) == Lab.FileName ? Phase.AddLabDefinitions : Phase.AddFiles,
        _ => Starters.Contains(change.Path) ? Phase.ReplaceStarters : Phase.ReplaceFiles,
    };

    private bool IsInTheWayOfAdded(string path) =>
        plan.With(Outcome.Added).Any(added => IsInside(added.Path, path) || IsInside(path, added.Path));

    private static bool IsInside(string path, string folder) => path.StartsWith(folder + "/", StringComparison.OrdinalIgnoreCase);

    private IEnumerable<(string Path, Action Run)> StepsOf(FileChange change)
    {
        switch (change)
        {
            case { Outcome: Outcome.Added }:
                yield return (change.Path, () => Add(change.Path, ContentOf(change)));
                break;
            case { Outcome: Outcome.Replaced, Local: { } local }:
                yield return (local.Path, () => Replace(local, ContentOf(change)));
                if (local.Path != change.Path) yield return (local.Path, () => Rename(local.Path, change.Path));
                break;
            case { Outcome: Outcome.Removed, Local: { } local }:
                yield return (local.Path, () => Remove(local));
                break;
        }
    }

    private (string Path, Action Run) OverwriteStep(string path, byte[] content) => (path, () => Overwrite(path, content));

    private (string Path, Action Run) AppendStep(string path, string text) =>
        OverwriteStep(path, [.. File.Exists(Full(path)) ? File.ReadAllBytes(Full(path)) : [], .. Encoding.UTF8.GetBytes(text)]);

    // A pipe or a device has no size, and opening it might block forever.
    private void BackUp(LocalFile file)
    {
        byte[] content = new FileInfo(Full(file.Path)).Length == 0 ? [] : File.ReadAllBytes(Full(file.Path));
        AddUnderFreeName($"{plan.CopiesFolder}/{file.Path}", content);
    }

    // The file may exist from an earlier attempt, with other edits. Then 'Raft.cs' becomes 'Raft.cs.2'.
    private void AddUnderFreeName(string path, byte[] content)
    {
        string free = path;
        for (int number = 2; File.Exists(Full(free)); number++)
        {
            if (File.ReadAllBytes(Full(free)).AsSpan().SequenceEqual(content)) return;
            free = $"{path}.{number}";
        }

        Add(free, content);
    }

    private void Add(string path, byte[] content)
    {
        if (Directory.Exists(Full(path))) DeleteEmpty(new DirectoryInfo(Full(path)));
        WritePart(path, content);
        File.Move(Full(PartPath), Full(path), overwrite: false);
    }

    private void Overwrite(string path, byte[] content)
    {
        WritePart(path, content);
        MakeWritable(path);
        BusyFile.Move(Full(PartPath), Full(path));
    }

    private void Replace(LocalFile file, byte[] content)
    {
        WritePart(file.Path, content);
        RequireUnchanged(file);
        MakeWritable(file.Path);
        BusyFile.Move(Full(PartPath), Full(file.Path));
    }

    private static void DeleteEmpty(DirectoryInfo folder)
    {
        foreach (var inner in folder.GetDirectories().Where(inner => inner.LinkTarget is null)) DeleteEmpty(inner);
        folder.Delete();
    }

    // Writes the content for a path to PartPath, from where the caller moves it. So readers see the old file or the new one, also after a
    // power failure.
    private void WritePart(string path, byte[] content)
    {
        CreateFolders(path);
        File.Delete(Full(PartPath));
        using (var part = new FileStream(Full(PartPath), FileMode.CreateNew, FileAccess.Write))
        {
            part.Write(content);
            part.Flush();
            DiskFlush.Flush(part.SafeFileHandle, Full(path));
        }

        if (!OperatingSystem.IsWindows() && content.AsSpan().StartsWith("#!"u8))
            File.SetUnixFileMode(Full(PartPath), File.GetUnixFileMode(Full(PartPath)) | Executable);
    }

    private void Rename(string from, string to)
    {
        CreateFolders(to);
        File.Move(Full(from), Full(to));
        RemoveEmptyFolders(from);
    }

    private void Remove(LocalFile file)
    {
        RequireUnchanged(file);
        MakeWritable(file.Path);
        if (Path.GetExtension(file.Path) == ".csproj")
        {
            var outputs = Folders.BuildOutput.Select(name => Path.Combine(Path.GetDirectoryName(Full(file.Path))!, name));
            foreach (string output in outputs) Folders.Delete(output);
        }

        File.Delete(Full(file.Path));
        RemoveEmptyFolders(file.Path);
    }

    // An editor may have saved the file since the plan was made.
    private void RequireUnchanged(LocalFile file)
    {
        if (WorkTree.HashOf(Full(file.Path)) != file.Hash) throw new IOException("another program has just changed the file");
    }

    private void MakeWritable(string path)
    {
        if (OperatingSystem.IsWindows() && new FileInfo(Full(path)) is { Exists: true, IsReadOnly: true } file) file.IsReadOnly = false;
    }

    private void CreateFolders(string path)
    {
        foreach (string folder in HandoutPath.Folders(path))
        {
            if (new FileInfo(Full(folder)).LinkTarget is not null) throw new IOException($"{folder} is a symbolic link");
            Directory.CreateDirectory(Full(folder));
        }
    }

    private void RemoveEmptyFolders(string path)
    {
        foreach (string folder in HandoutPath.Folders(path).Reverse().Select(Full))
        {
            if (Directory.EnumerateFileSystemEntries(folder).Any()) return;
            try
            {
                Folders.DeleteEmpty(folder);
            }
            catch (IOException)
            {
                // On Windows, a terminal may be in the folder.
                return;
            }
        }
    }

    private byte[] ContentOf(FileChange change) => plan.To.Contents[change.New!.Path];

    private string Full(string path) => Path.Combine(plan.From.Root, path);
}
