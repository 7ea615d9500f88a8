using System.Text;

namespace Labs.Grader.Files;

/// <summary>An output folder whose content each run of a command replaces, without ever changing a file of the user.</summary>
/// <remarks>A hidden list in the folder has the hash and the path of each file that the last run wrote. Only a file that still matches its
/// line is deleted or replaced, so a file that the user has added or edited stays. A folder without the list must be empty.</remarks>
internal sealed class OwnedFolder
{
    private readonly UserPath _folder;
    private readonly string _option;
    private readonly HashSet<string> _own;

    /// <summary>Checks the folder, and writes nothing.</summary>
    /// <param name="option">The option that names the folder. Each option has its own list, so two options may name one folder.</param>
    /// <param name="recognize">Names the command's files in a folder from a release that wrote no list; null to recognize none.</param>
    /// <exception cref="InputException">The folder is neither empty nor the command's own.</exception>
    public OwnedFolder(UserPath folder, string option, Func<UserPath, IEnumerable<string>>? recognize = null)
    {
        (_folder, _option) = (folder, option);
        _own = !Directory.Exists(folder) ? [] : InputException.WrapFileErrors($"{folder} can't be read", () => FindOwnFiles(recognize));
    }

    private UserPath ListFile => _folder.Combine($".labs-{_option.TrimStart('-')}");

    /// <summary>Refuses to go on if one of the files would take the place of a user's file.</summary>
    /// <exception cref="InputException">There is such a file.</exception>
    public void CheckRoomFor(IEnumerable<SourceFile> files)
    {
        if (files.FirstOrDefault(file => Path.Exists(PathOf(file.Path)) && !_own.Contains(file.Path)) is { } taken)
            throw new InputException($"{PathOf(taken.Path)} would be overwritten, but you have added or edited it; move it away, or name another folder with {_option}");
    }

    /// <summary>Replaces the files of the last run. Call <see cref="CheckRoomFor"/> first.</summary>
    public void Replace(IReadOnlyList<SourceFile> files)
    {
        OutputFile.CreateFolder(_folder);
        InputException.WrapFileErrors($"{_folder} can't be written", DeleteOwnFiles);
        // The list comes first, so that the folder is still recognized if the command is interrupted.
        OutputFile.Write(ListFile, Encoding.UTF8.GetBytes(string.Concat(files.Select(file => $"{LineOf(file)}\n"))));
        OutputFile.WriteAll(_folder, files);
    }

    // The manual tells instructors to remove '$' and '@' from the exported sources for JPlag, so that doesn't count as an edit.
    private static string LineOf(SourceFile file) =>
        $"{SourceHash.Of([file with { Content = [.. file.Content.Where(one => one is not ((byte)'$' or (byte)'@'))] }])} {file.Path}";

    private UserPath PathOf(string file) => _folder.Combine(file.Split('/'));

    private HashSet<string> FindOwnFiles(Func<UserPath, IEnumerable<string>>? recognize)
    {
        if (File.Exists(ListFile))
        {
            var lines = File.ReadAllLines(ListFile).ToHashSet();
            var listed = lines.Select(line => line.Split(' ', 2)[^1]).ToHashSet();
            // The paths come from the folder, and not from the list, so that a damaged list can't lead outside.
            return [.. Folders.FilesWithoutLinks(_folder).Select(file => ((UserPath)file).RelativeTo(_folder))
                .Where(file => listed.Contains(file) && lines.Contains(LineOf(new SourceFile(file, File.ReadAllBytes(PathOf(file))))))];
        }

        HashSet<string> recognized = [.. recognize?.Invoke(_folder) ?? []];
        bool isEmpty = new DirectoryInfo(_folder).EnumerateFileSystemInfos()
            .All(entry => entry.Name.StartsWith('.') || JunkFiles.IsJunk(entry.Name));
        if (isEmpty || recognized.Count > 0) return recognized;
        string ifOld = recognize is null ? ". If a release before 1.20.0 wrote all of these files, you can delete the folder instead" : "";
        throw new InputException($"{_folder} contains other files; name a new or empty folder with {_option}{ifOld}");
    }

    private void DeleteOwnFiles()
    {
        foreach (string file in _own)
        {
            File.Delete(PathOf(file));
            // Another tool would take an empty folder for a submission.
            for (string? parent = Path.GetDirectoryName(file); parent is [_, ..]; parent = Path.GetDirectoryName(parent))
            {
                if (Directory.EnumerateFileSystemEntries(PathOf(parent)).Any()) break;
                Folders.DeleteEmpty(PathOf(parent));
            }
        }
    }
}
