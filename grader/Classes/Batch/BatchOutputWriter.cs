using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Writes the files that an instructor gets from grading a class, and words the messages that go with them.</summary>
/// <remarks>
/// <para>The input is a list of <c>rows</c>, one per submission, each with a result and a grade for each author. The output is a report for
/// each student, an overview page, and two tables. The <i>gradebook</i> is Labs's own table, <c>gradebook.csv</c>. The <i>grade file</i> is
/// the table of a learning platform such as Canvas, and gets only the final scores.</para>
/// <para>To add a message, choose its place by where it should appear:</para>
/// <list type="bullet">
/// <item>At the top of the overview, and on the console even with <c>--quiet</c>: <see cref="Warnings"/>.</item>
/// <item>Under "Check before you upload" in the overview, and on the console, also in a dry run: <see cref="ChecklistNotes"/>.</item>
/// <item>Only on the console, after grading: <c>consoleLines</c> in the public <c>Write</c>. To show such a line at the top of the overview
/// too, also pass it to <see cref="Overview"/>.</item>
/// <item>In a student's report: the report's <c>PolicyNotes</c>.</item>
/// </list>
/// <para>A change must keep two rules. Apart from the preview, files are written only after all grading, so that they come out the same if
/// the batch is killed and resumed. And a grade that lacks the instructor's hidden scenarios is <i>incomplete</i>, and must not reach the
/// platform. <c>request.MissingPoints</c> is positive if this run lacks them. Run <c>BatchTests</c>, <c>GradeFileTests</c> and
/// <c>TermTests</c>.</para>
/// </remarks>
internal sealed class BatchOutputWriter(BatchRequest request, ResultsFolder results)
{
    // A warning or a note that this run grades parts of the lab that are not due; null if it doesn't.
    private readonly UndueParts? _unduePartsMessage = UndueParts.Of(request);

    // The warnings about outdated files in the feedback folder, and about remarks that are in no report; empty until the reports are
    // written.
    private string[] _reportWarnings = [];

    /// <summary>The table of grades that the instructor has exported from the learning platform, to be filled in; null if there is
    /// none.</summary>
    public GradeFile? GradeFile { get; init; }

    /// <summary>The folder for the students' reports; null for none.</summary>
    public FeedbackFolder? Feedback { get; init; }

    /// <summary>The content for <c>inputs.csv</c>, by which <c>labs course</c> notices that the gradebook is out of date.</summary>
    /// <remarks>It has hashes of the inputs, such as the roster, as they were when they were read. See <see cref="BatchInputs"/>.</remarks>
    public required string Inputs { get; init; }

    /// <summary>The lines of a warning about the options that an earlier run had, but this run lacks.</summary>
    /// <remarks>This property and the next are settable, because the writer is created before their values are known.</remarks>
    public IReadOnlyList<string> DroppedOptions { get; set; } = [];

    /// <summary>The warnings about rows of <c>decisions.csv</c> that have no effect, which go into the <see cref="Checklist"/>.</summary>
    public IReadOnlyList<string> IneffectiveDecisions { get; set; } = [];

    /// <summary>The warnings about the command's options and about the reports, for the top of the overview.</summary>
    public IEnumerable<string> Warnings =>
        DroppedOptions.Concat(_unduePartsMessage is { IsWarning: true } ? [_unduePartsMessage.Text] : []).Concat(_reportWarnings);

    /// <summary>Refuses an input file that the batch would overwrite, such as an export saved as <c>canvas.csv</c> in the results
    /// folder. Also refuses a feedback folder that has the submissions or results, which students must not get.</summary>
    /// <exception cref="InputException">There is such an input or folder.</exception>
    public void ProtectInputs(IEnumerable<UserPath> inputs)
    {
        var submissions = request.Submissions.Select(submission => submission.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var feedback = Feedback?.Folder;
        if (feedback is not null && (RealPath.AreSame(feedback, results.Folder) || new ResultsFolder(feedback).HasBatch))
            throw new InputException($"{feedback} is a results folder, which students must not get; choose another folder with --feedback");
        foreach (var input in inputs)
        {
            Protect(input, results.Folder, ResultsLayout.IsReserved);
            if (feedback is null) continue;
            if (RealPath.AreSame(feedback, input))
                throw new InputException($"{feedback} contains the submissions; choose another folder with --feedback");
            Protect(input, feedback, name => name == FeedbackFolder.CanvasArchiveName);
        }

        // The batch writes some files with fixed names into the folder, and a subfolder for each submission. So only the first segment of
        // the input's relative path matters, which is ".." for an input outside the folder. RealPath resolves symbolic links.
        void Protect(UserPath input, UserPath folder, Predicate<string> isFixedName)
        {
            string entry = Path.GetRelativePath(RealPath.Of(folder), RealPath.Of(input)).Split(Path.DirectorySeparatorChar)[0];
            if (isFixedName(entry) || submissions.Contains(entry))
                throw new InputException($"{input} would be overwritten, because the batch writes {folder.Combine(entry)}; move your file out of {folder}, and give its new path");
        }
    }

    /// <summary>Builds the list of scores that the instructor should check, as far as it is known without running trials.</summary>
    public Checklist ChecklistOfDryRun(IReadOnlyList<GradedSubmission> rows) =>
        new(rows, GradesWithoutSubmission(rows)) { Notes = NotesOn(rows, filledFile: null) };

    /// <summary>Returns one message about the grades that are or will be incomplete, or nothing if all are complete.</summary>
    public IEnumerable<string> IncompleteWarning(IReadOnlyList<GradedSubmission> rows)
    {
        string effect = $"These scores are left out of grade files and course totals. {IncompleteGrade.Fix}";
        if (request.MissingPoints > 0) return [$"These grades are {IncompleteGrade.Describe(request.MissingPoints)}. {effect}"];
        var names = rows.Where(row => row.IsIncomplete).Select(row => row.Submission.Name);
        return NameList.SentenceIfAny("These grades are incomplete, because they lack the hidden scenarios", names)
            .Select(note => $"{note} {effect}");
    }

    /// <summary>Writes a preliminary overview after a few trials, and preliminary reports for the submissions without a final
    /// result.</summary>
    public void WritePreview(int trials, IReadOnlyList<GradedSubmission> rows)
    {
        string notice = $"Preliminary: {Count(trials, "trial")} of each scenario. Points may still be lost.";
        foreach (var row in rows.Where(row => row.Result is not null && !results.FolderOf(row.Submission).HasResult))
        {
            var report = request.BuildReport(row);
            Write(row, report with { PolicyNotes = [notice, .. report.PolicyNotes] }, pictures: new Dictionary<string, string>());
        }

        results.Write(ResultsLayout.PageName, Overview(rows, GradesWithoutSubmission(rows), [notice], filledFile: null));
    }

    /// <summary>Writes the final files of a class, and returns the lines to print about them.</summary>
    public IEnumerable<string> Write(IReadOnlyList<GradedSubmission> rows)
    {
        results.DeleteTemporaryFiles();
        var withoutSubmission = GradesWithoutSubmission(rows);
        // 1. Fill in a copy of the grade file in memory, and build the checklist. Problems names the scores that could not be entered.
        var filledFile = GradeFile?.Fill(ScoresForGradeFile(rows, withoutSubmission), Teams(rows));
        var consoleLines = new Checklist(rows, withoutSubmission)
        {
            Notes = [.. NotesOn(rows, filledFile), .. filledFile?.Problems ?? []]
        }.Lines().ToList();

        // 2. Tell the instructor what has changed since the last run, whose gradebook is still in the folder.
        string gradebook = Gradebook.ToCsv(rows, withoutSubmission);
        var seenInEarlierRun = rows.Where(WasSeenInEarlierRun).Select(row => row.Submission.Name).ToHashSet();
        consoleLines.AddRange(ClassChanges.Between(results.LastGradebook(), gradebook, known: seenInEarlierRun));
        var rescored = ClassChanges.Rescored(results.LastGradebook(), gradebook);
        // An upgrade can change which commit of a Git clone counts by default. Say so if that is why scores have changed.
        string[] aboutClones = [.. new ReleaseNotices(request, results).AboutDefaultForClones(rows, rescored)];
        consoleLines.AddRange(aboutClones);

        // 3. Write the reports, the grade file and the overview.
        var graded = rows.Where(row => row.Result is not null).Select(row => (Row: row, Report: request.BuildReport(row))).ToList();
        foreach (var (row, report) in graded) Write(row, report, results.FolderOf(row.Submission).PicturesOf(report.Result));
        if (filledFile is not null) results.Write(filledFile.Name, filledFile.Content);
        var (aboutFeedback, feedbackWarnings) = Feedback?.Write(graded) ?? ([], []);
        _reportWarnings = [.. feedbackWarnings, .. UndeliveredRemarks.Warnings(rows, withoutSubmission)];
        consoleLines.AddRange(aboutFeedback);
        string[] outdated = WarningsAboutOutdatedFiles([.. graded.Select(one => one.Row.Submission.Name)], gradebook, filledFile);
        consoleLines.AddRange(outdated);
        results.Write(ResultsLayout.PageName, Overview(rows, withoutSubmission, [.. aboutClones, .. outdated], filledFile));

        // 4. Replace the old gradebook only now. If this run is killed earlier, the next run still has the old gradebook to compare with,
        //    and so finds all changes.
        results.WriteGradebook(gradebook);
        // 5. Last, mark the batch as finished. Parallel runs (--shard) write this file too, so WriteShared uses a unique temporary file.
        results.WriteShared(ResultsLayout.Inputs, Inputs);
        return consoleLines;
    }

    // Leaves out incomplete grades. If this run lacks the hidden scenarios, that includes the grades of students without a submission.
    private FinalScore[] ScoresForGradeFile(IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission) =>
    [
        .. rows.Where(row => !row.IsIncomplete).SelectMany(row => row.Grades).Concat(request.MissingPoints > 0 ? [] : withoutSubmission)
            .Where(grade => grade.Score is not null)
            .Select(grade => new FinalScore(grade.Recipient.Person, grade.Score!.Value, grade.MaxScore)),
    ];

    // Whether an earlier run already knew the upload or commit that now counts. Suppose that a student has uploaded twice, and the
    // instructor now picks the first upload. The gradebook then shows other sources, but the student has not resubmitted. PastRecord and
    // Rules.Seen both come from the records of earlier runs.
    private bool WasSeenInEarlierRun(GradedSubmission row) =>
        row.CountedVersion.PastRecord is not null || request.Rules.Seen.WasSeen(row.Submission.Name, row.CountedVersion);

    // Groups the students into teams, so that the grade file can warn if Canvas would give one member's score to the others.
    private IEnumerable<Person[]> Teams(IReadOnlyList<GradedSubmission> rows)
    {
        var authorship = request.Rules.Authorship;
        var canvas = new CanvasComments(rows, authorship.Roster);
        // Teammates may each have a copy of one submission: within a team of the roster (authorship), or within a Canvas group (canvas).
        // The first list includes the submission itself, so "copies" is never empty. A team's key is the first of the copies' names.
        return from row in rows
               let copies = authorship.CopiesOf(row.Submission).Concat(canvas.CopiesOf(row))
               from grade in row.Grades
               group grade.Recipient.Person by copies.Select(copy => copy.Name).Min(StringComparer.Ordinal) into team
               select team.ToArray();
    }

    // Warns about the files that earlier runs made from the grades and that this run hasn't rewritten, since these may be out of date.
    // "reported" names the submissions that got a report in this run.
    private string[] WarningsAboutOutdatedFiles(string[] reported, string gradebook, FilledGradeFile? filledFile)
    {
        var oldResults = results.NamesWithResult().Except(reported);
        return
        [
            .. results.OutdatedGradeFiles(filledFile),
            // OutputLog remembers what was made from these results, such as course totals and other feedback folders.
            .. new OutputLog(results).StaleWarnings(gradebook, Feedback?.Folder),
            .. NameList.SentenceIfAny($"These folders in {results.Folder} have old results, which no longer count", oldResults),
        ];
    }

    // "filledFile" is null if there is no grade file, and in a dry run or a preview.
    private string[] NotesOn(IReadOnlyList<GradedSubmission> rows, FilledGradeFile? filledFile) =>
        new ChecklistNotes(request, rows, GradesWithoutSubmission(rows))
            .All(IneffectiveDecisions, aboutGradeFile: filledFile?.Notes ?? (GradeFile is null ? null : [GradeFile.Plan]));

    // The grades of the students for whom no submission counts. They have no row, and get points only by the instructor's adjustments.
    private IReadOnlyList<StudentGrade> GradesWithoutSubmission(IReadOnlyList<GradedSubmission> rows) =>
        request.Rules.GradesWithoutSubmission(maxScore: rows.Max(row => row.Result?.MaxScore));

    private string Overview(
        IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission, string[] notices,
        FilledGradeFile? filledFile) =>
        new OverviewPage(request.Suite.Suite.Lab, rows, withoutSubmission, request.Rules)
        {
            Notices = [.. Warnings, .. notices, .. IncompleteWarning(rows), .. new ReleaseNotices(request, results).AfterGrading(rows)],
            Checks = NotesOn(rows, filledFile),
            Problems = filledFile?.Problems ?? [],
        }.Render();

    // Writes the student's report, and the instructor's page about the failures. "pictures" maps the name of a failed scenario to the path
    // of a diagram of its failure.
    private void Write(GradedSubmission row, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        results.FolderOf(row.Submission).Write(report);
        results.Write(Path.Combine(row.Submission.Name, FailuresPage.Name),
            FailuresPage.Render(report.Result, pictures, request.ReplayCommandsFor(row)));
    }
}
