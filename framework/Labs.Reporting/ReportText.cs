namespace Labs.Reporting;

/// <summary>Provides the points and sentences of a student's report to all file formats (text, HTML, JUnit and so on), so that the formats
/// agree with each other.</summary>
/// <remarks>
/// <para>In this code, a <i>test</i> is the result of one scenario. A change must keep these three rules:</para>
/// <para>1. Hidden scenarios must not leak. An instructor can keep scenarios from students, and their details are <i>concealed</i> unless
/// the course reveals them. So this class reads only the <see cref="StudentReport.Redacted"/> copy of its report, in which a concealed
/// scenario has just a placeholder name, its part, its points and its verdict.</para>
/// <para>2. That copy still has the trials' seeds. Print one only if <see cref="ShowsSeeds"/> is set.</para>
/// <para>3. A submission controls many texts in <see cref="Result"/>, <see cref="Tests"/> and <see cref="Bugs"/>. Pass them through
/// <see cref="PlainText"/>, which escapes control characters and limits the length. The strings that this class returns are ready to print
/// unless their comment says otherwise, but each format must still escape its own markup.</para>
/// </remarks>
internal sealed class ReportText(StudentReport unredacted)
{
    /// <summary>The line before each of the <see cref="InstructorRemarks"/>.</summary>
    public const string RemarkHeading = "Remark from your instructor:";

    private const int RefusalLengthMax = 4000;

    // A line about a failure can hold both its reason and its cause, and a result stores up to about 500 characters of each.
    private const int FailureLineLengthMax = 1100;

    private readonly StudentReport _report = unredacted.Redacted();

    public LabResult Result => _report.Result;

    public IReadOnlyList<TestResult> Tests => Result.Tests;

    /// <summary>The failures, grouped by cause into <i>bugs</i>, in the order in which the student should fix them.</summary>
    /// <remarks>The redacted copy always has this list.</remarks>
    public IReadOnlyList<FailureGroup> Bugs => _report.Bugs!;

    public IReadOnlyList<PartResult> Parts =>
    [
        .. Tests.GroupBy(test => test.Part)
            .Select(part => new PartResult(part.Key, [.. part]) { Title = _report.PartTitles.GetValueOrDefault(part.Key, "") }),
    ];

    /// <summary>Whether the trials' seeds, and the commands that contain them, may be printed.</summary>
    public bool ShowsSeeds => _report.ShowsSeeds;

    // ---- The whole grade ------------------------------------------------------------------------------------------------------------

    public string Lab => PlainText.Line(Result.Lab);

    public int Score => _report.Score;

    public int MaxScore => _report.MaxScore;

    /// <summary>Whether the submission was not run, for the reason in <see cref="RefusalText"/>.</summary>
    public bool IsRefused => Result.Refusal is not null;

    public string RefusalText => PlainText.Lines(Result.Refusal ?? "", RefusalLengthMax);

    /// <summary>The points that count after the course's rules, such as a late penalty, have been applied.</summary>
    /// <remarks>If only some of the lab was graded, a suffix says so, as in <c>24 of 30 points (only part A)</c>.</remarks>
    public string FinalPoints => PlainText.Line(_report.FinalPoints ?? SumInWords) + GradedScope.SuffixFor(Result);

    /// <summary>The sum of the scenarios' points in words, before the course's rules. It also says if the submission was not run.</summary>
    public string ScenarioPoints => $"{SumInWords}{GradedScope.SuffixFor(Result)}{(IsRefused ? ": the submission was not run" : "")}";

    // HiddenPoints belong to hidden scenarios that were not run at all, because the students' copy of the lab lacks them. Unlike the points
    // of concealed scenarios, they are not part of MaxScore.
    private string SumInWords => LabResult.DescribePoints(Score, MaxScore, Result.HiddenPoints);

    /// <summary>The notes on how the submission was graded, one line each.</summary>
    /// <remarks>A lab can build on earlier labs. <c>Models</c> names those for which the tests' own stand-in ran instead of the student's
    /// code.</remarks>
    public IEnumerable<string> Notes => Result.Models
        .Select(lab => $"The scenarios ran on the model of {lab}, and not on your own {lab}.")
        .Concat(Result.Notes).Select(note => PlainText.Line(note));

    /// <summary>The instructor's remarks, each as its lines. They are never shortened.</summary>
    public IEnumerable<string[]> InstructorRemarks =>
        _report.InstructorRemarks.Select(remark => PlainText.AsTyped(remark).Split('\n'));

    /// <summary>Returns the sentences that follow the points: the course's rules, what was graded, and with which seeds.</summary>
    public IEnumerable<string> GradingRemarks()
    {
        foreach (string note in _report.PolicyNotes) yield return PlainText.Line(note);
        if (Result.Coverage is { } coverage) yield return $"This grade covers {coverage.Describe(MaxScore + Result.HiddenPoints)}.";
        // Seeds that are derived from an instructor's secret differ from those on the student's own machine ("at home"). The instructor may
        // still choose to show them.
        if (!_report.HasSecretSeeds || IsRefused) yield break;
        string advice = ShowsSeeds ? "each failure's command repeats its trial" : "ask your instructor to repeat a failed trial for you";
        yield return $"This grade used secret seeds, so its trials differ from those at home; {advice}.";
    }

    /// <summary>Returns the seed, hashes and versions that identify the grade and are needed to repeat it.</summary>
    /// <remarks>A value can be empty. The hashes and the version come from the grader, and are not passed through
    /// <see cref="PlainText"/>.</remarks>
    public IEnumerable<(string Name, string Value)> GradeIdentifiers()
    {
        // This needs no check of ShowsSeeds. With secret seeds, BaseSeed is only an id that reveals none of them.
        yield return ("seedSet", Hex.Format(Result.BaseSeed));
        yield return ("suiteHash", Result.SuiteHash);
        yield return ("framework", Result.Framework);
        yield return ("submissionHash", Result.SubmissionHash);
        if (Result.CourseRelease is { } release) yield return ("courseRelease", PlainText.Line(release, most: 100));
        if (Result.HiddenPoints > 0) yield return ("hiddenPoints", $"{Result.HiddenPoints}");
        if (Result.Coverage is { } coverage) yield return ("coverage", coverage.Name());
    }

    // ---- One scenario ---------------------------------------------------------------------------------------------------------------

    public static string TitleOf(TestResult test) => PlainText.Line(test.Name.Replace('_', ' '));

    public bool IsPassed(TestResult test) => _report.IsPassed(test);

    /// <summary>Describes the result of a scenario's trials in one line, such as <c>2 failed in 100 trials, 1 not checked</c>.</summary>
    /// <remarks>A trial is <i>not checked</i> if it ended without a verdict. A scenario may have a <i>tolerance</i>, which lets it pass
    /// although a few of its trials did not.</remarks>
    public string DescribeTrials(TestResult test)
    {
        if (IsRefused) return "not run";
        if (_report.IsConcealed(test)) return IsPassed(test) ? "passed" : "not passed; the details are hidden";
        if (test.IsUnwritten) return TestResult.DescribeUnwritten([test]);
        string trials = test.Trials == 1 ? "1 trial" : $"{test.Trials} trials";
        if (test.Failed == 0 && test.NotChecked == 0) return $"no failure in {trials}";
        string failed = test.Failed == 0 ? "no failure" : $"{test.Failed} failed";
        string notChecked = test.NotChecked == 0 ? "" : $", {test.NotChecked} not checked";
        return $"{failed} in {trials}{notChecked}{(IsPassed(test) ? "; within its tolerance" : "")}";
    }

    /// <summary>Returns the name of the HTML file, stored beside the report, that draws a scenario's failure; null if there is
    /// none.</summary>
    /// <remarks>The grader chooses the name, so it is returned unescaped.</remarks>
    public string? PictureOf(TestResult test) => _report.Pictures.GetValueOrDefault(test.Name);

    // ---- Failures and advice --------------------------------------------------------------------------------------------------------

    /// <summary>Returns the description of each bug, with the first marked as the one to start with.</summary>
    public IReadOnlyList<FailureText> BugTexts() => [.. Bugs.Select((bug, index) => new FailureText(this, bug) { IsFirst = index == 0 })];

    /// <summary>Describes one scenario's failures in full, with their replay commands, without grouping them into bugs.</summary>
    /// <remarks>It picks one failed trial of each kind, such as safety or liveness.</remarks>
    public IEnumerable<string> FailureLines(TestResult test) => test.OneFailureOfEachKind()
        .Select(failure => new FailureText(this, new FailureGroup(test, failure, Others: [])))
        .SelectMany(text => text.FullLines().Concat(text.CommandLines()));

    /// <summary>Returns the <i>advice</i> (findings that cost no points), each with the command that repeats its trial.</summary>
    /// <remarks><c>Wording</c> is the grader's formatter, and a report without one has no advice. Concealed scenarios are not passed to it,
    /// since they have only placeholder names and no findings.</remarks>
    public IEnumerable<(string[] Lines, string? Command)> AdviceTexts() =>
        from advice in _report.Wording?.AdviceIn([.. Tests.Where(test => !_report.IsConcealed(test))]) ?? []
        select (advice.Lines.Select(SafeLine).ToArray(), ReplayCommandFor(advice.Scenario, advice.Seed));

    /// <summary>Returns the command that repeats a trial in the student's repository; null if seeds may not be shown.</summary>
    public string? ReplayCommandFor(string scenario, ulong seed)
    {
        if (!ShowsSeeds) return null;
        string models = string.Concat(Result.Models.Select(lab => $" --with-model {lab}"));
        return PlainText.Line(ReplayCommand.For("replay", Result.Lab, scenario, seed, Result.Framework) + models);
    }

    /// <summary>Returns the texts that describe a failure, which are not yet safe to print.</summary>
    /// <remarks>They come from the grader's formatter. A report without one falls back on the failure's stored kind and reason.</remarks>
    public FailureWording WordingOf(TestResult test, TrialFailure failure) =>
        _report.Wording?.Of(test, failure) ?? new FailureWording($"{failure.Kind}: {failure.Reason}");

    /// <summary>Returns the kind and the reason of a failure in one line.</summary>
    public string ReasonLine(TestResult test, TrialFailure failure) => SafeLine(WordingOf(test, failure).Reason);

    /// <summary>Makes a line about a failure safe to print, with a higher length limit than other lines have.</summary>
    public static string SafeLine(string text) => PlainText.Line(text, FailureLineLengthMax);
}
