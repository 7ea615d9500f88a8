using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Tells the instructor about the files in a <see cref="FeedbackFolder"/> that a batch has left as they were, because students
/// would get them with the new reports.</summary>
/// <param name="occupants">The path of each file of the new feedback, with what the batch has found in its place.</param>
internal sealed class KeptFeedback(UserPath folder, IReadOnlyDictionary<string, Occupant> occupants)
{
    /// <summary>Names the files that need no action.</summary>
    public IEnumerable<string> Notes() =>
    [
        .. NameList.SentenceIfAny("These files keep your edits, and are still current", PathsWith(Occupant.EditOfSameFile)),
        .. NameList.SentenceIfAny("The students' folders also contain these files, which are not part of the reports", OtherFiles()),
    ];

    /// <summary>Names the files that must not be handed back as they are.</summary>
    /// <param name="isArchiveNew">Whether the batch has written the archive for Canvas.</param>
    public IEnumerable<string> Warnings(bool isArchiveNew)
    {
        // This list is never shortened, because the instructor must look at each of these files.
        string outdated = string.Join("; ", PathsWith(Occupant.EditOfOlderFile).Select(path => PlainText.Line(path)));
        string archive = isArchiveNew ? $" {FeedbackFolder.CanvasArchiveName} has the new reports, without these edits." : "";
        if (outdated.Length > 0)
            yield return $"These files in {folder} keep your edits, and are now out of date: {outdated}. Move them away, and run the batch again. To keep a remark in a report, write it under 'remark' in {ResultsLayout.Adjustments}.{archive}";

        if (NameList.JoinShortened(PathsWith(Occupant.Unknown)) is [_, ..] unknown)
            yield return $"These files in {folder} were not replaced, and may be out of date: {unknown}. Labs can't tell whether you have written or edited them. Move or delete them, or name another folder with --feedback, and run the batch again.";

        var old = Subfolders().Where(name => !HasNewReport(name) && ContainsReport(name));
        string problem = $"These folders in {folder} have old reports, so delete them before you return the feedback";
        foreach (string warning in NameList.SentenceIfAny(problem, old)) yield return warning;
    }

    private IEnumerable<string> PathsWith(Occupant occupant) =>
        occupants.Where(file => file.Value == occupant).Select(file => file.Key).Order(StringComparer.Ordinal);

    private IEnumerable<string> OtherFiles() => Subfolders().Where(HasNewReport)
        .SelectMany(name => new DirectoryInfo(folder.Combine(name)).EnumerateFileSystemInfos(), (name, entry) => $"{name}/{entry.Name}")
        .Where(path => !occupants.ContainsKey(path) && !JunkFiles.IsJunk(path)).Order(StringComparer.Ordinal);

    private bool HasNewReport(string subfolder) => occupants.ContainsKey($"{subfolder}/{FeedbackFolder.MarkdownName}");

    // The default options skip a folder that can't be read, which may be anybody's.
    private bool ContainsReport(string subfolder) =>
        Directory.EnumerateFiles(folder.Combine(subfolder), "report.*", new EnumerationOptions())
            .Any(file => Path.GetExtension(file) is ".md" or ".html");

    private IEnumerable<string> Subfolders() =>
        new DirectoryInfo(folder).EnumerateDirectories().Select(child => child.Name).Order(StringComparer.Ordinal);
}
