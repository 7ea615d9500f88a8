using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Writes the files about a whole class.</summary>
/// <remarks>Apart from the preview, they are written only after all grading, so interrupting and resuming the batch doesn't change
/// them.</remarks>
internal sealed class ClassFiles(BatchRequest request, ResultsFolder results)
{
    private readonly UndueParts? _undue = UndueParts.Of(request);

    /// <summary>The platform's grade file to fill; null if there is none.</summary>
    public GradeFile? GradeFile { get; init; }

    /// <summary>The folder for the students' reports; null for none.</summary>
    public UserPath? Feedback { get; init; }

    /// <summary>The record of the files that the scores are computed from, as they were read; see <see cref="BatchInputs"/>.</summary>
    public required string Inputs { get; init; }

    /// <summary>The warning about the options of an earlier run that this one lacks.</summary>
    public IReadOnlyList<string> DroppedOptions { get; set; } = [];

    /// <summary>The warnings about the decisions that have no effect, for the list to check.</summary>
    public IReadOnlyList<string> IneffectiveDecisions { get; set; } = [];

    /// <summary>The warnings about the command's options, for the top of the overview.</summary>
    public IEnumerable<string> Warnings =>
        DroppedOptions.Concat(_undue is { IsWarning: true } ? [_undue.Text] : []).Concat(GradeFile?.Warnings ?? []);

    /// <summary>Refuses an input that lies where the batch writes, such as a grade file that is saved as the results' own.</summary>
    /// <exception cref="InputException">There is such an input.</exception>
    public void ProtectInputs(IEnumerable<UserPath> inputs)
    {
        var submissions = request.Submissions.Select(submission => submission.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var input in inputs)
        {
            Protect(input, results.Folder, ResultsLayout.IsReserved);
            if (Feedback is not null) Protect(input, Feedback, name => name == FeedbackFolder.CommentsName);
        }

        void Protect(UserPath input, UserPath folder, Predicate<string> isFileOfClass)
        {
            string entry = Path.GetRelativePath(RealPath.Of(folder), RealPath.Of(input)).Split(Path.DirectorySeparatorChar)[0];
            if (isFileOfClass(entry) || submissions.Contains(entry))
                throw new InputException($"{input} would be overwritten, because the batch writes {folder.Combine(entry)}; move your file out of {folder}, and give its new path");
        }
    }

    /// <summary>Lists what a dry run knows of the scores to check.</summary>
    public Checklist ChecklistOfDryRun(IReadOnlyList<GradedSubmission> rows) =>
        new(rows, GradesWithoutSubmission(rows)) { Notes = Checks(filled: null) };

    /// <summary>Says which grades are incomplete, or will be, in one message; there is none if all are complete.</summary>
    public IEnumerable<string> Incomplete(IReadOnlyList<GradedSubmission> rows)
    {
        string effect = $"These scores are left out of grade files and course totals. {IncompleteGrade.Fix}";
        if (request.MissingPoints > 0) return [$"These grades are {IncompleteGrade.Describe(request.MissingPoints)}. {effect}"];
        var names = rows.Where(row => row.IsIncomplete).Select(row => row.Submission.Name);
        return NameList.Note("These grades are incomplete, because they lack the hidden scenarios", names)
            .Select(note => $"{note} {effect}");
    }

    /// <summary>Writes the preliminary page of a class after a few trials.</summary>
    public void WritePreview(int trials, IReadOnlyList<GradedSubmission> rows)
    {
        string notice = $"Preliminary: {Count(trials, "trial")} of each scenario. Points may still be lost.";
        foreach (var row in rows.Where(row => row.Result is not null && !results.Of(row.Submission).HasResult))
        {
            var report = request.Report(row);
            Write(row, report with { Terms = [notice, .. report.Terms] }, new Dictionary<string, string>());
        }

        results.Write(ResultsLayout.PageName, Overview(rows, GradesWithoutSubmission(rows), [notice], filled: null));
    }

    /// <summary>Writes the final files of a class, and returns the lines to print about them.</summary>
    public IEnumerable<string> Write(IReadOnlyList<GradedSubmission> rows)
    {
        results.Tidy();
        var others = GradesWithoutSubmission(rows);
        var filled = GradeFile?.Fill(ScoresForGradeFile(rows, others), Teams(rows));
        var notes = new Checklist(rows, others) { Notes = [.. Checks(filled), .. filled?.Problems ?? []] }.Lines().ToList();
        string gradebook = Gradebook.Write(rows, others);
        var seenInEarlierRun = rows.Where(WasSeenInEarlierRun).Select(row => row.Submission.Name).ToHashSet();
        notes.AddRange(ClassChanges.Between(results.LastGradebook(), gradebook, known: seenInEarlierRun));
        var rescored = ClassChanges.Rescored(results.LastGradebook(), gradebook);
        string[] aboutClones = [.. new ReleaseNotices(request, results).AboutDefaultForClones(rows, rescored)];
        notes.AddRange(aboutClones);
        var graded = rows.Where(row => row.Result is not null).Select(row => (Row: row, Report: request.Report(row))).ToList();
        foreach (var (row, report) in graded) Write(row, report, results.Of(row.Submission).PicturesOf(report.Result));
        if (filled is not null) results.Write(filled.Name, filled.Content);
        if (Feedback is not null) notes.AddRange(new FeedbackFolder(Feedback, results).Write(graded, request.Rules.Authorship.Roster));
        string[] outdated = Outdated([.. graded.Select(one => one.Row.Submission.Name)], gradebook, filled);
        notes.AddRange(outdated);
        results.Write(ResultsLayout.PageName, Overview(rows, others, [.. aboutClones, .. outdated], filled));

        // The gradebook comes after the reports. If this is interrupted, the next run can still find all changes.
        results.Write(ResultsLayout.GradebookName, gradebook);
        // This file marks the batch as finished.
        results.WriteShared(ResultsLayout.Inputs, Inputs);
        return notes;
    }

    // An incomplete grade must not reach the platform.
    private FinalScore[] ScoresForGradeFile(IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission) =>
    [
        .. rows.Where(row => !row.IsIncomplete).SelectMany(row => row.Grades).Concat(request.MissingPoints > 0 ? [] : withoutSubmission)
            .Where(grade => grade.Score is not null)
            .Select(grade => new FinalScore(grade.Recipient.Person, grade.Score!.Value, grade.MaxScore)),
    ];

    private bool WasSeenInEarlierRun(GradedSubmission row) =>
        row.Counted.Recorded is not null || request.Rules.Seen.Has(row.Submission.Name, row.Counted);

    // The members of a team may each have a copy of its submission. Canvas's download shows this even if the roster has no teams.
    private IEnumerable<Person[]> Teams(IReadOnlyList<GradedSubmission> rows)
    {
        var authorship = request.Rules.Authorship;
        var canvas = new CanvasComments(rows, authorship.Roster);
        return from row in rows
               let copies = authorship.CopiesOf(row.Submission).Concat(canvas.CopiesOf(row))
               from grade in row.Grades
               group grade.Recipient.Person by copies.Select(copy => copy.Name).Min(StringComparer.Ordinal) into team
               select team.ToArray();
    }

    // Names all that earlier runs made from the grades, and that this run hasn't written again.
    private string[] Outdated(string[] reported, string gradebook, FilledGradeFile? filled)
    {
        var oldResults = results.Graded().Except(reported);
        var oldReports = Feedback is null ? [] : new FeedbackFolder(Feedback, results).Reported().Except(reported);
        return
        [
            .. results.OutdatedGradeFiles(filled),
            .. new BatchOutputs(results).Outdated(gradebook, Feedback),
            .. NameList.Note($"These folders in {results.Folder} have old results, which no longer count", oldResults),
            .. NameList.Note($"These folders in {Feedback} have old reports, so delete them before you return the feedback", oldReports),
        ];
    }

    private string[] Checks(FilledGradeFile? filled) =>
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

    private IEnumerable<string> Coverage()
    {
        int points = request.Scenarios.Sum(scenario => scenario.Points) + request.MissingPoints;
        if (request.Suite.CoverageOf(request.Scenarios) is { } coverage) yield return $"These grades cover {coverage.Describe(points)}.";
        if (_undue is { IsWarning: false }) yield return _undue.Text;
    }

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

    private IReadOnlyList<StudentGrade> GradesWithoutSubmission(IReadOnlyList<GradedSubmission> rows) =>
        request.Rules.GradesWithoutSubmission(rows.Max(row => row.Result?.MaxScore));

    private string Overview(
        IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others, string[] notices, FilledGradeFile? filled) =>
        new OverviewPage(request.Suite.Suite.Lab, rows, others, request.Rules)
        {
            Notices = [.. Warnings, .. notices, .. Incomplete(rows), .. new ReleaseNotices(request, results).AfterGrading(rows)],
            Checks = Checks(filled),
            Problems = filled?.Problems ?? [],
        }.Write();

    private void Write(GradedSubmission row, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        results.Of(row.Submission).Write(report);
        results.Write(Path.Combine(row.Submission.Name, FailuresPage.Name), FailuresPage.Write(report, pictures, request.ReplayOf(row)));
    }
}
