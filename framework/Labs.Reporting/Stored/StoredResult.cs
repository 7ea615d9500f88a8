namespace Labs.Reporting;

/// <summary>The JSON form of a <see cref="LabResult"/>: the top-level object of a result file.</summary>
/// <remarks>
/// <para>It is a separate type so that <see cref="LabResult"/> can change while the file format stays stable. The properties' names and
/// order are those of the file, and null properties are omitted. Files of all earlier releases must still load, so a new property must be
/// optional. Copy it in both <see cref="Of"/> and <see cref="ToResult"/>.</para>
/// <para>The <c>Description</c> texts become the published <c>result.schema.json</c>, and a test checks that this schema is up to date. In
/// them, a <i>share</i> is the part of a grade that one machine runs with <c>--shard</c>.</para>
/// </remarks>
[Description("The result of grading one submission for one lab.")]
internal sealed record StoredResult
{
    [Description("The format: labs-result/1.")]
    public required string Schema { get; init; }

    [Description("The lab's name.")]
    public required string Lab { get; init; }

    [Description("The name of the submission's folder or archive.")]
    public required string Submission { get; init; }

    [Description("The SHA-256 hash of the submitted paths and files; empty if they can't be read.")]
    public required string SubmissionHash { get; init; }

    // An instructor can derive the trials' seeds from a secret instead. The id that is then stored here reveals none of the seeds.
    [Description("The seed from which all seeds are derived. With a secret, the id of the set of seeds.")]
    public required ulong BaseSeed { get; init; }

    [Description("The sum of the scenarios' scores.")]
    public required int Score { get; init; }

    [Description("The sum of the scenarios' points.")]
    public required int MaxScore { get; init; }

    // A handout is the students' copy of the course, which lacks the instructor's hidden scenarios.
    [Description("In a handout: the points of the hidden scenarios, which were not graded and are not part of maxScore.")]
    public int? HiddenPoints { get; init; }

    [Description("Present if less than the whole lab was graded. For a share, it is about all shares together. Results before release 1.8.0 lack it.")]
    public GradedScope? Coverage { get; init; }

    [Description("The graded scenarios, in the lab's order.")]
    public required IReadOnlyList<StoredTest> Tests { get; init; }

    [Description("The elapsed time of the grading.")]
    public required decimal WallSeconds { get; init; }

    // The names of the protections, such as "memory". Unknown names are ignored when a file is read.
    [Description("The parts of the sandbox that were in effect.")]
    public IReadOnlyList<string>? Walls { get; init; }

    [Description("The virtual time of all scenarios.")]
    public required decimal VirtualSeconds { get; init; }

    [Description("The release that graded the submission.")]
    public required string Framework { get; init; }

    [Description("The release of the course, if it has one: the instructor's number, and in a handout the id of its files.")]
    public string? CourseRelease { get; init; }

    [Description("The SHA-256 hash of the lab's contract, suite and lab.json.")]
    public required string SuiteHash { get; init; }

    // A lab can build on earlier ("lower") labs. A model is the tests' own stand-in for the student's solution of such a lab.
    [Description("The lower labs that the suite's models replaced (--with-model), if any.")]
    public IReadOnlyList<string>? Models { get; init; }

    [Description("Why no trial was run, such as a compile error.")]
    public string? Refusal { get; init; }

    // For example, a note says that there were two archives with the same files.
    [Description("How the submission was read, if there was a choice.")]
    public IReadOnlyList<string>? Notes { get; init; }

    [Description("The graded commit, if the submission is a clone.")]
    public string? Commit { get; init; }

    [Description("When the submission was handed in, if that is known.")]
    public DateTimeOffset? HandedInAt { get; init; }

    [Description("The share of the scenarios, such as 2/5, if the grading had --shard.")]
    public string? Shard { get; init; }

    // Merging compares this hash to check that the shares belong together.
    [Description("For a share: a hash of all scenarios and their numbers of trials.")]
    public string? ShardOf { get; init; }

    public static StoredResult Of(LabResult result) => new()
    {
        Schema = ResultFile.Schema,
        Lab = result.Lab,
        Submission = result.Submission,
        SubmissionHash = result.SubmissionHash,
        BaseSeed = result.BaseSeed,
        Score = result.Score,
        MaxScore = result.MaxScore,
        HiddenPoints = result.HiddenPoints > 0 ? result.HiddenPoints : null,
        Coverage = result.Coverage,
        Tests = [.. result.Tests.Select(StoredTest.Of)],
        WallSeconds = decimal.Round(Seconds.Of(result.WallTime), 3),
        Walls = [.. SandboxFeatureNames.Each(result.Sandbox)],
        VirtualSeconds = Seconds.Of(result.VirtualTime),
        Framework = result.Framework,
        CourseRelease = result.CourseRelease,
        SuiteHash = result.SuiteHash,
        Models = result.Models.Count > 0 ? result.Models : null,
        Refusal = result.Refusal,
        Notes = result.Notes.Count > 0 ? result.Notes : null,
        Commit = result.Commit,
        HandedInAt = result.HandedInAt,
        Shard = result.Shard,
        ShardOf = result.ShardOf,
    };

    /// <summary>Converts back to a result. The totals, such as <see cref="Score"/>, are ignored, because a result computes its
    /// own.</summary>
    /// <remarks>The deserializer rejects null for a non-nullable property, but not for an element of a list. So the elements are checked
    /// here.</remarks>
    public LabResult ToResult() => new()
    {
        Lab = Lab,
        Submission = Submission,
        SubmissionHash = SubmissionHash,
        BaseSeed = BaseSeed,
        HiddenPoints = HiddenPoints ?? 0,
        Coverage = Coverage,
        Tests = [.. Tests.Select(test => test?.ToResult() ?? throw new FormatException("an entry of tests is null"))],
        WallTime = Seconds.ToTime(WallSeconds),
        Sandbox = SandboxFeatureNames.Read(Walls ?? []),
        Framework = Framework,
        CourseRelease = CourseRelease,
        SuiteHash = SuiteHash,
        Models = [.. Models?.Select(lab => lab ?? "") ?? []],
        Refusal = Refusal,
        Notes = [.. Notes?.Select(note => note ?? "") ?? []],
        Commit = Commit,
        HandedInAt = HandedInAt,
        Shard = Shard,
        ShardOf = ShardOf,
    };
}

/// <summary>Converts times to seconds and back. A <c>decimal</c> holds the quotient exactly, so every machine writes the same
/// digits.</summary>
internal static class Seconds
{
    public static decimal Of(TimeSpan time) => time.Ticks / (decimal)TimeSpan.TicksPerSecond;

    public static TimeSpan ToTime(decimal seconds) => TimeSpan.FromTicks((long)(seconds * TimeSpan.TicksPerSecond));
}
