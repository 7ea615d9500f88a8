namespace Labs.Reporting;

/// <summary>Puts a student's result into the figures and sentences that all report formats (text, HTML, JUnit and so on) share, so that
/// they agree with each other.</summary>
/// <remarks>
/// <para>Hidden scenarios must not leak. This class keeps only the <see cref="StudentReport.Redacted"/> copy of its report, in which a
/// <i>concealed</i> (hidden and not yet released) scenario has no details, so a format that reads from here can't show them.</para>
/// <para>That copy still has the seeds, which may be shown only if <see cref="ShowsSeeds"/> is set. Also, a submission controls many texts
/// in <see cref="Result"/>, so they must go through <see cref="PlainText"/> before they are printed.</para>
/// </remarks>
internal sealed class ReportText(StudentReport unredacted)
{
    private const int RefusalLengthMax = 4000;

    // A line about a failure can hold both its reason and its cause, and a result stores up to about 500 characters of each.
    private const int FailureLineLengthMax = 1100;

    private readonly StudentReport _report = unredacted.Redacted();

    public LabResult Result => _report.Result;

    public IReadOnlyList<TestResult> Tests => Result.Tests;

    /// <summary>The failures, grouped by cause into <i>bugs</i>, in the order in which the student should fix them.</summary>
    public IReadOnlyList<FailureGroup> Bugs => _report.Bugs!;

    public IReadOnlyList<PartResult> Parts =>
    [
        .. Tests.GroupBy(test => test.Part)
            .Select(part => new PartResult(part.Key, [.. part]) { Title = _report.PartTitles.GetValueOrDefault(part.Key, "") }),
    ];

    public bool ShowsSeeds => _report.ShowsSeeds;

    // ---- The whole grade ------------------------------------------------------------------------------------------------------------

    public string Lab => PlainText.Line(Result.Lab);

    public int Score => _report.Score;

    public int MaxScore => _report.MaxScore;

    /// <summary>Whether the submission was not run, for the reason in <see cref="RefusalText"/>.</summary>
    public bool IsRefused => Result.Refusal is not null;

    public string RefusalText => PlainText.Lines(Result.Refusal ?? "", RefusalLengthMax);

    /// <summary>The points that count after the course's rules, such as a late penalty, as in <c>24 of 30 points (only part
    /// A)</c>.</summary>
    public string FinalPoints => PlainText.Line(_report.FinalPoints ?? SumInWords) + GradedScope.SuffixFor(Result);

    /// <summary>The sum of the scenarios' points in words, before the course's rules. It also says if the submission was not run.</summary>
    public string ScenarioPoints => $"{SumInWords}{GradedScope.SuffixFor(Result)}{(IsRefused ? ": the submission was not run" : "")}";

    private string SumInWords => LabResult.DescribePoints(Score, MaxScore, Result.HiddenPoints);

    /// <summary>The result's notes, one line each, preceded by a note for each earlier lab that was replaced by the tests' stand-in (its
    /// <i>model</i>).</summary>
    public IEnumerable<string> Notes => Result.Models
        .Select(lab => $"The scenarios ran on the model of {lab}, and not on your own {lab}.")
        .Concat(Result.Notes).Select(note => PlainText.Line(note));

    /// <summary>Returns the sentences that follow the points: the course's rules, what was graded, and with which seeds.</summary>
    public IEnumerable<string> GradingRemarks()
    {
        foreach (string term in _report.PolicyNotes) yield return PlainText.Line(term);
        if (Result.Coverage is { } coverage) yield return $"This grade covers {coverage.Describe(MaxScore + Result.HiddenPoints)}.";
        if (!_report.HasSecretSeeds || IsRefused) yield break;
        string advice = ShowsSeeds ? "each failure's command repeats its trial" : "ask your instructor to repeat a failed trial for you";
        yield return $"This grade used secret seeds, so its trials differ from those at home; {advice}.";
    }

    /// <summary>Returns the seeds, hashes and versions that identify the grade and are needed to repeat it. A value can be empty.</summary>
    public IEnumerable<(string Name, string Value)> GradeIdentifiers()
    {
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
    /// <remarks>A trial is <i>not checked</i> if it ended without a verdict.</remarks>
    public string DescribeTrials(TestResult test)
    {
        if (IsRefused) return "not run";
        if (_report.IsConcealed(test)) return IsPassed(test) ? "passed" : "not passed; the details are hidden";
        if (test.IsUnwritten) return "not written yet";
        string trials = test.Trials == 1 ? "1 trial" : $"{test.Trials} trials";
        if (test.Failed == 0 && test.NotChecked == 0) return $"no failure in {trials}";
        string failed = test.Failed == 0 ? "no failure" : $"{test.Failed} failed";
        string notChecked = test.NotChecked == 0 ? "" : $", {test.NotChecked} not checked";
        return $"{failed} in {trials}{notChecked}{(IsPassed(test) ? "; within its tolerance" : "")}";
    }

    /// <summary>Returns the file beside the report that draws a scenario's failed run as a diagram; null if there is none.</summary>
    public string? PictureOf(TestResult test) => _report.Pictures.GetValueOrDefault(test.Name);

    // ---- Failures and advice --------------------------------------------------------------------------------------------------------

    public IReadOnlyList<FailureText> BugTexts() => [.. Bugs.Select((bug, index) => new FailureText(this, bug) { IsFirst = index == 0 })];

    /// <summary>Describes a single scenario's failures in full, one for each kind of failure, without grouping them into bugs.</summary>
    public IEnumerable<string> FailureLines(TestResult test) => test.OneFailureOfEachKind()
        .Select(failure => new FailureText(this, new FailureGroup(test, failure, Others: [])))
        .SelectMany(text => text.FullLines().Concat(text.CommandLines()));

    /// <summary>Returns the findings that cost no points, each with its <see cref="ReplayCommandFor"/> command.</summary>
    public IEnumerable<(string[] Lines, string? Command)> AdviceTexts() =>
        from advice in _report.Wording?.AdviceIn([.. Tests.Where(test => !_report.IsConcealed(test))]) ?? []
        select (advice.Lines.Select(SafeLine).ToArray(), ReplayCommandFor(advice.Scenario, advice.Seed));

    /// <summary>Returns the command that repeats a trial in the student's repository; null if its seed is secret.</summary>
    public string? ReplayCommandFor(string scenario, ulong seed)
    {
        if (!ShowsSeeds) return null;
        string models = string.Concat(Result.Models.Select(lab => $" --with-model {lab}"));
        return PlainText.Line(ReplayCommand.For("replay", Result.Lab, scenario, seed, Result.Framework) + models);
    }

    /// <summary>Returns the grader's wording of a failure or, if the report has none, the stored kind and reason. The text is not yet safe
    /// to print.</summary>
    public FailureWording WordingOf(TestResult test, TrialFailure failure) =>
        _report.Wording?.Of(test, failure) ?? new FailureWording($"{failure.Kind}: {failure.Reason}");

    /// <summary>Returns the kind and the reason of a failure in one line.</summary>
    public string ReasonLine(TestResult test, TrialFailure failure) => SafeLine(WordingOf(test, failure).Reason);

    /// <summary>Makes a line about a failure safe to print, with a higher length limit than other lines have.</summary>
    public static string SafeLine(string text) => PlainText.Line(text, FailureLineLengthMax);
}
