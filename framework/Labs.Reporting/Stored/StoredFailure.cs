using System.Text.Json.Serialization;

namespace Labs.Reporting;

/// <summary>The JSON form of a <see cref="TrialFailure"/>, a trial that failed or reached no verdict, in a result file.</summary>
/// <remarks>
/// <para>The properties' names and order are those of the file. Files of all earlier releases must still load, so a new property must be
/// optional. Copy it in both <see cref="Of"/> and <see cref="ToFailure"/>.</para>
/// <para>The <c>Description</c> texts become the published <c>result.schema.json</c>, and a test checks that this schema is up to date.
/// They can refer to "the next" properties, so take care when you insert one.</para>
/// </remarks>
internal sealed record StoredFailure
{
    [Description("The trial's number in its scenario, from 0.")]
    public required int Trial { get; init; }

    [Description("The trial's seed.")]
    public required ulong Seed { get; init; }

    [Description("The kind of failure, such as safety, liveness or hang; or inconclusive.")]
    public required string Kind { get; init; }

    [Description("What went wrong. The wording can change between releases.")]
    public required string Reason { get; init; }

    // Reason is the complete line, made of Text, Cause and See.
    [Description("The reason, without the cause and the link. Results of release 1.2.0 and earlier lack this member and the next four.")]
    public string? Text { get; init; }

    [Description("The section of the handout that explains the failure, such as labs/NAME/README.md#votes.")]
    public string? See { get; init; }

    [Description("The id of the lab's rule that was broken.")]
    public string? Rule { get; init; }

    // A probe is an optional method through which a student's server shows its state.
    [Description("The first wrong state that a probe showed before the failure.")]
    public CheckFinding? Cause { get; init; }

    [Description("The submission's line that threw, looped or left the simulation.")]
    public FailurePlace? Place { get; init; }

    [Description("True if the submission lacks code that the scenario needs.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unwritten { get; init; }

    [Description("The earlier lab to which the missing code belongs, if it isn't this lab's. Results before release 1.23.0 lack it.")]
    public string? MissingLab { get; init; }

    [Description("The virtual time of the failure, unless it can differ between two runs. Results before release 1.8.0 lack it.")]
    public decimal? AtSeconds { get; init; }

    // Other null properties are omitted from the file. This one is required when a file is read, so it must be written even if it is null.
    [Description("The hash of the run's events; null if it can differ between two runs.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required ulong? TraceHash { get; init; }

    [Description("The command that repeats the trial.")]
    public required string Replay { get; init; }

    // The grader groups similar failures into "bugs". A "share" is the part of a grade that one machine runs with --shard.
    [Description("The explanation. Only one failure of each of the first five bugs has one; in a share, one of each scenario. No hidden scenario has one.")]
    public StoredEvidence? Evidence { get; init; }

    public static StoredFailure Of(TrialFailure failure) => new()
    {
        Trial = failure.Trial,
        Seed = failure.Seed,
        Kind = failure.Kind,
        Reason = failure.Reason,
        Text = failure.Text,
        See = failure.See,
        Rule = failure.Rule,
        Cause = failure.Cause,
        Place = failure.Place,
        Unwritten = failure.IsUnwritten,
        MissingLab = failure.MissingLab,
        // RepeatableAt is At, but null if there is no TraceHash, as when the trial was killed. The time of such a trial could differ when
        // it is graded again.
        AtSeconds = failure.RepeatableAt is { } at ? Seconds.Of(at) : null,
        TraceHash = failure.TraceHash,
        Replay = failure.Replay,
        Evidence = failure.Evidence,
    };

    public TrialFailure ToFailure() => new()
    {
        Trial = Trial,
        Seed = Seed,
        Kind = Kind,
        Reason = Reason,
        Text = Text,
        See = See,
        Rule = Rule,
        Cause = Cause,
        Place = Place,
        IsUnwritten = Unwritten,
        MissingLab = MissingLab,
        At = AtSeconds is { } at ? Seconds.ToTime(at) : null,
        TraceHash = TraceHash,
        Replay = Replay,
        Evidence = Evidence,
    };
}
