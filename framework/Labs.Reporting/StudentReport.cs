namespace Labs.Reporting;

/// <summary>A result as students see it, from which all report files are made. Its text is safe to print, and each score is between 0 and
/// the scenario's points, so all files have the same points.</summary>
/// <remarks>A hidden scenario is <i>concealed</i>, unless <see cref="ShowsHidden"/> is set: it appears under a name such as
/// <c>Hidden_scenario_1</c>, with only its part, points and verdict. <see cref="Result"/> still has everything, so a report file must take
/// names and failures from <see cref="Tests"/> and <see cref="Bugs"/>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StudentReport(LabResult Result)
{
    private const int RefusalMax = 4000;

    // A result has up to 500 characters of a reason, and as many of its cause.
    private const int LineMax = 1100;

    /// <summary>The reason why the submission was not run; null if it was.</summary>
    public string? Refusal => Result.Refusal;

    /// <summary>Whether the report shows seeds and commands that replay a trial. It should not if the seeds come from a secret.</summary>
    public bool ShowsSeeds { get; init; } = true;

    /// <summary>Whether the report shows the names and failures of hidden scenarios. Otherwise it shows only their points.</summary>
    public bool ShowsHidden { get; init; }

    /// <summary>Returns the cause of a failure, for a report that the grader has not made. Failures with equal causes are reported only
    /// once. By default, the cause is the kind and the reason.</summary>
    public Func<TrialFailure, object> CauseOf { get; init; } = failure => (failure.Kind, failure.Reason);

    /// <summary>Sentences about the course's rules: who gets the points, and what a late submission costs.</summary>
    public IReadOnlyList<string> Terms { get; init; } = [];

    /// <summary>The points that count under the course's rules, in words, such as <c>24 of 30 points</c>; null if they are the sum of the
    /// scenarios.</summary>
    public string? FinalPoints { get; init; }

    /// <summary>The files beside the report that show a failed run as a picture, by the scenario's name.</summary>
    public IReadOnlyDictionary<string, string> Pictures { get; init; } = new Dictionary<string, string>();

    /// <summary>The points that the submission gets.</summary>
    public int Score => Result.Tests.Sum(ScoreOf);

    /// <summary>The maximum points.</summary>
    public int MaxScore => Result.Tests.Sum(PointsOf);

    /// <summary>Returns a scenario's score, which is between 0 and its points.</summary>
    public static int ScoreOf(TestResult test) => Math.Clamp(test.Score, 0, PointsOf(test));

    /// <summary>Returns a scenario's maximum points.</summary>
    public static int PointsOf(TestResult test) => Math.Max(0, test.Points);

    /// <summary>The bugs as the grader has grouped them, in the order in which to fix them. Without it, the report groups them itself, by
    /// <see cref="CauseOf"/>.</summary>
    internal IReadOnlyList<FailureGroup>? Order { get; init; }

    /// <summary>The grader's explanations of failures. Without them, the report shows the kinds and reasons that the result
    /// stores.</summary>
    internal IReportWords? Words { get; init; }

    /// <summary>The titles of the lab's parts, by their letters.</summary>
    internal IReadOnlyDictionary<string, string> PartTitles { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether the seeds come from a secret. They also do if they are not shown.</summary>
    internal bool HasSecretSeeds { get => field || !ShowsSeeds; init; }

    // ---- What the student may see -----------------------------------------------------------------------------------------------

    /// <summary>The scenarios, without those of an optional part that is not written yet. Of a concealed scenario, only the part, the
    /// points and the verdict remain.</summary>
    internal IReadOnlyList<TestResult> Tests
    {
        get
        {
            int hidden = 0;
            return [.. Result.Shown.Tests.Select(test => IsConcealed(test) ? OnlyPoints(test, ++hidden) : test)];
        }
    }

    /// <summary>The bugs that the student may see, in order.</summary>
    internal IEnumerable<FailureGroup> Bugs => (Order ?? GroupFailuresByCause()).Where(bug => !IsConcealed(bug.Test));

    // Advice may quote a trial, so a concealed scenario gives none.
    private IEnumerable<TestResult> UnconcealedTests => Result.Shown.Tests.Where(test => !IsConcealed(test));

    /// <summary>Selects the pictures that the student may see.</summary>
    /// <param name="pictures">The files, by the scenario's name.</param>
    public IReadOnlyDictionary<string, string> Visible(IReadOnlyDictionary<string, string> pictures) => pictures
        .Where(picture => ShowsSeeds && !Result.Tests.Any(test => test.Name == picture.Key && IsConcealed(test))).ToDictionary();

    private bool IsConcealed(TestResult test) => test.IsHidden && !ShowsHidden;

    // A submission controls the texts of its failures, and also its numbers of calls and events. So none of them is copied.
    private static TestResult OnlyPoints(TestResult test, int number) => new()
    {
        Name = $"Hidden_scenario_{number}",
        Part = test.Part,
        IsHidden = true,
        Points = test.Points,
        Score = test.Score,
        Verdict = test.Verdict,
        Passed = 0,
        Failed = 0,
        Inconclusive = 0,
        Failures = [],
        VirtualTime = TimeSpan.Zero,
        Rpcs = 0,
        Events = 0,
    };

    // ---- Wording ----------------------------------------------------------------------------------------------------------------

    internal IReadOnlyList<PartResult> Parts =>
    [
        .. Tests.GroupBy(test => test.Part)
            .Select(part => new PartResult(part.Key, [.. part]) { Title = PartTitles.GetValueOrDefault(part.Key, "") }),
    ];

    /// <summary>The notes on how the submission was read, each in one line.</summary>
    internal IEnumerable<string> Notes => Result.Models
        .Select(lab => $"The scenarios ran on the model of {lab}, and not on your own {lab}.")
        .Concat(Result.Shown.Notes).Select(note => PlainText.Line(note));

    internal string Lab => PlainText.Line(Result.Lab);

    /// <summary>The points for a title: those that count under the course's rules, with a remark on what the grade covers.</summary>
    internal string HeadlinePoints => PlainText.Line(FinalPoints ?? Points) + Coverage.RemarkOn(Result);

    /// <summary>The sum of the scenarios, before the course's rules. It also says if the submission was not run.</summary>
    internal string Total => $"{Points}{Coverage.RemarkOn(Result)}{(Refusal is null ? "" : ": the submission was not run")}";

    private string Points => LabResult.DescribePoints(Score, MaxScore, Result.HiddenPoints);

    /// <summary>The seeds and versions that are needed to repeat the grade.</summary>
    internal IEnumerable<(string Name, string Value)> Receipt
    {
        get
        {
            yield return ("seedSet", Hex.Format(Result.BaseSeed));
            yield return ("suiteHash", Result.SuiteHash);
            yield return ("framework", Result.Framework);
            yield return ("submissionHash", Result.SubmissionHash);
            if (Result.CourseRelease is { } release) yield return ("courseRelease", PlainText.Line(release, most: 100));
            if (Result.HiddenPoints > 0) yield return ("hiddenPoints", $"{Result.HiddenPoints}");
            if (Result.Coverage is { } coverage) yield return ("coverage", coverage.Name());
        }
    }

    internal string RefusalText => PlainText.Lines(Refusal ?? "", RefusalMax);

    internal static string TitleOf(TestResult test) => PlainText.Line(test.Name.Replace('_', ' '));

    internal bool IsPassed(TestResult test) => Refusal is null && test.Verdict == TestVerdict.Passed;

    /// <summary>Describes the result of a scenario's trials in one line.</summary>
    internal string Outcome(TestResult test)
    {
        if (Refusal is not null) return "not run";
        if (IsConcealed(test)) return IsPassed(test) ? "passed" : "not passed; the details are hidden";
        if (test.IsUnwritten) return "not written yet";
        if (test.Failed == 0 && test.NotChecked == 0) return $"no failure in {Count(test.Trials)}";
        string failed = test.Failed == 0 ? "no failure" : $"{test.Failed} failed";
        string undecided = test.NotChecked == 0 ? "" : $", {test.NotChecked} not checked";
        return $"{failed} in {Count(test.Trials)}{undecided}{(IsPassed(test) ? "; within its tolerance" : "")}";
    }

    /// <summary>Returns the sentences that follow the points: the course's rules, what was graded, and with which seeds.</summary>
    internal IEnumerable<string> Sentences()
    {
        foreach (string term in Terms) yield return PlainText.Line(term);
        if (Result.Coverage is { } coverage) yield return $"This grade covers {coverage.Describe(MaxScore + Result.HiddenPoints)}.";
        if (!HasSecretSeeds || Refusal is not null) yield break;
        string advice = ShowsSeeds ? "each failure's command repeats its trial" : "ask your instructor to repeat a failed trial for you";
        yield return $"This grade used secret seeds, so its trials differ from those at home; {advice}.";
    }

    /// <summary>Describes the bugs, in order.</summary>
    internal IReadOnlyList<FailureText> BugTexts() => [.. Bugs.Select((bug, index) => new FailureText(this, bug) { IsFirst = index == 0 })];

    /// <summary>Returns one failure of each kind in a scenario, as lines. The one with a timeline comes first.</summary>
    internal IEnumerable<string> FailureLines(TestResult test) => OneFailureOfEachKind(test)
        .Select(failure => new FailureText(this, test, failure))
        .SelectMany(text => text.Whole().Concat(text.CommandLines()));

    /// <summary>Returns the advice, each with the command that repeats its trial; null if its seed is secret.</summary>
    internal IEnumerable<(string[] Lines, string? Command)> AdviceTexts() =>
        from advice in Words?.AdviceIn([.. UnconcealedTests]) ?? []
        select (advice.Lines.Select(SafeLine).ToArray(), ShowsSeeds ? Replay(advice.Scenario, advice.Seed) : null);

    /// <summary>Returns the command that repeats a failed trial in the student's repository.</summary>
    internal string Replay(TestResult test, TrialFailure failure) => Replay(test.Name, failure.Seed);

    /// <summary>Returns the words of a failure, which are not yet safe to print.</summary>
    internal FailureWords WordsOf(TestResult test, TrialFailure failure) =>
        Words?.Of(test, failure) ?? new FailureWords($"{failure.Kind}: {failure.Reason}");

    /// <summary>Returns the kind and the reason of a failure in one line.</summary>
    internal string ReasonLine(TestResult test, TrialFailure failure) => SafeLine(WordsOf(test, failure).Reason);

    /// <summary>Makes a line about a failure safe to print. It may be longer than other lines.</summary>
    internal static string SafeLine(string text) => PlainText.Line(text, LineMax);

    private string Replay(string scenario, ulong seed) => PlainText.Line(
        ReplayCommand.For("replay", Result.Lab, scenario, seed, Result.Framework)
        + string.Concat(Result.Models.Select(lab => $" --with-model {lab}")));

    // A failure with evidence is preferred, because only it has a timeline.
    private static IEnumerable<TrialFailure> OneFailureOfEachKind(TestResult test) =>
        test.Failures.OrderBy(failure => failure.Evidence is null).DistinctBy(failure => failure.Kind);

    // Failures that a scenario has tolerated come last.
    private IEnumerable<FailureGroup> GroupFailuresByCause() => Tests
        .SelectMany(OneFailureOfEachKind, (test, failure) => (Test: test, Failure: failure))
        .OrderBy(found => IsPassed(found.Test))
        .GroupBy(found => CauseOf(found.Failure), (_, alike) => FailureGroup.Of(alike));

    private static string Count(int trials) => trials == 1 ? "1 trial" : $"{trials} trials";
}
