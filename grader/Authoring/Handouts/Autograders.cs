using Labs.Grader.Files;

namespace Labs.Grader.Authoring;

/// <summary>Writes the labs' autograders for Gradescope into a folder that may also contain the instructor's files.</summary>
/// <remarks>Each autograder is written twice: as the folder LAB, and as LAB.zip for the upload. A class's download may have either name, so
/// the constructor checks all places before anything is written. The folder LAB must contain nothing but the autograder, so any
/// file of the user in it is refused.</remarks>
internal sealed class Autograders
{
    private readonly UserPath _folder;
    private readonly AutograderSecret _secret;
    private readonly OwnedFolder _owned;
    private readonly List<(string Lab, SourceFile[] Files, SourceFile Archive)> _built = [];

    /// <summary>Builds the autograders in memory.</summary>
    /// <exception cref="InputException">An autograder would take the place of a user's file.</exception>
    public Autograders(UserPath folder, IReadOnlyList<string> labs, HandoutFiles handout, AutograderSecret secret)
    {
        (_folder, _secret) = (folder, secret);
        _owned = OwnedFolder.Shared(folder, "--gradescope", list: "gradescope", save: file => FileSetWriter.Replace(folder, file));
        foreach (string lab in labs)
        {
            SourceFile[] files = [.. handout.ForGradescope(lab), .. secret.Files];
            var archive = SourceFile.WrittenBy($"{lab}.zip", stream => FileSetWriter.WriteArchive(stream, files));
            CheckRoomFor(lab, files, archive);
            _built.Add((lab, files, archive));
        }
    }

    /// <summary>Writes the autograders, keeps those of other labs, and returns the lines to print.</summary>
    public List<string> Write(HandoutReport report)
    {
        List<string> lines = [];
        foreach (var (lab, files, archive) in _built)
        {
            // Building the other labs takes a while, in which the instructor may have saved a file here.
            CheckRoomFor(lab, files, archive);
            _owned.Write([.. files.Select(file => file.UnderFolder(lab)), archive], replaces: path => path.Split('/')[0] == lab);
            lines.Add($"{_folder.Combine(archive.Path)}: {files.Length:N0} files for Gradescope to grade {lab}.");
            lines.AddRange(report.ForGradescope(lab).Append(_secret.Description).Select(line => $"  {line}"));
        }

        return lines;
    }

    private void CheckRoomFor(string lab, SourceFile[] files, SourceFile archive)
    {
        SourceFile[] inFolder = [.. files.Select(file => file.UnderFolder(lab))];
        _owned.Adopt(inFolder);
        var folder = _folder.Combine(lab);
        string? other = InputException.WrapFileErrors($"{folder} can't be read", () =>
            Directory.Exists(folder) ? FileSetWriter.FilesIn(folder).FirstOrDefault(path => !_owned.IsOwn($"{lab}/{path}")) : null);
        if (other is not null)
            throw new InputException($"{folder} contains {other}, which is not part of this autograder; move your own files out of {folder}, and delete that folder, or name another folder with --gradescope");
        _owned.CheckRoomFor([.. inFolder, archive]);
    }
}
