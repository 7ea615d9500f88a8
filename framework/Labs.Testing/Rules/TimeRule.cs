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

    /// <summary>Whether failed elections have made the limit longer.</summary>
    internal bool IsExtended { get; init; }

    /// <summary>The time in the rule's sentence.</summary>
    internal TimeSpan Stated { get; init; }

    private protected override string LimitRemark => Limit.CompareTo(Stated) switch
    {
        _ when IsExtended => $" Here the limit is {TraceText.Seconds(Limit)}, because the time starts again when an election fails.",
        > 0 => $" Here the limit is {TraceText.Seconds(Limit)}, because this test adds time for its other steps or faults.",
        < 0 => $" Here the limit is {TraceText.Seconds(Limit)}, because this wait covers only a part of that.",
        _ => "",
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
