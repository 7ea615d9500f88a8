namespace Labs.Grader.Classes;

/// <summary>Reads the download that Gradescope's <i>Export Submissions</i> makes of a class.</summary>
/// <remarks>The folders are only numbered, as in <c>submission_7</c>. Their authors and submission times are in an index file, which
/// <see cref="GradescopeMetadata"/> parses. The numbers change with each upload, so <see cref="GradescopeNames"/> chooses stable
/// names.</remarks>
internal sealed record GradescopePlatform()
    : Platform(Name: "gradescope", Title: "an export from Gradescope", Example: GradescopeMetadata.FileName)
{
    /// <inheritdoc/>
    public override string IndexName => GradescopeMetadata.FileName;

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        // If the class comes in several exports, such as one for each section, each has its own index.
        var listed = entries.Where(IsIndex).SelectMany(index => GradescopeMetadata.Read(index.File))
            .DistinctBy(submission => submission.Folder).ToList();
        var names = new GradescopeNames(settings).NamesByFolder([.. listed.Select(submission => (submission.Folder, submission.Authors))]);
        var entriesByFolder = entries.Where(entry => !IsIndex(entry)).ToLookup(entry => entry.NameWithoutArchiveEnding);
        foreach (var (folder, authors, at) in listed)
        {
            // The upload is a template, whose placeholder is replaced by each real file or folder below. If the export lacks the listed
            // folder, the placeholder stays, and the Doubt makes the grader ask the instructor.
            var placeholder = new ClassEntry(Name: folder, Path: folder, IsFolder: true, Files: []);
            var upload = new Upload(placeholder, Submission: names[folder], authors.Count > 0 ? authors : [Person.FromNameOrId(folder)])
            {
                Key = folder,
                At = at,
            };
            if (!entriesByFolder.Contains(folder))
                yield return upload with { Doubt = $"is in {IndexName}, but the export has no files for it" };
            foreach (var entry in entriesByFolder[folder]) yield return upload with { Entry = entry };
        }
    }

    /// <inheritdoc/>
    /// <remarks>The index file is conclusive, so if it is there, every entry counts as evidence.</remarks>
    protected override int CountRecognized(IReadOnlyList<ClassEntry> entries, ImportSettings settings) => entries.Any(IsIndex)
        ? entries.Count
        : 0;

    private bool IsIndex(ClassEntry entry) => entry is { IsFolder: false, IsLink: false } && entry.Name == IndexName;
}
