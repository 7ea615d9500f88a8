namespace Labs.Grader.Classes;

/// <summary>Folders, archives or clones that are named after their authors, such as <c>alice.zip</c> or <c>cs1-raft-alice</c>.</summary>
internal sealed record FolderPlatform(string Name, string Title, string Example) : Platform(Name, Title, Example)
{
    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        ClassEntry[] containers = [.. entries.Where(entry => entry.IsContainer)];
        var patterns = new NamePatterns([.. containers.Select(entry => entry.Stem)], settings.Roster, settings.Lab);
        var uploads = containers.Select(entry => UploadOf(entry, entry.Stem, patterns.AuthorIn(entry.Stem))).ToList();
        if (containers.Length == entries.Count) return uploads;

        // A single file such as 'alice.bundle' may be all that a student has handed in.
        var authors = uploads.SelectMany(upload => settings.Roster.Index.Find(upload.Authors[0]).Rows).ToHashSet();
        var ofAll = new NamePatterns([.. entries.Select(entry => entry.BareName)], settings.Roster, settings.Lab);
        return uploads.Concat(
            from entry in entries
            let author = ofAll.AuthorIn(entry.BareName)
            where !entry.IsContainer && settings.Roster.Index.Find(Person.Called(author)).Rows is [var known] && !authors.Contains(known)
            select UploadOf(entry, entry.BareName, author));

        // The key is the path, so each entry is a separate submission. The slash keeps it apart from a platform's keys.
        static Upload UploadOf(ClassEntry entry, string name, string author) =>
            new(entry, name, [Person.Called(author)]) { Key = entry.Path + "/" + entry.IsFolder };
    }
}
