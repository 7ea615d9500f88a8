using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A rule that something happens within a virtual time. A cluster's methods for waiting check it.</summary>
public sealed record TimeRule : Rule
{
    internal TimeRule(string id, string table, string sentence, string hints, string path)
        : base(FailureKind.Liveness, id, table, sentence, hints, path)
    {
    }

    /// <summary>The time.</summary>
    public TimeSpan Limit { get; internal init; }

    /// <summary>Whether the time starts again when an election fails. The cluster must call <c>ObserveElections</c>.</summary>
    public bool AllowsForElections { get; init; }

    /// <summary>The reason why the limit has last started again.</summary>
    internal RestartCause Restart { get; init; }

    /// <summary>The time that a large trial has given a wait besides the limit.</summary>
    internal TimeSpan Grace { get; init; }

    /// <summary>The time in the rule's sentence.</summary>
    internal TimeSpan Stated { get; init; }

    private protected override string LimitRemark =>
        Reason is null ? "" : $" Here the limit is {TraceText.Seconds(Limit + Grace)}, because {Reason}.";

    private string? Reason => this switch
    {
        { Restart: RestartCause.FailedElection } => "the time starts again when an election fails",
        { Restart: RestartCause.NoLeader } =>
            "the time starts again while a server sends requests, and reaches none that says that it leads",
        { Grace.Ticks: > 0 } => "a large trial gets more time",
        // A scenario checks without any time if it has already given that time in its own steps.
        { Limit.Ticks: 0 } => null,
        _ when Limit > Stated => "this test adds time for its other steps or faults",
        _ when Limit < Stated => "this test sets a shorter one",
        _ => null,
    };

    /// <summary>Returns the same rule with more time, for a wait that also includes something else.</summary>
    public TimeRule Plus(TimeSpan time) => this with { Limit = Limit + time };

    /// <summary>Returns the limit for a check that compares times itself, and notes that the trial applies it.</summary>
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

    /// <summary>An election has followed another one, in a newer term.</summary>
    FailedElection,

    /// <summary>A server has sent requests without a leader: perhaps pre-votes, or the heartbeats of one whose status is wrong.</summary>
    NoLeader,
}
