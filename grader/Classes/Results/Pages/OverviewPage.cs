using System.Globalization;
using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Renders the instructor's overview of a graded class: what to check before uploading the grades, statistics, a table of all
/// students, and the failures that several students share.</summary>
/// <remarks>This class only computes the data. The layout is in <c>overview.liquid</c>, which reads the properties of the anonymous objects
/// below by name, so the compiler won't notice if a renamed property breaks the template.</remarks>
/// <param name="rows">All submissions, including those without a result.</param>
/// <param name="others">The grades of the students for whom no submission counts.</param>
internal sealed class OverviewPage(Lab lab, IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others, CourseRules rules)
{
    private const int SimilarFailuresMax = 50;
    private const int NamesPerFailureMax = 80;

    private const int TallestBarPixels = 80;

    private readonly GradedSubmission[] _graded = [.. rows.Where(row => row.Result is not null)];

    // A result has a Refusal if the submission was not run, for example because it doesn't compile.
    private readonly LabResult[] _resultsThatRan =
        [.. rows.Select(row => row.Result).OfType<LabResult>().Where(result => result.Refusal is null)];

    // A Result belongs to a submission, which a team may share. A grade is one student's score after late penalty and adjustments.
    private readonly StudentGrade[] _finalGrades =
        [.. rows.SelectMany(row => row.Grades).Concat(others).Where(grade => grade.Score is not null)];

    /// <summary>Messages at the top, for example that the results are preliminary.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>Remarks for the section "Check before you upload", such as where the scores go.</summary>
    public IReadOnlyList<string> Checks { get; init; } = [];

    /// <summary>The reasons why scores are missing from the file for the learning platform, one sentence each.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Returns the page's HTML.</summary>
    public string Render()
    {
        var scenarios = ScenarioColumn.Of(_graded.Select(row => row.Result!));
        var similarFailures = SimilarFailures().ToList();
        // The cases that the instructor must decide before their scores count. Each has a Problem, and advice on settling it (Fix).
        var questions = rules.Questions(rows);
        var model = new
        {
            Unresolved = questions.Count + Problems.Count,
            Questions = questions.GroupBy(open => open.Fix, (fix, same) => new { Fix = fix, Cases = same.ToArray() }),
            Problems,
            // Suggests '--attempts best' (count each student's best attempt) if that would settle any question; otherwise empty.
            Shortcuts = OpenQuestion.SuggestAttemptsBest(questions).ToArray(),
            Checklist = new Checklist(rows, others) { Notes = Checks },
            OpenReason = ReviewReasons.Open,
            Notices,
            Submissions = rows.Count,
            Run = _resultsThatRan.Length,
            NotRun = _graded.Length - _resultsThatRan.Length,
            Failed = rows.Count(row => row.NoResultReason == GradeState.Failed),
            Deadline = rules.Deadline?.ToString() ?? "",
            Parts = Parts(scenarios).ToArray(),
            Histogram = Histogram(),
            Scenarios = scenarios,
            Students = new StudentTable(rows, others, scenarios, rules.Authorship).Model(),
            Alike = similarFailures.Take(SimilarFailuresMax).ToArray(),
            // Negative if all fit. The template shows only a positive number.
            AlikeLeftOut = similarFailures.Count - SimilarFailuresMax,
            Identical = IdenticalFiles().ToArray(),
        };
        return HtmlPage.RenderPage(lab.Title, template: "overview", model, script: "class.js");
    }

    // Returns a row of statistics for each part of the lab (A, B, ...), and one for the final scores. A part's row counts each submission
    // once, before penalties and adjustments. The final scores count each student. A 'test' is the result of one scenario.
    private IEnumerable<object> Parts(IReadOnlyList<ScenarioColumn> scenarios)
    {
        if (_graded.Length == 0) yield break;
        foreach (string name in scenarios.Select(scenario => scenario.Test.Part).Distinct())
        {
            var tests = _graded.Select(row => row.Result!.Tests.Where(test => test.Part == name));
            yield return Statistics(
                lab.Parts.FirstOrDefault(part => part.Name == name) is { } known ? $"{name}: {known.Title}" : name,
                [.. tests.Select(testsOfPart => ((decimal)testsOfPart.Sum(test => test.Score), testsOfPart.Sum(test => test.Points)))]);
        }

        if (_finalGrades.Length > 0)
            yield return Statistics("Final scores", [.. _finalGrades.Select(grade => (grade.Score ?? 0, grade.MaxScore))]);
    }

    private static object Statistics(string title, (decimal Score, int Max)[] scores) => new
    {
        Title = title,
        // The maximum may differ between results, for example if they come from different releases.
        Points = string.Join(" or ", scores.Select(one => one.Max).Distinct().Order()),
        Median = PointsText.Format(MedianOf([.. scores.Select(one => one.Score).Order()])),
        Mean = scores.Average(one => one.Score).ToString("0.0", CultureInfo.InvariantCulture),
        WithAll = scores.Count(one => one.Score >= one.Max),
        WithNone = scores.Count(one => one.Score == 0),
    };

    private static decimal MedianOf(decimal[] sorted) => (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;

    // Returns the bars of the histogram of final scores: StudentTable.Shares equal ranges, each labeled with its lowest percentage, and a
    // last bar for full points. A click on a bar filters the table of students by the bar's index, so both use ShareOf.
    private IEnumerable<object> Histogram()
    {
        int[] counts = new int[StudentTable.Shares + 1];
        foreach (var grade in _finalGrades) counts[StudentTable.ShareOf(grade)]++;
        return counts.Select((count, share) => new
        {
            Title = share == StudentTable.Shares ? "all" : $"{share * 100 / StudentTable.Shares} %",
            Count = count,
            Height = count * TallestBarPixels / Math.Max(1, counts.Max()),
        });
    }

    // Lists the authors of each set of submissions with exactly the same files. Untouched starter code is no copy, and teammates may each
    // hand in their common work. But if anybody else has a team's files, all of them are named. Files that don't compile have a hash,
    // but those that can't be read have none.
    private IEnumerable<string[]> IdenticalFiles() =>
        from row in _graded
        where row.Result!.SubmissionHash.Length > 0 && row.CountedVersion.MayHaveWork
        group row by row.Result!.SubmissionHash into same
        let names = same.Select(row => row.Submission.Name).ToHashSet()
        where !same.Any(row => names.IsSubsetOf(rules.Authorship.CopiesOf(row.Submission).Select(ofTeam => ofTeam.Name)))
        select same.Select(row => row.Names).ToArray();

    // Finds the failures that several submissions share, the most widespread first. MarkOf reduces a failure to its kind and the rule that
    // was broken, without source lines, so equal marks suggest the same bug. Each student's name links to their first scenario with that
    // mark. If teammates have each handed in their common work, it counts once. Optional scenarios whose code the student hasn't written
    // are skipped.
    private IEnumerable<object> SimilarFailures() =>
        from row in _graded
        where row.Result!.Refusal is null
        group row by rules.Authorship.CopiesOf(row.Submission).Select(copy => copy.Name).Min(StringComparer.Ordinal) into work
        let result = work.First().Result!
        let names = string.Join("; ", work.Select(row => row.Names))
        from test in result.Tests.Index()
        where !test.Item.IsUnwrittenOptional
        from failure in test.Item.Failures
        group (result.Submission, Authors: names, test.Index, test.Item.Name, failure.Reason) by FailureCause.MarkOf(failure) into sameCause
        let students = sameCause.DistinctBy(one => one.Submission).ToList()
        let scenarioCount = sameCause.DistinctBy(one => one.Name).Count()
        where students.Count > 1
        orderby students.Count descending, scenarioCount descending, sameCause.Key.Kind, students[0].Reason
        select new
        {
            sameCause.Key.Kind,
            students[0].Reason,
            students.Count,
            Scenario = ScenarioColumn.TitleOf(students[0].Name, _resultsThatRan),
            OtherScenarios = scenarioCount - 1,
            Students = students.Take(NamesPerFailureMax)
                .Select(one => new { Name = one.Authors, Link = FailuresPage.Link(one.Submission, one.Index) }),
        };
}
