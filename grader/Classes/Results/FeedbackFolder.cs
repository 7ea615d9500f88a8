using System.IO.Compression;
using Labs.Grader.Files;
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
/// <para>Instructors may edit reports. <see cref="OwnedFolder"/> keeps such a file, and all other files are still written. If the
/// edited report is out of date, Canvas's archive gets the new report instead, so that no student is told an old score.</para>
/// </remarks>
/// <param name="results">The results folder, from which the pictures of failed trials are copied.</param>
internal sealed class FeedbackFolder(UserPath folder, ResultsFolder results, Roster roster)
{
    /// <summary>The name of the archive for Canvas.</summary>
    public const string CanvasArchiveName = "canvas-comments.zip";

    /// <summary>The name of the report in Markdown, which each submission's subfolder has.</summary>
    public const string MarkdownName = "report.md";

    // Pictures are large, so only this many submissions' files are in memory at a time.
    private const int ChunkSize = 50;

    // A fixed date makes the archive reproducible.
    private static readonly DateTimeOffset Epoch = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly OwnedFolder _owned = OwnedFolder.Shared(folder, "--feedback", list: "feedback");

    public UserPath Folder => folder;

    /// <summary>In a folder from a release that kept no list of its files, finds the files that nobody has edited.</summary>
    /// <param name="candidates">The sets of reports that the folder's last run may have written. They are enumerated only if the folder has
    /// no list.</param>
    public void Recognize(IEnumerable<IReadOnlyList<(GradedSubmission Row, StudentReport Report)>> candidates)
    {
        if (!_owned.LacksList) return;
        foreach (var reports in candidates)
        {
            var canvas = new CanvasComments([.. reports.Select(one => one.Row)], roster);
            List<SourceFile> comments = [];
            foreach (var (row, report) in reports)
            {
                var files = FilesOf(row, report);
                _owned.Adopt(files);
                // Those releases sent the Markdown report under any name.
                if (canvas.CommentFileFor(row) is { } download) comments.Add(CommentOf(download, files, single: MarkdownIn(files)));
            }

            _owned.Adopt(ArchiveOf(comments));
        }
    }

    /// <summary>Writes the reports, and returns the messages for the instructor.</summary>
    /// <returns>The notes say where the reports are, and whom they won't reach. The warnings name the outdated files.</returns>
    /// <exception cref="InputException">A file can't be written.</exception>
    public (string[] Notes, string[] Warnings) Write(IReadOnlyList<(GradedSubmission Row, StudentReport Report)> reports) =>
        InputException.WrapFileErrors($"{folder} can't be written", () =>
        {
            GradedSubmission[] rows = [.. reports.Select(one => one.Row)];
            HashSet<string> edited = [];
            var canvas = new CanvasComments(rows, roster) { IsEdited = row => edited.Contains(row.Submission.Name) };
            // Moodle delivers a subfolder to the account that uploaded the work. Write no report if that account may not belong to a
            // student who gets the points, and delete the report of an earlier run.
            var misaddressed = rows.Where(row => MoodleFeedback.MayReachOthers(row, roster)).ToList();
            Dictionary<string, Occupant> occupants = [];
            List<SourceFile> comments = [];
            foreach (var chunk in reports.Chunk(ChunkSize))
            {
                var subfolders = chunk.Where(one => !misaddressed.Contains(one.Row))
                    .Select(one => (one.Row, one.Report, Files: FilesOf(one.Row, one.Report))).ToList();
                Replace(chunk.Select(one => one.Row.Submission.Name), [.. subfolders.SelectMany(one => one.Files)], occupants);
                foreach (var (row, report, files) in subfolders)
                {
                    foreach (var file in files.Where(file => HasCurrentEdit(file) && !HasScoreAndRemarks(file, row, report)))
                        occupants[file.Path] = Occupant.EditOfOlderFile;
                    if (files.Any(HasCurrentEdit)) edited.Add(row.Submission.Name);
                    // A comment must be named like a file in Canvas's download. There is no such file if no name would safely reach the
                    // authors.
                    if (canvas.CommentFileFor(row) is not { } download) continue;
                    SourceFile[] current = [.. files.Select(file => HasCurrentEdit(file) ? _owned.Read(file.Path) : file)];
                    var single = HasCurrentEdit(MarkdownIn(files)) ? MarkdownIn(current) : SubmissionFolder.TextOf(report);
                    comments.Add(CommentOf(download, current, single));
                }
            }

            Replace([CanvasArchiveName], ArchiveOf(comments), occupants);
            // Note this folder in the results folder, so that a later run can warn the instructor when these reports have become stale.
            new OutputLog(results).RecordFeedbackFolder(folder);
            var kept = new KeptFeedback(folder, occupants);
            int archived = occupants.GetValueOrDefault(CanvasArchiveName) == Occupant.None ? comments.Count : 0;
            string[] notes = [.. Notes(rows, misaddressed, canvas, archived), .. kept.Notes()];
            return (notes, kept.Warnings(isArchiveNew: archived > 0).ToArray());

            bool HasCurrentEdit(SourceFile file) => occupants[file.Path] == Occupant.EditOfSameFile;
        });

    // Replaces some entries at the top of the folder, and adds to 'occupants' what was found in the place of each file.
    private void Replace(IEnumerable<string> entries, IReadOnlyList<SourceFile> files, Dictionary<string, Occupant> occupants)
    {
        foreach (var file in files) occupants[file.Path] = _owned.OccupantOf(file);
        var replaced = entries.ToHashSet();
        _owned.Write(files, replaces: path => replaced.Contains(path.Split('/')[0]));
    }

    // Whether the instructor's edit of a file still has the lines with the score and the remarks. The list of written files can't show
    // that: the edit may have begun with an older copy, or may have changed the score.
    private bool HasScoreAndRemarks(SourceFile unedited, GradedSubmission row, StudentReport report)
    {
        var blank = FilesOf(row, report with { FinalPoints = "", InstructorRemarks = [] }).Single(file => file.Path == unedited.Path);
        string edited = _owned.Read(unedited.Path).Text();
        return unedited.Text().Split('\n').Except(blank.Text().Split('\n'))
            .All(line => edited.Contains(line.Trim(), StringComparison.Ordinal));
    }

    private string[] Notes(GradedSubmission[] rows, List<GradedSubmission> misaddressed, CanvasComments canvas, int archived)
    {
        string archive = archived == 0 ? "" : $" {folder.Combine(CanvasArchiveName)} has those for Canvas: {archived}.";
        return
        [
            $"Reports to hand back in {folder}: {rows.Length - misaddressed.Count}.{archive}",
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
    }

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

    // Builds the files of one submission's subfolder, with paths that are relative to the feedback folder.
    private SourceFile[] FilesOf(GradedSubmission row, StudentReport report)
    {
        // This maps a scenario's name to its picture's path.
        var pictures = report.FilterPictures(results.FolderOf(row.Submission).PicturesOf(report.Result));
        var withLocalPictures =
            report with { Pictures = pictures.ToDictionary(picture => picture.Key, picture => Path.GetFileName(picture.Value)) };
        SourceFile[] files =
        [
            .. pictures.Values.Distinct().Select(picture => new SourceFile(Path.GetFileName(picture), InputFile.Read(picture))),
            SourceFile.WrittenBy(MarkdownName, stream => MarkdownFile.Write(stream, withLocalPictures)),
            SourceFile.WrittenBy("report.html", stream => HtmlFile.Write(stream, withLocalPictures)),
        ];
        return [.. files.OrderBy(file => file.Path, StringComparer.Ordinal).Select(file => file.UnderFolder(row.Submission.Name))];
    }

    // Canvas matches a comment to the student's file by name, so the comment has that file's extension. A '.zip' must therefore really be
    // an archive. Under any other name, the comment is a single file, which nothing will render.
    private static SourceFile CommentOf(CanvasFileName download, SourceFile[] subfolder, SourceFile single) =>
        download.FileName.EndsWith(".zip", StringComparison.OrdinalIgnoreCase)
            ? Zip(download.Name, subfolder.Select(file => file with { Path = Path.GetFileName(file.Path) }))
            : single with { Path = download.Name };

    private static SourceFile MarkdownIn(SourceFile[] subfolder) => subfolder.Single(file => Path.GetFileName(file.Path) == MarkdownName);

    private static SourceFile[] ArchiveOf(List<SourceFile> comments) => comments.Count == 0 ? [] : [Zip(CanvasArchiveName, comments)];

    private static SourceFile Zip(string path, IEnumerable<SourceFile> files) => SourceFile.WrittenBy(path, archive =>
    {
        using var zip = new ZipArchive(archive, ZipArchiveMode.Create, leaveOpen: true);
        foreach (var file in files)
        {
            var entry = zip.CreateEntry(file.Path);
            entry.LastWriteTime = Epoch;
            using var stream = entry.Open();
            stream.Write(file.Content);
        }
    });
}
