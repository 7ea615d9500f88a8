using System.IO.Compression;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A folder with the reports for students, which contains nothing that only instructors may see.</summary>
/// <remarks>It has a subfolder to push to each student's repository, and an archive that attaches the reports in Canvas.</remarks>
/// <param name="results">The results, which have the pictures.</param>
internal sealed class FeedbackFolder(UserPath folder, ResultsFolder results)
{
    /// <summary>The name of the archive for Canvas.</summary>
    public const string CommentsName = "canvas-comments.zip";

    // A fixed date makes the archive reproducible.
    private static readonly DateTimeOffset Epoch = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Writes the report of each submission, and returns the lines that say where they are.</summary>
    /// <exception cref="InputException">A file can't be written, or the folder contains something else.</exception>
    public string[] Write(IReadOnlyList<(GradedSubmission Row, StudentReport Report)> reports, Roster roster) =>
        InputException.OnFileError<string[]>($"{folder} can't be written", () =>
        {
            Directory.CreateDirectory(folder);
            GradedSubmission[] rows = [.. reports.Select(one => one.Row)];
            var canvas = new CanvasComments(rows, roster);
            var comments = new List<(string, byte[])>();
            var misaddressed = rows.Where(row => MoodleFeedback.MayReachOthers(row, roster)).ToList();
            foreach (var (row, report) in reports)
            {
                DeleteOld(folder.Combine(row.Submission.Name));
                if (misaddressed.Contains(row)) continue;
                var files = Write(row.Submission, report, report.Visible(results.Of(row.Submission).PicturesOf(report.Result)));
                if (canvas.AddressOf(row) is { } download) comments.Add((download.Name, CommentOf(download, files)));
            }

            if (comments.Count > 0) File.WriteAllBytes(folder.Combine(CommentsName), Zip(comments));
            else File.Delete(folder.Combine(CommentsName));
            new BatchOutputs(results).AddFeedback(folder);
            string archive = comments.Count == 0 ? "" : $" {folder.Combine(CommentsName)} has those for Canvas: {comments.Count}.";
            return
            [
                $"Reports to hand back in {folder}: {reports.Count - misaddressed.Count}.{archive}",
                .. NoteOnUnreached($"{CommentsName} has no report for these students", canvas.Unreached()),
                .. NoteOnUnreached("Moodle would skip these students because of their folders' names", MoodleFeedback.Unreached(rows)),
                .. NoteOnUnreached(
                    $"{folder} has no report for these students, because Moodle would give it to the account that uploaded the work",
                    misaddressed.SelectMany(row => row.NamesExcept([])),
                    $"report.txt from their folders in {results.Folder}"),
                .. NameList.Note(
                    "A team's report doesn't show a member's own adjustment or excuse, so tell these students yourself",
                    rows.SelectMany(WithPrivateChanges)),
            ];
        });

    /// <summary>Lists the names of the submissions that have a report in the folder, from this run or an earlier one.</summary>
    public IEnumerable<string> Reported() => new DirectoryInfo(folder).EnumerateDirectories().Select(own => own.Name)
        .Where(name => File.Exists(folder.Combine(name, "report.md"))).Order(StringComparer.Ordinal);

    private static IEnumerable<string> WithPrivateChanges(GradedSubmission row) =>
        from grade in row.Grades
        where row.TeamGrade is { } team
            && (grade.State != team.State || grade.Recipient.Adjustments.Count > team.Recipient.Adjustments.Count)
        select grade.Recipient.Name;

    // The list is never shortened, because the instructor needs each name.
    private static IEnumerable<string> NoteOnUnreached(string problem, IEnumerable<string> students, string what = "their folders")
    {
        string names = string.Join("; ", students.Select(name => PlainText.Line(name)));
        return names.Length == 0 ? [] : [$"{problem}, so send them {what} yourself: {names}."];
    }

    private List<string> Write(ClassSubmission submission, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        var own = folder.Combine(submission.Name);
        Directory.CreateDirectory(own);
        var named = report with { Pictures = pictures.ToDictionary(picture => picture.Key, picture => Path.GetFileName(picture.Value)) };
        foreach (string picture in pictures.Values.Distinct()) File.Copy(picture, Path.Combine(own, Path.GetFileName(picture)));
        using (var file = File.Create(Path.Combine(own, "report.md"))) MarkdownFile.Write(file, named);
        using (var file = File.Create(Path.Combine(own, "report.html"))) HtmlFile.Write(file, named);
        return [.. Directory.EnumerateFiles(own).Order(StringComparer.Ordinal)];
    }

    // The folder could be the one with the submissions or the results.
    private static void DeleteOld(UserPath own)
    {
        if (!Directory.Exists(own)) return;
        var names = new DirectoryInfo(own).EnumerateFileSystemInfos().Select(entry => entry.Name).Order(StringComparer.Ordinal);
        if (names.FirstOrDefault(name => !IsFeedback(name)) is { } other)
            throw new InputException($"{own} contains {PlainText.Line(other)}, which is not a report; choose another folder with --feedback");
        Folders.Delete(own);
    }

    private static bool IsFeedback(string name) =>
        name.StartsWith("picture-", StringComparison.Ordinal) || name is "report.md" or "report.html" || Litter.Is(name);

    // Canvas matches a comment to the student's file by its name, so the comment on an archive must be an archive.
    private static byte[] CommentOf(CanvasDownload download, List<string> files) =>
        download.FileName.EndsWith(".zip", StringComparison.OrdinalIgnoreCase)
            ? Zip(files.Select(file => (Path.GetFileName(file), File.ReadAllBytes(file))))
            : File.ReadAllBytes(files.Single(file => Path.GetFileName(file) == "report.md"));

    private static byte[] Zip(IEnumerable<(string Name, byte[] Content)> files)
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach (var (name, content) in files)
            {
                var entry = zip.CreateEntry(name);
                entry.LastWriteTime = Epoch;
                using var stream = entry.Open();
                stream.Write(content);
            }
        }

        return bytes.ToArray();
    }
}
