using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reads one lab's scores from the <see cref="Gradebook"/> that <c>labs batch</c> wrote, so that <c>labs course</c> can add them
/// to the course totals.</summary>
/// <remarks>
/// <para>A <i>batch</i> (a run of <c>labs batch</c>) grades one lab for the whole class. Its results folder holds the gradebook, a CSV
/// table with a row for each student, and the detailed <i>result</i> of each submission. A row has no result if, for example, the student
/// handed in nothing. <i>Resuming</i> the batch rewrites the gradebook, and keeps the results.</para>
/// <para><see cref="LabScore"/> parses a single row. This class adds what concerns the whole lab, such as its maximum points and warnings
/// for the instructor. It also withholds <i>incomplete</i> grades, which were computed without the scenarios that are hidden from
/// students.</para>
/// <para>The folder may have been written by an older release of the grader, so newer columns and files may be missing.</para>
/// </remarks>
internal sealed class LabGradebook
{
    private readonly ResultsFolder _results;
    private readonly UserPath _path;
    private readonly NamedColumns _columns;

    private LabGradebook(ResultsFolder results, UserPath path, NamedColumns columns) =>
        (_results, _path, _columns) = (results, path, columns);

    // Every row with a result shows the maximum points, even if it has no final score yet.
    private decimal MaxScore => _columns.Rows.Max(row => PointsText.TryParse(_columns.Cell(row, "max_score"))) ?? 0;

    // Min skips the rows without a result, for which MissingPointsIn is null.
    private bool AreAllResultsIncomplete => _columns.Rows.Min(MissingPointsIn) > 0;

    /// <summary>Reads the gradebook in a results folder.</summary>
    /// <param name="name">The lab's name in the course.</param>
    /// <param name="weight">What a full score adds to the total; null to use the lab's maximum points.</param>
    /// <param name="problems">Gets a problem if a file from which the gradebook was calculated has changed since.</param>
    /// <exception cref="InputException">The gradebook is missing, edited, damaged, or too old to have scores with late days.</exception>
    public static CourseLab Read(ResultsFolder results, string name, decimal? weight, CourseProblems problems)
    {
        var path = results.RequireUneditedGradebook();
        // The column 'with_late_days' has the scores with one free late day, with two, and so on. The totals can't do without it.
        var columns = File.Exists(path) ? NamedColumns.Find(Table.Read(path), head => head.IndexOf("with_late_days") is not null) : null;
        if (columns is null)
            throw new InputException($"{results.Folder} has no gradebook of this release; run its 'labs batch' again with --resume, which keeps all results");

        var lab = new LabGradebook(results, path, columns).ToLab(name, weight);
        if (BatchInputs.FindChange(results.Folder) is { } change)
            problems.Add($"{path} is out of date: {change}; resume its batch, which keeps all results: {lab.ResumeCommand}");

        return lab;
    }

    private CourseLab ToLab(string name, decimal? weight)
    {
        // A row without a student is a submission whose author is unresolved.
        var withStudent = _columns.Rows.Where(row => LabScore.HasStudent(_columns, row));
        var withoutStudent = _columns.Rows.Where(row => !LabScore.HasStudent(_columns, row));
        LabScore[] scores = [.. withStudent.Select(ScoreIn)];

        // All results of a batch cover the same parts of the lab, unless a later suite has added a part. So one result serves as a sample.
        var sample = FirstReadableResult();
        return new CourseLab(name, weight ?? MaxScore, scores)
        {
            Unresolved = [.. withoutStudent.Select(row => PlainText.Line(_columns.Cell(row, "student")))],
            Notes = [.. NotesAboutPoints(name, scores, sample), .. NotesAboutReleases(name)],
            Parts = sample?.Tests.Where(test => test.Points > 0).Select(test => test.Part).Distinct().ToList(),
            MaxScore = MaxScore,
            Deadline = RememberedDeadline(),
            Results = _results,
        };
    }

    private IEnumerable<string> NotesAboutPoints(string name, LabScore[] scores, LabResult? sample)
    {
        if (scores.Any(score => score.Note == IncompleteGrade.Mark))
            yield return $"{name} has incomplete grades, which lack the hidden scenarios and are left out of the totals. {IncompleteGrade.Fix}";

        // Coverage is set if only some of the lab was graded. The stored result has the points from the time of its grading.
        int points = (int)Math.Clamp(MaxScore, 0, int.MaxValue / 2);
        if (sample?.Coverage?.WithMorePoints(points - sample.MaxScore) is { } coverage)
            yield return $"The results of {name} cover {coverage.Describe(points + sample.HiddenPoints)}.";
    }

    private IEnumerable<string> NotesAboutReleases(string name)
    {
        // The releases of the grader that produced the results.
        string[] releases =
            [.. _columns.Rows.Select(row => PlainText.Line(_columns.Cell(row, "framework"))).Except([""]).Order(ReleaseOrder.OldestFirst)];
        // The history has an entry for each release and each version of the suite that has graded into this folder.
        var history = _results.SettingsHistory;
        if (releases.Length > 1)
            yield return $"The results of {name} come from the releases {string.Join(" and ", releases)}.";

        if (releases is [var release] && HasResultsOfSeveralSuites(release, history))
            yield return $"The results of {name} are mixed from several versions of its suite; 'labs batch' with --regrade grades them all with the current one.";

        // The Inputs file has hashes of the roster and the gradebook's other inputs, by which Read notices changes. Releases before 1.4.0
        // didn't write it.
        if (!File.Exists(ResultsLayout.PathOf(_results.Folder, ResultsLayout.Inputs)))
            yield return $"An earlier release wrote the gradebook of {name}, so it shows neither later changes nor excused students; 'labs batch --resume' renews it.";
    }

    // Whether the results come from several versions of the suite. A suite's hash (settings.Suite) also covers its points, so different
    // hashes prove nothing. HasSameReleaseAndCode compares the suites without their points.
    private bool HasResultsOfSeveralSuites(string release, IReadOnlyList<BatchSettings> history)
    {
        var suites = _columns.Rows.Select(row => _columns.Cell(row, "suite_hash")).ToHashSet();
        var used = history.Where(settings => settings.Release == release && suites.Contains(settings.Suite)).ToList();
        return !used.TrueForAll(settings => settings.HasSameReleaseAndCode(used[0]));
    }

    // The results folder remembers the batch's --deadline, which is either the rules themselves or the path of a file with them.
    private Deadline? RememberedDeadline()
    {
        try
        {
            var stored = StoredOption.Find(_results.Folder, "deadline");
            return stored is null ? null : Deadline.Read(stored.Path ?? (UserPath)stored.Value);
        }
        catch (InputException)
        {
            // The gradebook already has the penalties, so the totals don't need a deadline whose file is gone.
            return null;
        }
    }

    private LabResult? FirstReadableResult()
    {
        foreach (string student in _results.NamesWithResult())
        {
            try
            {
                return new SubmissionFolder(_results, student).ReadResult();
            }
            catch (InputException)
            {
                // The scores come from the gradebook, so a damaged result must not stop the totals.
            }
        }

        return null;
    }

    private LabScore ScoreIn(TableRow row)
    {
        var score = LabScore.Read(_path.Shown, _results.SettingsHistory[0].Lab, _columns, row);
        if (score.IsExcused)
            return score;

        // A row with a result is incomplete if it has missing points. A row without a result has a maximum only if an adjustment by the
        // instructor gives it a score. That maximum is taken from the lab's results, so the row is incomplete if all results are.
        bool isIncomplete = MissingPointsIn(row) is { } missing ? missing > 0 : score.MaxScore > 0 && AreAllResultsIncomplete;
        // Without scores, the student gets no total.
        return isIncomplete ? score with { Scores = [], Note = IncompleteGrade.Mark } : score;
    }

    // The points of the hidden scenarios that were not run; null if the row has no result. Before release 1.5.0, the gradebook had no
    // column for them, so they are read from the result.
    private decimal? MissingPointsIn(TableRow row) => _columns.IndexOf("missing_points") is null
        ? new SubmissionFolder(_results, _columns.UnescapedCell(row, "student")).ReadResult()?.HiddenPoints
        : PointsText.TryParse(_columns.Cell(row, "missing_points"));
}
