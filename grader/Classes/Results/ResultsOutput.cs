using System.Collections.Concurrent;
using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Writes those files of a results folder that an instructor may edit, such as the gradebook, without losing the edits.</summary>
/// <remarks>These files must always have the current scores, so an edited file is moved aside. Each submission's subfolder has its own
/// list of written files, because shards write their submissions' reports at the same time.</remarks>
internal sealed class ResultsOutput(ResultsFolder results)
{
    private readonly ConcurrentDictionary<string, OwnedFolder> _folders = new();
    private readonly ConcurrentQueue<MovedFile> _moved = new();

    /// <summary>Returns the record of the files in a subfolder, or at the top for an empty name.</summary>
    public OwnedFolder In(string subfolder) => _folders.GetOrAdd(subfolder, _ => OwnedFolder.Shared(
        subfolder.Length == 0 ? results.Folder : results.Folder.Combine(subfolder), "--out", list: "results",
        save: file => results.Write(Path.Combine(subfolder, file.Path), file.Content)));

    /// <summary>Writes a file at the top of the folder.</summary>
    public void Write(string name, string text) => Write(new SourceFile(name, Encoding.UTF8.GetBytes(text)));

    /// <summary>Writes a file. Only one thread at a time may write into a subfolder.</summary>
    /// <exception cref="GraderException">The file can't be written, or an edited file can't be moved.</exception>
    public void Write(SourceFile file, string subfolder = "")
    {
        var folder = In(subfolder);
        results.Lock?.BeginWriting();
        ResultsLayout.RunFileChange($"{results.Folder.Combine(subfolder, file.Path)} can't be moved", () =>
        {
            if (folder.MakeRoomFor(file) is { } moved) _moved.Enqueue(moved);
        });
        folder.Write([file]);
    }

    /// <summary>Tells the instructor about the files that were moved; empty if there are none.</summary>
    public IEnumerable<string> Warnings() => _moved.IsEmpty ? [] :
    [
        .. MovedFile.Describe(_moved),
        $"Labs doesn't read the moved files. Scores and remarks belong in {results.Folder.Combine(ResultsLayout.Adjustments)}.",
    ];
}
