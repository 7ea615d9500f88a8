using Labs.Grader.Files;

namespace Labs.Grader.Authoring;

/// <summary>Writes the labs' autograders for Gradescope into a folder that may also contain the instructor's files.</summary>
/// <remarks>Each autograder is written twice: as the folder LAB, and as LAB.zip for the upload. A class's download may have either name, so
/// the constructor checks all places before anything is written. The list of written files has only the archives, because the folder LAB
/// must contain nothing but the autograder, and its scripts need permissions.</remarks>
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
        (_folder, _secret, _owned) = (folder, secret, OwnedFolder.Shared(folder, "--gradescope", list: "gradescope"));
        foreach (string lab in labs)
        {
            SourceFile[] files = [.. handout.ForGradescope(lab), .. secret.Files];
            FileSetWriter.RefuseUnexpectedFiles(folder.Combine(lab), files);
            var archive = SourceFile.WrittenBy($"{lab}.zip", stream => FileSetWriter.WriteArchive(stream, files));
            _owned.CheckRoomFor([archive]);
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
            _owned.CheckRoomFor([archive]);
            FileSetWriter.Write(_folder.Combine(lab), files);
            _owned.Write([archive]);
            lines.Add($"{_folder.Combine(archive.Path)}: {files.Length:N0} files for Gradescope to grade {lab}.");
            lines.AddRange(report.ForGradescope(lab).Append(_secret.Description).Select(line => $"  {line}"));
        }

        return lines;
    }
}
