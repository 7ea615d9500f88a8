namespace Labs.Grader.Classes;

/// <summary>Gradescope's <i>Export Submissions</i>: numbered folders, and a file with their authors and times.</summary>
internal sealed record GradescopePlatform() : Platform("gradescope", "an export from Gradescope", GradescopeMetadata.FileName)
{
    /// <inheritdoc/>
    public override string IndexName => GradescopeMetadata.FileName;

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        // If the class comes in several exports, such as one for each section, each has its own index.
        var listed = entries.Where(IsIndex).SelectMany(index => GradescopeMetadata.Read(index.File))
            .DistinctBy(submission => submission.Folder).ToList();
        var names = new GradescopeNames(settings).Of([.. listed.Select(submission => (submission.Folder, submission.Authors))]);
        var named = entries.Where(entry => !IsIndex(entry)).ToLookup(entry => entry.Stem);
        foreach (var (folder, authors, at) in listed)
        {
            var missing = new ClassEntry(folder, folder, IsFolder: true, Files: []);
            var upload = new Upload(missing, names[folder], authors.Count > 0 ? authors : [Person.Called(folder)])
            {
                Key = folder,
                At = at,
            };
            if (!named.Contains(folder)) yield return upload with { Doubt = $"is in {IndexName}, but the export has no files for it" };
            foreach (var entry in named[folder]) yield return upload with { Entry = entry };
        }
    }

    /// <inheritdoc/>
    protected override int Evidence(IReadOnlyList<ClassEntry> entries, ImportSettings settings) => entries.Any(IsIndex) ? entries.Count : 0;

    private bool IsIndex(ClassEntry entry) => entry is { IsFolder: false, IsLink: false } && entry.Name == IndexName;
}
