using System.Text;

namespace Labs.Grader.Files;

/// <summary>An output folder in which a command chooses the files' names, and must never change a file of the user.</summary>
/// <remarks>
/// <para>A hidden list in the folder has the hash and the path of each file that the command has written. Only a file that still matches
/// its line is deleted or replaced, so a file that the user has added or edited stays. Links are the user's, and are not followed.</para>
/// <para>A file that already has the new content, apart from line endings, counts as written, because nothing is lost by that. So an
/// unchanged folder stays usable without its list.</para>
/// <para>If a user's file has a name that the command needs, the command can stop (<see cref="CheckRoomFor"/>), rename the user's file
/// (<see cref="MakeRoomFor"/>), or go without its own (<see cref="Write"/>). An instance is not thread-safe.</para>
/// </remarks>
internal sealed class OwnedFolder
{
    private readonly UserPath _folder;
    private readonly string _option;
    private readonly string _listName;
    private readonly bool _isExclusive;
    private readonly Action<SourceFile> _save;

    // The hashes by path. A path has both its old and its new hash while the file is being replaced, and after an interruption.
    private readonly SortedDictionary<string, string[]> _hashes = new(StringComparer.Ordinal);

    /// <summary>Opens a folder that is meant for one command alone, and so must be empty if it has no list. Nothing is written.</summary>
    /// <param name="option">The option that names the folder. Each option has its own list, so two options may name one folder.</param>
    /// <exception cref="InputException">The folder is neither empty nor the command's own.</exception>
    public OwnedFolder(UserPath folder, string option)
        : this(folder, option, list: option.TrimStart('-'), isExclusive: true, save: null)
    {
        var names = LacksList ? Reading(() => Directory.GetFileSystemEntries(folder)).Select(entry => Path.GetFileName(entry)) : [];
        if (names.Any(name => !name.StartsWith('.') && !JunkFiles.IsJunk(name)))
            throw new InputException($"{folder} contains other files; name a new or empty folder with {option}. If a release before 1.20.0 wrote all of these files, you can delete the folder instead");
    }

    private OwnedFolder(UserPath folder, string option, string list, bool isExclusive, Action<SourceFile>? save)
    {
        (_folder, _option, _listName, _isExclusive) = (folder, option, $".labs-{list}", isExclusive);
        _save = save ?? (file => OutputFile.WriteAll(folder, [file]));
        if (File.Exists(folder)) throw new InputException($"{folder} can't be created: it is a file; name a folder with {option}");
        if (!File.Exists(PathOf(_listName))) return;
        var lines = Reading(() => File.ReadAllLines(PathOf(_listName))).Select(line => line.Split(' ', 2));
        foreach (var hashes in lines.Where(cells => cells.Length == 2).GroupBy(cells => cells[1], cells => cells[0]))
            _hashes[hashes.Key] = [.. hashes];
    }

    /// <summary>Whether the folder exists without a list, as it does if the user or an earlier release has created it.</summary>
    public bool LacksList => Directory.Exists(_folder) && !File.Exists(PathOf(_listName));

    /// <summary>Opens a folder that may also contain any other files. Nothing is written.</summary>
    /// <param name="option">The option that names the folder.</param>
    /// <param name="list">The end of the list's name. It must differ from that of any other command, which may get the same folder.</param>
    /// <param name="save">Writes one file into the folder, and creates its subfolders; null for <see cref="OutputFile"/>.</param>
    /// <exception cref="InputException">The path is that of a file, or the list can't be read.</exception>
    public static OwnedFolder Shared(UserPath folder, string option, string list, Action<SourceFile>? save = null) =>
        new(folder, option, list, isExclusive: false, save);

    /// <summary>Takes those of the files for the command's own that the folder has with this content.</summary>
    public void Adopt(IEnumerable<SourceFile> files) => Reading(() =>
    {
        foreach (var file in files.Where(HasContentOf)) _hashes[file.Path] = [HashOf(file)];
    });

    /// <summary>Says what the folder has in the place of a file that the command wants to write.</summary>
    public Occupant OccupantOf(SourceFile file) => Reading(() =>
    {
        if (ObstacleTo(file) is not { } obstacle) return Occupant.None;
        if (obstacle != file.Path || !IsPlainFile(obstacle) || !_hashes.TryGetValue(obstacle, out string[]? hashes))
            return Occupant.Unknown;

        return hashes.SequenceEqual([HashOf(file)]) ? Occupant.EditOfSameFile : Occupant.EditOfOlderFile;
    });

    /// <summary>Refuses to go on if one of the files would take the place of a user's file.</summary>
    /// <exception cref="InputException">There is such a file.</exception>
    public void CheckRoomFor(IEnumerable<SourceFile> files)
    {
        const int NamesMax = 3;
        string[] taken = Reading(() => files.Select(ObstacleTo).OfType<string>().Distinct().ToArray());
        if (taken.Length == 0) return;
        string names = string.Join(", ", taken.Take(NamesMax).Select(path => PathOf(path).Shown))
            + (taken.Length > NamesMax ? $" and {taken.Length - NamesMax} more" : "");
        string them = taken.Length == 1 ? "it" : "them";
        string fix = $"move {them} away, or name another folder with {_option}";
        throw new InputException(_isExclusive || taken.All(_hashes.ContainsKey)
            ? $"{names} would be overwritten, but you have added or edited {them}; {fix}"
            : $"{names} would be overwritten, but Labs has no record of writing {them}; {fix}. You can also delete what a release before 1.21.0 wrote, unless you have edited it");
    }

    /// <summary>Renames whatever keeps a file from being written; returns null if nothing does. I/O errors are passed on.</summary>
    public MovedFile? MakeRoomFor(SourceFile file) => ObstacleTo(file) is { } obstacle ? MoveAside(obstacle) : null;

    /// <summary>Renames a file or folder; returns null if it doesn't exist. I/O errors are passed on.</summary>
    public MovedFile? MoveAside(string path) =>
        Path.Exists(PathOf(path)) ? MovedFile.Move(PathOf(path), isEdited: IsListed(path)) : null;

    /// <summary>Whether the command has written a file, which may have been edited since.</summary>
    public bool IsListed(string path) => _hashes.ContainsKey(path);

    /// <summary>Whether the command has written a file, and nobody has edited it since.</summary>
    public bool IsOwn(string path) =>
        _hashes.TryGetValue(path, out string[]? hashes) && IsPlainFile(path) && hashes.Contains(HashOf(Read(path)));

    /// <summary>Replaces all files of earlier runs. Call <see cref="CheckRoomFor"/> first.</summary>
    public void Replace(IReadOnlyList<SourceFile> files) => Write(files, replaces: _ => true);

    /// <summary>Writes the files, except those whose place has an <see cref="Occupant"/>.</summary>
    /// <param name="replaces">Selects by path the files of earlier runs that are deleted unless they are written again; null to keep
    /// all.</param>
    /// <exception cref="InputException">A file can't be written.</exception>
    public void Write(IReadOnlyList<SourceFile> files, Func<string, bool>? replaces = null)
    {
        OutputFile.CreateFolder(_folder);
        InputException.WrapFileErrors($"{_folder} can't be written", () =>
        {
            string[] paths = [.. files.Select(file => file.Path)];
            string[] obsolete = [.. _hashes.Keys.Where(path => replaces?.Invoke(path) == true).Except(paths)];
            foreach (string path in obsolete.Where(IsOwn)) Delete(path);
            foreach (string path in obsolete.Concat(paths).Where(path => !File.Exists(PathOf(path)))) _hashes.Remove(path);

            var written = files.Where(file => ObstacleTo(file) is null).Select(file => (File: file, Hash: HashOf(file))).ToList();
            // The list accepts both contents first, so that an interruption leaves no file that looks edited.
            foreach (var (file, hash) in written) _hashes[file.Path] = [.. _hashes.GetValueOrDefault(file.Path, []).Union([hash])];
            SaveList();
            foreach (var (file, _) in written) SaveIfChanged(file);
            foreach (var (file, hash) in written) _hashes[file.Path] = [hash];
            SaveList();
        });
    }

    /// <summary>Reads one of the folder's files.</summary>
    public SourceFile Read(string path) =>
        // A pipe has the length 0, and reading it would block.
        new(path, Reading(() => LengthOf(path) == 0 ? [] : File.ReadAllBytes(PathOf(path))));

    // The folders of 'labs copies' are exclusive, and the manual tells instructors to remove '$' and '@' from its sources for JPlag. So in
    // such a folder, that doesn't count as an edit.
    private string HashOf(SourceFile file) => SourceHash.Of([_isExclusive ? WithoutMarksOfStrings(file) : file]);

    private static SourceFile WithoutMarksOfStrings(SourceFile file)
    {
        ReadOnlySpan<byte> content = file.Content;
        byte[] kept = new byte[content.Length - content.CountAny("$@"u8)];
        using var stream = new MemoryStream(kept);
        foreach (var between in content.SplitAny("$@"u8)) stream.Write(content[between]);
        return file with { Content = kept };
    }

    private UserPath PathOf(string path) => _folder.Combine(path.Split('/'));

    // Returns the path of the user's entry that keeps a file from being written; null if there is none. The entry is in the place of the
    // file itself, or of one of its folders.
    private string? ObstacleTo(SourceFile file)
    {
        string[] names = file.Path.Split('/');
        foreach (string path in Enumerable.Range(1, names.Length).Select(count => string.Join('/', names[..count])))
        {
            if (!Path.Exists(PathOf(path))) return null;
            bool fits = path == file.Path ? HasContentOf(file) : new DirectoryInfo(PathOf(path)) is { Exists: true, LinkTarget: null };
            if (!fits) return IsOwn(path) ? null : path;
        }

        return null;
    }

    // The lengths are compared first, because a user's file may be too large to read. Other line endings can at most double the length.
    private bool HasContentOf(SourceFile file) => IsPlainFile(file.Path) && LengthOf(file.Path) <= 2L * file.Content.Length
        && HashOf(Read(file.Path)) == HashOf(file);

    private long LengthOf(string path) => new FileInfo(PathOf(path)).Length;

    private void SaveIfChanged(SourceFile file)
    {
        bool isPresent = File.Exists(PathOf(file.Path)) && LengthOf(file.Path) == file.Content.Length
            && Read(file.Path).Content.AsSpan().SequenceEqual(file.Content);
        if (!isPresent) _save(file);
    }

    // Whether the path leads to a file inside the folder, without passing a link. A damaged list may have any path.
    private bool IsPlainFile(string path) => File.Exists(PathOf(path)) && RealPath.IsIn(PathOf(path), _folder)
        && RealPath.Of(PathOf(path)) == Path.Combine([RealPath.Of(_folder), .. path.Split('/')]);

    private void Delete(string path)
    {
        File.Delete(PathOf(path));
        // Another tool would take an empty folder for a submission.
        for (string? parent = Path.GetDirectoryName(path); parent is [_, ..]; parent = Path.GetDirectoryName(parent))
        {
            if (Directory.EnumerateFileSystemEntries(PathOf(parent)).Any()) break;
            Folders.DeleteEmpty(PathOf(parent));
        }
    }

    private void SaveList() => SaveIfChanged(new(
        _listName, Encoding.UTF8.GetBytes(string.Concat(_hashes.SelectMany(file => file.Value, (file, hash) => $"{hash} {file.Key}\n")))));

    private T Reading<T>(Func<T> read) => InputException.WrapFileErrors($"{_folder} can't be read", read);

    private void Reading(Action read) => InputException.WrapFileErrors($"{_folder} can't be read", read);
}

/// <summary>What an <see cref="OwnedFolder"/> has in the place of a file that a command wants to write.</summary>
internal enum Occupant
{
    /// <summary>Nothing that could be lost.</summary>
    None,

    /// <summary>The user's edit of a file that had the same content as the new one.</summary>
    EditOfSameFile,

    /// <summary>The user's edit of a file that had another content than the new one.</summary>
    EditOfOlderFile,

    /// <summary>Something that the list doesn't have: a file, folder or link of the user, or a file of an earlier release.</summary>
    Unknown,
}
