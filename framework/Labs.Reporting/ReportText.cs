namespace Labs.Reporting;

/// <summary>The figures and sentences that all report files share.</summary>
/// <remarks>It keeps only the <see cref="StudentReport.Redacted"/> copy of its report, so a file that is made from it can't show a
/// concealed scenario's details. That copy still has the seeds, which may be shown only if <see cref="ShowsSeeds"/> is set.</remarks>
internal sealed class ReportText(StudentReport unredacted)
{
    private const int RefusalMax = 4000;

    // A result has up to 500 characters of a reason, and as many of its cause.
    private const int LineMax = 1100;

    private readonly StudentReport _report = unredacted.Redacted();

    public LabResult Result => _report.Result;

    public IReadOnlyList<TestResult> Tests => Result.Tests;

    /// <summary>The bugs, in the order in which to fix them.</summary>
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

    public string RefusalText => PlainText.Lines(Result.Refusal ?? "", RefusalMax);

    /// <summary>The points that count under the course's rules, such as <c>24 of 30 points (only part A)</c>.</summary>
    public string FinalPoints => PlainText.Line(_report.FinalPoints ?? SumInWords) + Coverage.RemarkOn(Result);

    /// <summary>The sum of the scenarios, before the course's rules. It also says if the submission was not run.</summary>
    public string ScenarioPoints => $"{SumInWords}{Coverage.RemarkOn(Result)}{(IsRefused ? ": the submission was not run" : "")}";

    private string SumInWords => LabResult.DescribePoints(Score, MaxScore, Result.HiddenPoints);

    /// <summary>The notes on how the submission was read, each in one line.</summary>
    public IEnumerable<string> Notes => Result.Models
        .Select(lab => $"The scenarios ran on the model of {lab}, and not on your own {lab}.")
        .Concat(Result.Notes).Select(note => PlainText.Line(note));

    /// <summary>Returns the sentences that follow the points: the course's rules, what was graded, and with which seeds.</summary>
    public IEnumerable<string> Sentences()
    {
        foreach (string term in _report.Terms) yield return PlainText.Line(term);
        if (Result.Coverage is { } coverage) yield return $"This grade covers {coverage.Describe(MaxScore + Result.HiddenPoints)}.";
        if (!_report.HasSecretSeeds || IsRefused) yield break;
        string advice = ShowsSeeds ? "each failure's command repeats its trial" : "ask your instructor to repeat a failed trial for you";
        yield return $"This grade used secret seeds, so its trials differ from those at home; {advice}.";
    }

    /// <summary>Returns the seeds and versions that are needed to repeat the grade.</summary>
    public IEnumerable<(string Name, string Value)> Receipt()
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

    /// <summary>Describes the result of a scenario's trials in one line.</summary>
    public string Outcome(TestResult test)
    {
        if (IsRefused) return "not run";
        if (_report.IsConcealed(test)) return IsPassed(test) ? "passed" : "not passed; the details are hidden";
        if (test.IsUnwritten) return "not written yet";
        string trials = test.Trials == 1 ? "1 trial" : $"{test.Trials} trials";
        if (test.Failed == 0 && test.NotChecked == 0) return $"no failure in {trials}";
        string failed = test.Failed == 0 ? "no failure" : $"{test.Failed} failed";
        string undecided = test.NotChecked == 0 ? "" : $", {test.NotChecked} not checked";
        return $"{failed} in {trials}{undecided}{(IsPassed(test) ? "; within its tolerance" : "")}";
    }

    /// <summary>Returns the file beside the report that shows a scenario's failed run; null if there is none.</summary>
    public string? PictureOf(TestResult test) => _report.Pictures.GetValueOrDefault(test.Name);

    // ---- Failures and advice --------------------------------------------------------------------------------------------------------

    public IReadOnlyList<FailureText> BugTexts() => [.. Bugs.Select((bug, index) => new FailureText(this, bug) { IsFirst = index == 0 })];

    /// <summary>Describes one failure of each kind in a scenario.</summary>
    public IEnumerable<string> FailureLines(TestResult test) => test.OneFailureOfEachKind()
        .Select(failure => new FailureText(this, new FailureGroup(test, failure, Others: [])))
        .SelectMany(text => text.Whole().Concat(text.CommandLines()));

    /// <summary>Returns the advice, each with its <see cref="Replay"/> command.</summary>
    public IEnumerable<(string[] Lines, string? Command)> AdviceTexts() =>
        from advice in _report.Words?.AdviceIn([.. Tests.Where(test => !_report.IsConcealed(test))]) ?? []
        select (advice.Lines.Select(SafeLine).ToArray(), Replay(advice.Scenario, advice.Seed));

    /// <summary>Returns the command that repeats a trial in the student's repository; null if its seed is secret.</summary>
    public string? Replay(string scenario, ulong seed)
    {
        if (!ShowsSeeds) return null;
        string models = string.Concat(Result.Models.Select(lab => $" --with-model {lab}"));
        return PlainText.Line(ReplayCommand.For("replay", Result.Lab, scenario, seed, Result.Framework) + models);
    }

    /// <summary>Returns the words of a failure, which are not yet safe to print.</summary>
    public FailureWords WordsOf(TestResult test, TrialFailure failure) =>
        _report.Words?.Of(test, failure) ?? new FailureWords($"{failure.Kind}: {failure.Reason}");

    /// <summary>Returns the kind and the reason of a failure in one line.</summary>
    public string ReasonLine(TestResult test, TrialFailure failure) => SafeLine(WordsOf(test, failure).Reason);

    /// <summary>Makes a line about a failure safe to print. It may be longer than other lines.</summary>
    public static string SafeLine(string text) => PlainText.Line(text, LineMax);
}
