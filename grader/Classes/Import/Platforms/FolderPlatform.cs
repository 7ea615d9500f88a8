namespace Labs.Grader.Classes;

/// <summary>Reads a download in which each folder, archive or Git clone is one submission, named after its author, such as <c>alice.zip</c>
/// or <c>cs1-raft-alice</c>.</summary>
/// <remarks>A <i>download</i> is the folder or archive with the work of a whole class, and its <i>entries</i> are the files and folders at
/// its top. This class also reads the entries that don't fit a learning platform's naming scheme, such as an archive that the instructor
/// has added to a download from Canvas. <see cref="NamePatterns"/> compares all names to find the text around the author, such as
/// <c>cs1-raft-</c>.</remarks>
internal sealed record FolderPlatform(string Name, string Title, string Example) : Platform(Name, Title, Example)
{
    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        // A container is a folder or an archive. Each becomes a submission, even if its name matches no student.
        ClassEntry[] containers = [.. entries.Where(entry => entry.IsContainer)];
        var patterns = new NamePatterns([.. containers.Select(entry => entry.NameWithoutArchiveEnding)], settings.Roster, settings.Lab);
        var uploads = containers.Select(entry =>
            UploadOf(entry, entry.NameWithoutArchiveEnding, patterns.AuthorIn(entry.NameWithoutArchiveEnding))).ToList();
        if (containers.Length == entries.Count) return uploads;

        // Any other file, such as 'alice.bundle', may be all that a student has submitted, and must then not be overlooked. So it becomes a
        // submission if its name matches exactly one student on the roster, and that student has no folder or archive. The remaining files
        // are skipped here, and reported as left out.
        var studentsWithContainer = uploads.SelectMany(upload => settings.Roster.Index.Find(upload.Authors[0]).Candidates).ToHashSet();

        // NamePatterns finds authors only in the names that it was built from, so the other files need a new instance.
        var patternsOfAllEntries =
            new NamePatterns([.. entries.Select(entry => entry.NameWithoutExtension)], settings.Roster, settings.Lab);
        return uploads.Concat(
            from entry in entries
            let author = patternsOfAllEntries.AuthorIn(entry.NameWithoutExtension)
            where !entry.IsContainer && settings.Roster.Index.Find(Person.FromNameOrId(author)).Candidates is [var student]
                && !studentsWithContainer.Contains(student)
            select UploadOf(entry, entry.NameWithoutExtension, author));

        // Uploads with the same key form one submission, so the path as the key makes each entry a separate submission. IsFolder tells
        // apart a file and a folder that have the same path in an archive. The slash keeps the key apart from other platforms' keys.
        static Upload UploadOf(ClassEntry entry, string name, string author) =>
            new(entry, Submission: name, Authors: [Person.FromNameOrId(author)]) { Key = entry.Path + "/" + entry.IsFolder };
    }
}
