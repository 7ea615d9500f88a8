using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Writes what the instructor gets from grading a class: the gradebook, the overview page, the students' reports, and the file to
/// import into the learning platform. It also words the warnings and notes that go with them.</summary>
/// <remarks>
/// <para>The gradebook is Labs's own table of results, <c>gradebook.csv</c>. The <i>grade file</i> is the platform's table, which gets only
/// the final scores. Each of the <c>rows</c> is one submission, with its result and a grade for each of its authors.</para>
/// <para>Apart from the preview, the files are written only after all grading, so they come out the same if the batch is interrupted and
/// resumed. The gradebook and <c>inputs.csv</c> must be written last.</para>
/// <para>A grade is <i>incomplete</i> if it was made with a copy of the course that lacks the hidden scenarios. Such a grade must not reach
/// the platform. <c>request.MissingPoints</c> is positive if this run uses such a copy.</para>
/// </remarks>
internal sealed class BatchOutputWriter(BatchRequest request, ResultsFolder results)
{
    // A warning or a note that this run grades parts of the lab that are not due; null if it doesn't.
    private readonly UndueParts? _undueParts = UndueParts.Of(request);

    /// <summary>The table of grades that the instructor has exported from the learning platform, to be filled in; null if there is
    /// none.</summary>
    public GradeFile? GradeFile { get; init; }

    /// <summary>The folder for the students' reports; null for none.</summary>
    public UserPath? FeedbackPath { get; init; }

    /// <summary>The content for <c>inputs.csv</c>, by which <c>labs course</c> notices that the gradebook is out of date.</summary>
    /// <remarks>It has hashes of the inputs, such as the roster, as they were when they were read. See <see cref="BatchInputs"/>.</remarks>
    public required string Inputs { get; init; }

    /// <summary>The lines of a warning about the options that an earlier run had, but this run lacks.</summary>
    public IReadOnlyList<string> DroppedOptions { get; set; } = [];

    /// <summary>The warnings about rows of <c>decisions.csv</c> that have no effect, which go into the <see cref="Checklist"/>.</summary>
    public IReadOnlyList<string> IneffectiveDecisions { get; set; } = [];

    /// <summary>The warnings about the command's options, for the top of the overview.</summary>
    public IEnumerable<string> Warnings =>
        DroppedOptions.Concat(_undueParts is { IsWarning: true } ? [_undueParts.Text] : []).Concat(GradeFile?.Warnings ?? []);

    /// <summary>Refuses an input file that the batch would overwrite, such as an export saved as <c>canvas.csv</c> in the results
    /// folder.</summary>
    /// <exception cref="InputException">There is such an input.</exception>
    public void ProtectInputs(IEnumerable<UserPath> inputs)
    {
        var submissions = request.Submissions.Select(submission => submission.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var input in inputs)
        {
            Protect(input, results.Folder, ResultsLayout.IsReserved);
            if (FeedbackPath is not null) Protect(input, FeedbackPath, name => name == FeedbackFolder.CanvasArchiveName);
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
        new(rows, GradesWithoutSubmission(rows)) { Notes = ChecklistNotes(filled: null) };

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

        results.Write(ResultsLayout.PageName, Overview(rows, GradesWithoutSubmission(rows), [notice], filled: null));
    }

    /// <summary>Writes the final files of a class, and returns the lines to print about them.</summary>
    public IEnumerable<string> Write(IReadOnlyList<GradedSubmission> rows)
    {
        results.DeleteTemporaryFiles();
        var withoutSubmission = GradesWithoutSubmission(rows);
        // Fill makes a copy in memory. Its Problems name the scores that could not be entered.
        var filled = GradeFile?.Fill(ScoresForGradeFile(rows, withoutSubmission), Teams(rows));
        var notes = new Checklist(rows, withoutSubmission) { Notes = [.. ChecklistNotes(filled), .. filled?.Problems ?? []] }
            .Lines().ToList();

        // Tell the instructor what has changed since the last run, whose gradebook is still in the folder.
        string gradebook = Gradebook.ToCsv(rows, withoutSubmission);
        var seenInEarlierRun = rows.Where(WasSeenInEarlierRun).Select(row => row.Submission.Name).ToHashSet();
        notes.AddRange(ClassChanges.Between(results.LastGradebook(), gradebook, known: seenInEarlierRun));
        var rescored = ClassChanges.Rescored(results.LastGradebook(), gradebook);
        // An upgrade can change which commit of a Git clone counts by default. Say so if that is why scores have changed.
        string[] aboutClones = [.. new ReleaseNotices(request, results).AboutDefaultForClones(rows, rescored)];
        notes.AddRange(aboutClones);

        var graded = rows.Where(row => row.Result is not null).Select(row => (Row: row, Report: request.BuildReport(row))).ToList();
        foreach (var (row, report) in graded) Write(row, report, results.FolderOf(row.Submission).PicturesOf(report.Result));
        if (filled is not null) results.Write(filled.Name, filled.Content);
        if (FeedbackPath is not null)
        {
            notes.AddRange(new FeedbackFolder(FeedbackPath, results).Write(graded, request.Rules.Authorship.Roster));
        }
        string[] outdated = WarningsAboutOutdatedFiles([.. graded.Select(one => one.Row.Submission.Name)], gradebook, filled);
        notes.AddRange(outdated);
        results.Write(ResultsLayout.PageName, Overview(rows, withoutSubmission, [.. aboutClones, .. outdated], filled));

        // Replace the old gradebook only after the reports. If this run is killed earlier, the next run still has the old gradebook to
        // compare with, and so finds all changes.
        results.Write(ResultsLayout.GradebookName, gradebook);
        // This file marks the batch as finished.
        results.WriteShared(ResultsLayout.Inputs, Inputs);
        return notes;
    }

    // Leaves out incomplete grades. If this run lacks the hidden scenarios, that includes the grades of students without a submission.
    private FinalScore[] ScoresForGradeFile(IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission) =>
    [
        .. rows.Where(row => !row.IsIncomplete).SelectMany(row => row.Grades).Concat(request.MissingPoints > 0 ? [] : withoutSubmission)
            .Where(grade => grade.Score is not null)
            .Select(grade => new FinalScore(grade.Recipient.Person, grade.Score!.Value, grade.MaxScore)),
    ];

    // A submission may have several versions (uploads or commits), of which one counts. If an earlier run already saw that version, then a
    // change of sources in the gradebook is not a resubmission. Both PastRecord and Rules.Seen come from the records of earlier runs.
    private bool WasSeenInEarlierRun(GradedSubmission row) =>
        row.CountedVersion.PastRecord is not null || request.Rules.Seen.WasSeen(row.Submission.Name, row.CountedVersion);

    // Groups the students into teams, so that the grade file can warn if Canvas would give one member's score to the others.
    private IEnumerable<Person[]> Teams(IReadOnlyList<GradedSubmission> rows)
    {
        var authorship = request.Rules.Authorship;
        var canvas = new CanvasComments(rows, authorship.Roster);
        // Teammates may each have their own copy of a submission. Authorship finds the copies within the roster's teams, and CanvasComments
        // finds those of a Canvas group. All copies get the same key, the first of their names.
        return from row in rows
               let copies = authorship.CopiesOf(row.Submission).Concat(canvas.CopiesOf(row))
               from grade in row.Grades
               group grade.Recipient.Person by copies.Select(copy => copy.Name).Min(StringComparer.Ordinal) into team
               select team.ToArray();
    }

    // Warns about the files that earlier runs made from the grades and that this run hasn't rewritten, since these may be out of date.
    // "reported" names the submissions that got a report in this run.
    private string[] WarningsAboutOutdatedFiles(string[] reported, string gradebook, FilledGradeFile? filled)
    {
        var oldResults = results.NamesWithResult().Except(reported);
        var oldReports = FeedbackPath is null ? [] : new FeedbackFolder(FeedbackPath, results).Reported().Except(reported);
        return
        [
            .. results.OutdatedGradeFiles(filled),
            // OutputLog remembers what was made from these results, such as course totals and other feedback folders.
            .. new OutputLog(results).StaleWarnings(gradebook, FeedbackPath),
            .. NameList.SentenceIfAny($"These folders in {results.Folder} have old results, which no longer count", oldResults),
            .. NameList.SentenceIfAny($"These folders in {FeedbackPath} have old reports, so delete them before you return the feedback",
                oldReports),
        ];
    }

    // The general remarks at the end of the checklist. "filled" is null if there is no grade file, and in a dry run or a preview.
    private string[] ChecklistNotes(FilledGradeFile? filled) =>
        [.. IneffectiveDecisions, .. FewerTrials(), .. Coverage(), .. Disclosures(), .. WhereScoresGo(filled), AboutLateness()];

    private IEnumerable<string> FewerTrials()
    {
        if (request.Trials is { } trials && request.Scenarios.Any(scenario => scenario.Trials > trials))
            yield return $"--trials {trials} runs fewer trials than a full grade, so rare bugs may go unnoticed. For the final scores, grade into a new folder without it. {ResultsLayout.CopyAdvice}.";
    }

    private IEnumerable<string> WhereScoresGo(FilledGradeFile? filled)
    {
        if (filled is not null)
            return filled.Notes;

        return [GradeFile?.Plan ?? $"The scores go into the column 'final_score' of {ResultsLayout.GradebookName}; --grade-file FILE fills in a platform's file."];
    }

    private string AboutLateness() => request.Rules.Deadline is null
        ? "There is no --deadline, so late work loses no points."
        : "Labs can't see extensions that were granted by mail or inside a platform such as Canvas, except in Moodle's worksheet. "
            + "Write them in a column 'extension' of the roster, which may be the exported gradebook. Turn off the platform's own late policy.";

    // Says so if the grades cover only some parts of the lab.
    private IEnumerable<string> Coverage()
    {
        int points = request.Scenarios.Sum(scenario => scenario.Points) + request.MissingPoints;
        if (request.Suite.CoverageOf(request.Scenarios) is { } coverage) yield return $"These grades cover {coverage.Describe(points)}.";
        if (_undueParts is { IsWarning: false }) yield return _undueParts.Text;
    }

    // Says what the students' reports reveal of secret seeds and hidden scenarios.
    private IEnumerable<string> Disclosures()
    {
        if (request.Secret is not null)
        {
            yield return request.ShowsSeeds
                ? "Students' reports show the secret seeds, because of --show-seeds."
                : "Students' reports show no seeds, pictures or replay commands. To show them, add --show-seeds to each run.";
        }

        if (request.Suite.Suite.Lab.ReportsHidden && request.Scenarios.Any(scenario => scenario.IsHidden))
            yield return "Students' reports show the names and failures of the hidden scenarios, because of \"releaseHidden\" in lab.json.";
    }

    // The grades of the students for whom no submission counts. They have no row, and get points only by the instructor's adjustments.
    private IReadOnlyList<StudentGrade> GradesWithoutSubmission(IReadOnlyList<GradedSubmission> rows) =>
        request.Rules.GradesWithoutSubmission(maxScore: rows.Max(row => row.Result?.MaxScore));

    private string Overview(
        IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission, string[] notices, FilledGradeFile? filled) =>
        new OverviewPage(request.Suite.Suite.Lab, rows, withoutSubmission, request.Rules)
        {
            Notices = [.. Warnings, .. notices, .. IncompleteWarning(rows), .. new ReleaseNotices(request, results).AfterGrading(rows)],
            Checks = ChecklistNotes(filled),
            Problems = filled?.Problems ?? [],
        }.Render();

    // Writes the student's report, and the instructor's page about the failures. "pictures" maps the name of a failed scenario to the path
    // of a diagram of its failure.
    private void Write(GradedSubmission row, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        results.FolderOf(row.Submission).Write(report);
        results.Write(Path.Combine(row.Submission.Name, FailuresPage.Name),
            FailuresPage.Render(report, pictures, request.ReplayCommandsFor(row)));
    }
}
