using System.Text;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Applies an <see cref="UpdatePlan"/> to a student's repository, in such a way that the process may be killed at any
/// point.</summary>
/// <remarks>
/// <para>There is no rollback. The student recovers by running <c>labs update</c> again, so each file is written atomically, and the steps
/// must keep this order:</para>
/// <list type="number">
/// <item>Save the new release's manifest (its list of files and hashes) as <i>pending</i>, so that the next update doesn't mistake the
/// files already written for the student's edits.</item>
/// <item>Save the report, the backups, and any new starter code that the student must merge by hand.</item>
/// <item>Change the files, in the order of <see cref="Phase"/>. Files are added before others refer to them, and removed only afterwards,
/// so that the <c>./lab</c> launcher keeps working.</item>
/// <item>Replace the repository's own manifest, and then delete the pending ones.</item>
/// </list>
/// <para><c>UpdateKillTests</c> stops an update after each step, and checks that the next update recovers.</para>
/// </remarks>
/// <param name="report">The text that tells the student about the update. It is saved beside the backups.</param>
internal sealed class UpdateWriter(UpdatePlan plan, string report)
{
    // Every write goes through this one temporary file, so the caller must hold the Lock, and steps can't run in parallel.
    private const string TempPath = RepositoryState.StateFolder + "/part";
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    // These files select the version of the grader that runs. They are replaced late, so that the new version takes over only when all of
    // its files are there.
    private static readonly string[] Starters = ["course/version", "lab", "lab.cmd"];

    // The changes are made in this order.
    private enum Phase
    {
        // If a file becomes a folder, or a folder a file, the old files must go before the new ones can be added.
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
            // Take doesn't wait. It throws an IOException if another process holds the lock.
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

    /// <summary>Lists the steps in order, without running them. Each comes with the path to name in an error message.</summary>
    public IEnumerable<(string Path, Action Run)> Steps()
    {
        yield return OverwriteStep($"{RepositoryState.PendingFolder}/{plan.To.Manifest.Id}.json", plan.To.ManifestContent);
        yield return AppendStep($"{plan.Folder}/report.txt", report);
        // A change's Local is the file as the planner found it on disk, with its spelling and hash at that time.
        foreach (var change in plan.Changes.Where(change => change.KeepsCopy))
            yield return (change.Path, () => BackUp(change.Local!));
        // Where the student's version of a file stays, save its new starter code (skeleton) separately, for the student to merge by hand.
        foreach (var change in plan.Changes.Where(change => change.OffersSkeleton))
            yield return (change.Path, () => AddUnderFreeName($"{plan.SkeletonsFolder}/{change.Path}", ContentOf(change)));
        foreach (var step in plan.Changes.OrderBy(PhaseOf).SelectMany(StepsOf)) yield return step;
        // Remember the release that is being replaced, so that a later update can recognize it as older.
        if (plan.From.Current.Name != plan.To.Manifest.Name)
            yield return AppendStep(RepositoryState.EarlierPath, plan.From.Current.Name + "\n");
        yield return OverwriteStep(CourseRelease.ManifestName, plan.To.ManifestContent);
        yield return (RepositoryState.PendingFolder, () => Folders.Delete(FullPath(RepositoryState.PendingFolder)));
    }

    // The last case is for Replaced. The remaining outcomes leave the file alone and have no steps, so their phase doesn't matter.
    private Phase PhaseOf(FileChange change) => change.Outcome switch
    {
        Outcome.Removed => IsInTheWayOfAdded(change.Path) ? Phase.RemoveWhatIsInTheWay : Phase.RemoveOtherFiles,
        Outcome.Added => Path.GetFileName(change.Path) == Lab.FileName ? Phase.AddLabDefinitions : Phase.AddFiles,
        _ => Starters.Contains(change.Path) ? Phase.ReplaceStarters : Phase.ReplaceFiles,
    };

    private bool IsInTheWayOfAdded(string path) =>
        plan.ChangesWith(Outcome.Added).Any(added => IsInside(added.Path, path) || IsInside(path, added.Path));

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
                // The two paths can differ only in case.
                if (local.Path != change.Path) yield return (local.Path, () => Rename(local.Path, change.Path));
                break;
            case { Outcome: Outcome.Removed, Local: { } local }:
                yield return (local.Path, () => Remove(local));
                break;
        }
    }

    private (string Path, Action Run) OverwriteStep(string path, byte[] content) => (path, () => Overwrite(path, content));

    // Appends by rewriting the whole file, which is atomic. The old content is read when the step is created, not when it runs.
    private (string Path, Action Run) AppendStep(string path, string text) =>
        OverwriteStep(path, [.. File.Exists(FullPath(path)) ? File.ReadAllBytes(FullPath(path)) : [], .. Encoding.UTF8.GetBytes(text)]);

    // A file of length 0 is not opened. It may be a pipe or a device, and opening one can block forever.
    private void BackUp(LocalFile file)
    {
        byte[] content = new FileInfo(FullPath(file.Path)).Length == 0 ? [] : File.ReadAllBytes(FullPath(file.Path));
        AddUnderFreeName($"{plan.CopiesFolder}/{file.Path}", content);
    }

    // An earlier attempt may have left a file at this path. If its content is the same, there is nothing to do. Otherwise both are kept,
    // and the new file gets a number, as in 'Raft.cs.2'.
    private void AddUnderFreeName(string path, byte[] content)
    {
        string free = path;
        for (int number = 2; File.Exists(FullPath(free)); number++)
        {
            if (File.ReadAllBytes(FullPath(free)).AsSpan().SequenceEqual(content)) return;
            free = $"{path}.{number}";
        }

        Add(free, content);
    }

    // Creates a file. This fails rather than overwrite a file that has appeared since the plan was made. Empty folders at the path are
    // removed.
    private void Add(string path, byte[] content)
    {
        if (Directory.Exists(FullPath(path))) DeleteEmptyTree(new DirectoryInfo(FullPath(path)));
        WriteTemp(path, content);
        File.Move(FullPath(TempPath), FullPath(path), overwrite: false);
    }

    // Writes one of the update's own bookkeeping files or the manifest. Unlike Replace, it doesn't check what the file contains.
    private void Overwrite(string path, byte[] content)
    {
        WriteTemp(path, content);
        MakeWritable(path);
        // BusyFile.Move replaces the target, and retries briefly if Windows refuses because another program has the file open.
        BusyFile.Move(FullPath(TempPath), FullPath(path));
    }

    private void Replace(LocalFile file, byte[] content)
    {
        WriteTemp(file.Path, content);
        RequireUnchanged(file);
        MakeWritable(file.Path);
        BusyFile.Move(FullPath(TempPath), FullPath(file.Path));
    }

    // Deletes a folder that contains nothing but empty folders, and throws if it contains anything else.
    private static void DeleteEmptyTree(DirectoryInfo folder)
    {
        foreach (var inner in folder.GetDirectories().Where(inner => inner.LinkTarget is null)) DeleteEmptyTree(inner);
        folder.Delete();
    }

    // The first half of an atomic write: creates the folders above the path, and flushes the content to TempPath. The caller then renames
    // that file to the path, so readers see either the old file or the new one, even after a power failure.
    private void WriteTemp(string path, byte[] content)
    {
        CreateFolders(path);
        File.Delete(FullPath(TempPath));
        using (var temp = new FileStream(FullPath(TempPath), FileMode.CreateNew, FileAccess.Write))
        {
            temp.Write(content);
            temp.Flush();
            DiskFlush.Flush(temp.SafeFileHandle, FullPath(path));
        }

        // The manifest doesn't record permissions, so a script is recognized by its shebang line.
        if (!OperatingSystem.IsWindows() && content.AsSpan().StartsWith("#!"u8))
            File.SetUnixFileMode(FullPath(TempPath), File.GetUnixFileMode(FullPath(TempPath)) | Executable);
    }

    private void Rename(string from, string to)
    {
        CreateFolders(to);
        File.Move(FullPath(from), FullPath(to));
        RemoveEmptyFolders(from);
    }

    private void Remove(LocalFile file)
    {
        RequireUnchanged(file);
        MakeWritable(file.Path);
        // Remove a project's build output (bin, obj, ...) along with the project.
        if (Path.GetExtension(file.Path) == ".csproj")
        {
            var outputs = Folders.BuildOutput.Select(name => Path.Combine(Path.GetDirectoryName(FullPath(file.Path))!, name));
            foreach (string output in outputs) Folders.Delete(output);
        }

        File.Delete(FullPath(file.Path));
        RemoveEmptyFolders(file.Path);
    }

    // An editor may have saved the file since the plan was made.
    private void RequireUnchanged(LocalFile file)
    {
        if (WorkTree.HashOf(FullPath(file.Path)) != file.Hash) throw new IOException("another program has just changed the file");
    }

    // Windows refuses to replace or delete a read-only file.
    private void MakeWritable(string path)
    {
        if (OperatingSystem.IsWindows() && new FileInfo(FullPath(path)) is { Exists: true, IsReadOnly: true } file) file.IsReadOnly = false;
    }

    private void CreateFolders(string path)
    {
        foreach (string folder in HandoutPath.Folders(path))
        {
            if (new FileInfo(FullPath(folder)).LinkTarget is not null) throw new IOException($"{folder} is a symbolic link");
            Directory.CreateDirectory(FullPath(folder));
        }
    }

    private void RemoveEmptyFolders(string path)
    {
        foreach (string folder in HandoutPath.Folders(path).Reverse().Select(FullPath))
        {
            if (Directory.EnumerateFileSystemEntries(folder).Any()) return;
            try
            {
                Folders.DeleteEmpty(folder);
            }
            catch (IOException)
            {
                // Windows can't delete a folder that is some terminal's working directory. Leaving an empty folder behind is harmless.
                return;
            }
        }
    }

    private byte[] ContentOf(FileChange change) => plan.To.Contents[change.New!.Path];

    private string FullPath(string path) => Path.Combine(plan.From.Root, path);
}
