namespace Labs.Grader.Classes;

/// <summary>Reads a download in which each folder, archive or Git clone is one submission, named after its author, such as <c>alice.zip</c>
/// or <c>cs1-raft-alice</c>.</summary>
/// <remarks>It also reads the entries that another platform's reader leaves over, such as an archive that the instructor has added by hand.
/// <see cref="NamePatterns"/> compares all names to find the text around the author, such as <c>cs1-raft-</c>.</remarks>
internal sealed record FolderPlatform(string Name, string Title, string Example) : Platform(Name, Title, Example)
{
    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        // A container is a folder or an archive, and its stem is its name without an archive's extension.
        ClassEntry[] containers = [.. entries.Where(entry => entry.IsContainer)];
        var patterns = new NamePatterns([.. containers.Select(entry => entry.NameWithoutArchiveEnding)], settings.Roster, settings.Lab);
        var uploads = containers.Select(entry =>
            UploadOf(entry, entry.NameWithoutArchiveEnding, patterns.AuthorIn(entry.NameWithoutArchiveEnding))).ToList();
        if (containers.Length == entries.Count) return uploads;

        // Any other file, such as 'alice.bundle', may be all that a student has submitted, and must then not be overlooked. So it becomes a
        // submission if its name matches exactly one student on the roster, and that student has no folder or archive.
        var studentsWithContainer = uploads.SelectMany(upload => settings.Roster.Index.Find(upload.Authors[0]).Candidates).ToHashSet();
        var patternsOfAllEntries =
            new NamePatterns([.. entries.Select(entry => entry.NameWithoutExtension)], settings.Roster, settings.Lab);
        return uploads.Concat(
            from entry in entries
            let author = patternsOfAllEntries.AuthorIn(entry.NameWithoutExtension)
            where !entry.IsContainer && settings.Roster.Index.Find(Person.FromNameOrId(author)).Candidates is [var known]
                && !studentsWithContainer.Contains(known)
            select UploadOf(entry, entry.NameWithoutExtension, author));

        // Uploads with the same key form one submission. The path as the key makes each entry a separate submission, and the slash keeps
        // the key apart from those of other platforms.
        static Upload UploadOf(ClassEntry entry, string name, string author) =>
            new(entry, name, [Person.FromNameOrId(author)]) { Key = entry.Path + "/" + entry.IsFolder };
    }
}
