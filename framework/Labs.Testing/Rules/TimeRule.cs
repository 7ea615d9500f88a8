using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A rule that something must happen within a span of virtual time, such as "a leader within 5 s".</summary>
/// <remarks>The rule only holds the limit; the waits of <see cref="Cluster"/> enforce it. A wait's actual limit can differ from the one
/// that the README states, for example after failed elections. A timeout is then reported with a copy of the rule that holds the actual
/// limit and the reason, so that the message can explain the difference to the student.</remarks>
public sealed record TimeRule : Rule
{
    internal TimeRule(string id, string table, string sentence, string hints, string path)
        : base(FailureKind.Liveness, id, table, sentence, hints, path)
    {
    }

    /// <summary>The time allowed. In a copy of the rule, it can differ from the time in the rule's sentence.</summary>
    public TimeSpan Limit { get; internal init; }

    /// <summary>Whether a wait's time starts again when a leader election fails, which can happen by chance even to correct code.</summary>
    /// <remarks>This has no effect unless the lab's cluster calls <c>ObserveElections</c>.</remarks>
    public bool AllowsForElections { get; init; }

    /// <summary>Why the wait's time last started again. It is set only in the copy that describes a timeout.</summary>
    internal RestartCause Restart { get; init; }

    /// <summary>The extra time that the wait got in a large trial (a stress test). It is not included in <see cref="Limit"/>.</summary>
    internal TimeSpan Grace { get; init; }

    /// <summary>The time in the rule's sentence.</summary>
    internal TimeSpan StatedLimit { get; init; }

    // A failure's message appends this to the rule's sentence.
    private protected override string LimitRemark =>
        Reason is null ? "" : $" Here the limit is {TraceText.Seconds(Limit + Grace)}, because {Reason}.";

    // Why the actual limit differs from the stated one; null if there is nothing to explain.
    private string? Reason => this switch
    {
        { Restart: RestartCause.FailedElection } => "the time starts again when an election fails",
        { Restart: RestartCause.NoLeader } =>
            "the time starts again while a server sends requests, and reaches none that says that it leads",
        { Grace.Ticks: > 0 } => "a large trial gets more time",
        // A zero limit means that the scenario has already let the stated time pass, and only checks the result.
        { Limit.Ticks: 0 } => null,
        _ when Limit > StatedLimit => "this test adds time for its other steps or faults",
        _ when Limit < StatedLimit => "this test sets a shorter one",
        _ => null,
    };

    /// <summary>Returns the same rule with more time, for a wait that also includes something else.</summary>
    public TimeRule Plus(TimeSpan time) => this with { Limit = Limit + time };

    /// <summary>Returns the limit, for a check that compares times itself instead of using a wait.</summary>
    /// <remarks>Prefer this to reading <see cref="Limit"/>. It also reports the limit to the tests of the framework itself, which compare
    /// every limit that a scenario applies with a stored list.</remarks>
    public TimeSpan ApplyIn(World world)
    {
        ArgumentNullException.ThrowIfNull(world);
        world.OnLimit?.Invoke(Id, Limit.Ticks);
        return Limit;
    }

    /// <inheritdoc/>
    public override TimeRule WithHints(string anchor) => (TimeRule)base.WithHints(anchor);
}

/// <summary>The reason why the time limit of a wait has started again.</summary>
internal enum RestartCause
{
    None,

    /// <summary>An election had no winner, and a new one has begun in a newer term (Raft's number for an election).</summary>
    FailedElection,

    /// <summary>A server has kept sending requests without reaching a leader, but no newer term proves that an election failed.</summary>
    /// <remarks>The requests may be pre-votes, which ask for support without beginning a term. They may also be the heartbeats of a leader
    /// that wrongly reports that it doesn't lead.</remarks>
    NoLeader,
}
