using System.Text.Json.Serialization;

namespace Labs.Reporting;

/// <summary>The JSON form of a <see cref="TestResult"/>, the outcome of one scenario, in a result file.</summary>
/// <remarks>
/// <para>The properties' names and order are those of the file, and null properties are omitted. Files of all earlier releases must still
/// load, so a new property must be optional. Copy it in both <see cref="Of"/> and <see cref="ToResult"/>.</para>
/// <para>The <c>Description</c> texts become the published <c>result.schema.json</c>, and a test checks that this schema is up to date.
/// <see cref="TestResult"/> explains the members in more detail.</para>
/// </remarks>
internal sealed record StoredTest
{
    [Description("The scenario's name.")]
    public required string Name { get; init; }

    [Description("The scenario's part of the lab.")]
    public required string Part { get; init; }

    // A hidden scenario is kept from students. For other scenarios this is null and not false, so that the file omits it.
    [Description("True for a hidden scenario.")]
    public bool? Hidden { get; init; }

    [Description("The scenario's maximum points.")]
    public required int Points { get; init; }

    [Description("The points that the submission gets: all or none.")]
    public required int Score { get; init; }

    [Description("Only a scenario that has passed gets its points.")]
    public required TestVerdict Verdict { get; init; }

    [Description("The number of trials that were run.")]
    public required int Trials { get; init; }

    [Description("The number of trials that passed.")]
    public required int Passed { get; init; }

    [Description("The number of trials that release 1.4.0 counted as passed, although they ended early. Later releases count them as inconclusive. It is left out if it is 0.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int EndedEarly { get; init; }

    [Description("The number of trials that failed.")]
    public required int Failed { get; init; }

    // These trials neither passed nor failed. To "draw plans" is to generate the steps of each trial at random.
    [Description("The number of trials that were not checked. A scenario that draws its plans can pass with a few.")]
    public required int Inconclusive { get; init; }

    [Description("The first ten trials that did not pass.")]
    public required IReadOnlyList<StoredFailure> Failures { get; init; }

    // A probe is an optional method through which a student's server shows its state.
    [Description("A wrong state that a probe showed in a trial that passed. It costs no points.")]
    public string? Advice { get; init; }

    [Description("The first rule that a trial broke without losing points, because the rule only gives advice.")]
    public CheckFinding? AdvisedRule { get; init; }

    // This total and the next two must be the same on every machine. So they leave out trials that aren't repeatable, such as those whose
    // process was killed.
    [Description("The virtual time of the trials.")]
    public required decimal VirtualSeconds { get; init; }

    [Description("The number of calls in the trials.")]
    public required long Rpcs { get; init; }

    [Description("The number of events in the trials.")]
    public required long Events { get; init; }

    public static StoredTest Of(TestResult test) => new()
    {
        Name = test.Name,
        Part = test.Part,
        Hidden = test.IsHidden ? true : null,
        Points = test.Points,
        Score = test.Score,
        Verdict = test.Verdict,
        Trials = test.Trials,
        Passed = test.Passed,
        EndedEarly = test.EndedEarly,
        Failed = test.Failed,
        Inconclusive = test.Inconclusive,
        Failures = [.. test.Failures.Select(StoredFailure.Of)],
        Advice = test.Advice,
        AdvisedRule = test.AdvisedRule,
        VirtualSeconds = Seconds.Of(test.VirtualTime),
        Rpcs = test.Rpcs,
        Events = test.Events,
    };

    /// <summary>Converts back to a result. <see cref="Trials"/> is ignored, because a result computes it from the other counts.</summary>
    public TestResult ToResult() => new()
    {
        Name = Name,
        Part = Part,
        IsHidden = Hidden == true,
        Points = Points,
        Score = Score,
        Verdict = Verdict,
        Passed = Passed,
        EndedEarly = EndedEarly,
        Failed = Failed,
        Inconclusive = Inconclusive,
        // The deserializer doesn't reject a null element of a list.
        Failures = [.. Failures.Select(failure => failure?.ToFailure() ?? throw new FormatException("an entry of failures is null"))],
        Advice = Advice,
        AdvisedRule = AdvisedRule,
        VirtualTime = Seconds.ToTime(VirtualSeconds),
        Rpcs = Rpcs,
        Events = Events,
    };
}
