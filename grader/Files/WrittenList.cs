namespace Labs.Grader.Files;

/// <summary>A hidden file that lists everything that a command has ever written to some place, so that it can tell its own text from a
/// user's.</summary>
/// <remarks>Add an entry before writing what it stands for. No entry is ever removed, so nothing looks edited after an interruption, or
/// after an editor has saved an older state again. Entries are single lines, whose case doesn't matter. I/O errors are passed on.</remarks>
internal sealed class WrittenList(string path)
{
    private readonly HashSet<string> _entries = new(File.Exists(path) ? File.ReadLines(path) : [], StringComparer.OrdinalIgnoreCase);

    public bool Exists => File.Exists(path);

    public bool Contains(string entry) => _entries.Contains(entry);

    /// <summary>Adds the entries that are new. This creates the file and its folder, even if there are none.</summary>
    public void Add(IEnumerable<string> entries)
    {
        string[] added = [.. entries.Where(_entries.Add)];
        if (added.Length == 0 && Exists) return;
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.AppendAllText(path, string.Concat(added.Select(entry => $"{entry}\n")));
    }
}
