using System.Text;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Carries out a plan in steps, after any of which the process may be killed.</summary>
/// <remarks>The first step notes the new handout, so the next update recognizes its files. Files are added before others refer to them,
/// and removed afterwards, so <c>./lab</c> keeps working. The manifest is replaced last.</remarks>
/// <param name="plan">The plan.</param>
/// <param name="report">The text that tells the student about the update.</param>
internal sealed class UpdateWriter(UpdatePlan plan, string report)
{
    private const string PartPath = RepositoryState.StateFolder + "/part";
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    // These files select the tool that runs. The new one takes over when all its files are there.
    private static readonly string[] Starters = ["course/version", "lab", "lab.cmd"];

    /// <summary>Keeps other updates out of a repository until the result is disposed.</summary>
    /// <exception cref="InputException">Another update is running, or the repository can't be written.</exception>
    public static IDisposable Lock(string root)
    {
        string path = Path.Combine(root, RepositoryState.StateFolder, "lock");
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (new FileInfo(path).LinkTarget is not null) File.Delete(path);
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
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

    /// <summary>Lists the steps, each with the path that it concerns.</summary>
    public IEnumerable<(string Path, Action Run)> Steps()
    {
        yield return Write($"{RepositoryState.PendingFolder}/{plan.To.Manifest.Id}.json", plan.To.ManifestContent);
        yield return Append($"{plan.Folder}/report.txt", report);
        foreach (var change in plan.Changes.Where(change => change.KeepsCopy)) yield return (change.Path, () => Copy(change.Local!));
        foreach (var change in plan.Changes.Where(change => change.OffersSkeleton))
            yield return (change.Path, () => Keep($"{plan.SkeletonsFolder}/{change.Path}", ContentOf(change)));
        foreach (var step in plan.Changes.OrderBy(Rank).SelectMany(StepsOf)) yield return step;
        if (plan.From.Current.Name != plan.To.Manifest.Name)
            yield return Append(RepositoryState.EarlierPath, plan.From.Current.Name + "\n");
        yield return Write(CourseRelease.ManifestName, plan.To.ManifestContent);
        yield return (RepositoryState.PendingFolder, () => Folders.Delete(Full(RepositoryState.PendingFolder)));
    }

    private int Rank(FileChange change) => change.Outcome switch
    {
        Outcome.Removed => plan.With(Outcome.Added)
            .Any(added => IsInside(added.Path, change.Path) || IsInside(change.Path, added.Path)) ? 0 : 5,
        Outcome.Added => Path.GetFileName(change.Path) == Lab.FileName ? 2 : 1,
        _ => Starters.Contains(change.Path) ? 4 : 3,
    };

    private static bool IsInside(string path, string folder) => path.StartsWith(folder + "/", StringComparison.OrdinalIgnoreCase);

    private IEnumerable<(string Path, Action Run)> StepsOf(FileChange change)
    {
        switch (change)
        {
            case { Outcome: Outcome.Added }:
                yield return (change.Path, () => Add(change.Path, ContentOf(change)));
                break;
            case { Outcome: Outcome.Replaced, Local: { } local }:
                yield return (local.Path, () => Put(local.Path, ContentOf(change), () => Release(local)));
                if (local.Path != change.Path) yield return (local.Path, () => Rename(local.Path, change.Path));
                break;
            case { Outcome: Outcome.Removed, Local: { } local }:
                yield return (local.Path, () => Remove(local));
                break;
        }
    }

    private (string Path, Action Run) Write(string path, byte[] content) => (path, () => Put(path, content, () => MakeWritable(path)));

    private (string Path, Action Run) Append(string path, string text) =>
        Write(path, [.. File.Exists(Full(path)) ? File.ReadAllBytes(Full(path)) : [], .. Encoding.UTF8.GetBytes(text)]);

    private void Copy(LocalFile file) =>
        Keep($"{plan.CopiesFolder}/{file.Path}", new FileInfo(Full(file.Path)).Length == 0 ? [] : File.ReadAllBytes(Full(file.Path)));

    // The file may exist from an earlier attempt, with other edits.
    private void Keep(string path, byte[] content)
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
        Put(path, content, beforeReplacing: null);
    }

    private static void DeleteEmpty(DirectoryInfo folder)
    {
        foreach (var inner in folder.GetDirectories().Where(inner => inner.LinkTarget is null)) DeleteEmpty(inner);
        folder.Delete();
    }

    // Readers see the old file or the new one, also after a power failure.
    private void Put(string path, byte[] content, Action? beforeReplacing)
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
        beforeReplacing?.Invoke();
        if (beforeReplacing is null) File.Move(Full(PartPath), Full(path), overwrite: false);
        else BusyFile.Move(Full(PartPath), Full(path));
    }

    private void Rename(string from, string to)
    {
        CreateFolders(to);
        File.Move(Full(from), Full(to));
        RemoveEmptyFolders(from);
    }

    private void Remove(LocalFile file)
    {
        Release(file);
        if (Path.GetExtension(file.Path) == ".csproj")
        {
            var outputs = SourceList.BuildOutput.Select(name => Path.Combine(Path.GetDirectoryName(Full(file.Path))!, name));
            foreach (string output in outputs) Folders.Delete(output);
        }

        File.Delete(Full(file.Path));
        RemoveEmptyFolders(file.Path);
    }

    // An editor may have saved the file since the plan was made.
    private void Release(LocalFile file)
    {
        if (WorkTree.HashOf(Full(file.Path)) != file.Hash) throw new IOException("another program has just changed the file");
        MakeWritable(file.Path);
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
