using System.IO.Compression;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Writes the folder of reports that the instructor hands back to the students (<c>--feedback</c>).</summary>
/// <remarks>
/// <para>Each submission gets a subfolder with its report and its <i>pictures</i>, web pages with diagrams of failed trials. The subfolder
/// can be pushed to the student's repository or uploaded to Moodle. For Canvas, the reports are also packed into one archive, whose files
/// Canvas attaches to the submissions as <i>comments</i>.</para>
/// <para>No report may be addressed to the wrong student. And unlike the results folder, this folder must contain nothing that only
/// instructors may see, such as the details of hidden scenarios. <c>MarkdownFile</c> and <c>HtmlFile</c> redact a report's text themselves,
/// but pictures must first pass through <c>FilterPictures</c>.</para>
/// </remarks>
/// <param name="results">The results folder, from which the pictures of failed trials are copied.</param>
internal sealed class FeedbackFolder(UserPath folder, ResultsFolder results)
{
    /// <summary>The name of the archive for Canvas.</summary>
    public const string CanvasArchiveName = "canvas-comments.zip";

    // A fixed date makes the archive reproducible.
    private static readonly DateTimeOffset Epoch = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Writes the reports, and returns messages for the instructor: where the reports are, and whom they won't reach.</summary>
    /// <exception cref="InputException">A file can't be written, or a subfolder contains something other than a report.</exception>
    public string[] Write(IReadOnlyList<(GradedSubmission Row, StudentReport Report)> reports, Roster roster) =>
        InputException.WrapFileErrors<string[]>($"{folder} can't be written", () =>
        {
            Directory.CreateDirectory(folder);
            GradedSubmission[] rows = [.. reports.Select(one => one.Row)];
            var canvas = new CanvasComments(rows, roster);
            var comments = new List<(string, byte[])>();
            // Moodle delivers a subfolder to the account that uploaded the work. Write no report if that account may not belong to a
            // student who gets the points.
            var misaddressed = rows.Where(row => MoodleFeedback.MayReachOthers(row, roster)).ToList();
            foreach (var (row, report) in reports)
            {
                DeleteOldReport(folder.Combine(row.Submission.Name));
                if (misaddressed.Contains(row)) continue;
                var files = Write(
                    row.Submission, report, report.FilterPictures(results.FolderOf(row.Submission).PicturesOf(report.Result)));
                // A comment must be named like a file in Canvas's download. There is no such file if no name would safely reach the
                // authors.
                if (canvas.CommentFileFor(row) is { } download) comments.Add((download.Name, CommentOf(download, files)));
            }

            if (comments.Count > 0) File.WriteAllBytes(folder.Combine(CanvasArchiveName), Zip(comments));
            else File.Delete(folder.Combine(CanvasArchiveName));
            // Note this folder in the results folder, so that a later run can warn the instructor when these reports have become stale.
            new OutputLog(results).RecordFeedbackFolder(folder);
            string archive = comments.Count == 0 ? "" : $" {folder.Combine(CanvasArchiveName)} has those for Canvas: {comments.Count}.";
            return
            [
                $"Reports to hand back in {folder}: {reports.Count - misaddressed.Count}.{archive}",
                .. NoteOnUnreached($"{CanvasArchiveName} has no report for these students", canvas.Unreached()),
                .. NoteOnUnreached("Moodle would skip these students because of their folders' names", MoodleFeedback.Unreached(rows)),
                .. NoteOnUnreached(
                    $"{folder} has no report for these students, because Moodle would give it to the account that uploaded the work",
                    misaddressed.SelectMany(row => row.NamesExcept(leftOut: [])),
                    $"report.txt from their folders in {results.Folder}"),
                .. NameList.SentenceIfAny(
                    "A team's report doesn't show a member's own adjustment or excuse, so tell these students yourself",
                    rows.SelectMany(MembersWithPrivateChanges)),
            ];
        });

    /// <summary>Lists the names of the submissions that have a report in the folder, from this run or an earlier one.</summary>
    public IEnumerable<string> Reported() => new DirectoryInfo(folder).EnumerateDirectories().Select(child => child.Name)
        .Where(name => File.Exists(folder.Combine(name, "report.md"))).Order(StringComparer.Ordinal);

    // Lists the members whose own excuse or adjustment of the score is missing from the team's shared report. That report shows TeamGrade,
    // which has only what applies to every member. An excuse shows up as a different State.
    private static IEnumerable<string> MembersWithPrivateChanges(GradedSubmission row) =>
        from grade in row.Grades
        where row.TeamGrade is { } team
            && (grade.State != team.State || grade.Recipient.Adjustments.Count > team.Recipient.Adjustments.Count)
        select grade.Recipient.Name;

    // Unlike NameList.SentenceIfAny, this never shortens the list, because the instructor must contact every one of these students.
    private static IEnumerable<string> NoteOnUnreached(string problem, IEnumerable<string> students, string what = "their folders")
    {
        string names = string.Join("; ", students.Select(name => PlainText.Line(name)));
        return names.Length == 0 ? [] : [$"{problem}, so send them {what} yourself: {names}."];
    }

    // Writes one submission's subfolder, and returns the paths of its files. 'pictures' maps a scenario's name to its picture's path.
    private List<string> Write(ClassSubmission submission, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        var subfolder = folder.Combine(submission.Name);
        Directory.CreateDirectory(subfolder);
        var withLocalPictures =
            report with { Pictures = pictures.ToDictionary(picture => picture.Key, picture => Path.GetFileName(picture.Value)) };
        foreach (string picture in pictures.Values.Distinct()) File.Copy(picture, Path.Combine(subfolder, Path.GetFileName(picture)));
        using (var file = File.Create(Path.Combine(subfolder, "report.md"))) MarkdownFile.Write(file, withLocalPictures);
        using (var file = File.Create(Path.Combine(subfolder, "report.html"))) HtmlFile.Write(file, withLocalPictures);
        return [.. Directory.EnumerateFiles(subfolder).Order(StringComparer.Ordinal)];
    }

    // By mistake, --feedback may name the folder with the submissions or the results. So refuse to delete anything but a report.
    private static void DeleteOldReport(UserPath subfolder)
    {
        if (!Directory.Exists(subfolder)) return;
        var names = new DirectoryInfo(subfolder).EnumerateFileSystemInfos().Select(entry => entry.Name).Order(StringComparer.Ordinal);
        if (names.FirstOrDefault(name => !IsFeedback(name)) is { } other)
            throw new InputException(
                $"{subfolder} contains {PlainText.Line(other)}, which is not a report; choose another folder with --feedback");
        Folders.Delete(subfolder);
    }

    // The prefix must match FailurePictures.NameOf. Junk is what editors and file managers leave behind.
    private static bool IsFeedback(string name) =>
        name.StartsWith("picture-", StringComparison.Ordinal) || name is "report.md" or "report.html" || JunkFiles.IsJunk(name);

    // Canvas matches a comment to the student's file by name, so the comment has that file's extension. A '.zip' must therefore really be
    // an archive. Under any other name, the comment is just the Markdown report.
    private static byte[] CommentOf(CanvasFileName download, List<string> files) =>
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
