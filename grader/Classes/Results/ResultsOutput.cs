using System.Collections.Concurrent;
using Labs.Grader.Files;
using Labs.Grader.Grading;

namespace Labs.Grader.Classes;

/// <summary>Replaces and deletes the outputs of a results folder, such as the gradebook, without losing an instructor's edits.</summary>
/// <remarks>These files must always have the current scores, so an edited file is moved aside. Each submission's subfolder has its own
/// list of written files, because shards write their submissions' reports at the same time. Only one thread at a time may change a
/// subfolder.</remarks>
/// <param name="save">Replaces the file at a path within the results folder.</param>
/// <param name="change">Runs an action that changes such a file, and turns its errors into a message.</param>
internal sealed class ResultsOutput(ResultsFolder results, Action<string, byte[]> save, Action<string, Action> change)
{
    private readonly ConcurrentDictionary<string, OwnedFolder> _folders = new();
    private readonly ConcurrentQueue<MovedFile> _moved = new();

    /// <summary>Returns the record of the files in a subfolder, or at the top for an empty name.</summary>
    public OwnedFolder In(string subfolder) => _folders.GetOrAdd(subfolder, Open);

    /// <summary>Writes a file, given its path within the results folder.</summary>
    /// <exception cref="GraderException">The file can't be written, or an edited file can't be moved.</exception>
    public void Write(string path, byte[] content)
    {
        var (folder, file) = (In(Path.GetDirectoryName(path)!), new SourceFile(Path.GetFileName(path), content));
        change(path, () => Report(folder.MakeRoomFor(file)));
        folder.Write([file]);
    }

    /// <summary>Deletes a file of a subfolder, or moves it aside if it was edited.</summary>
    public void Remove(string subfolder, string name)
    {
        var folder = In(subfolder);
        change(Path.Combine(subfolder, name), () => Report(folder.IsOwn(name) ? null : folder.MoveAside(name)));
        folder.Write([], replaces: path => path == name);
    }

    /// <summary>Tells the instructor about the outputs and copies that were moved; empty if there are none.</summary>
    public IEnumerable<string> Warnings() => _moved.Concat(results.Layout.Copies.Moved).ToArray() is not [_, ..] moved ? [] :
    [
        .. MovedFile.Describe(moved),
        $"Labs doesn't read the moved files. Scores and remarks belong in {results.Folder.Combine(ResultsLayout.Adjustments)}.",
    ];

    private OwnedFolder Open(string subfolder)
    {
        var folder = results.Layout.OutputsIn(subfolder, save: file => save(Path.Combine(subfolder, file.Path), file.Content));
        // Releases before 1.23.0 didn't list the files about a submission's failures, which therefore count as unedited.
        string[] always = [SubmissionFolder.LogName, FailuresPage.Name];
        var path = results.Folder.Combine(subfolder);
        if (subfolder.Length == 0 || always.Any(folder.IsListed) || !Directory.Exists(path)) return folder;
        var names = new DirectoryInfo(path).GetFiles().Select(file => file.Name).Where(name => !folder.IsListed(name));
        folder.Adopt(names.Where(name => always.Contains(name) || FailurePictures.IsName(name)).Select(folder.Read));
        return folder;
    }

    private void Report(MovedFile? moved)
    {
        if (moved is not null) _moved.Enqueue(moved);
    }
}
