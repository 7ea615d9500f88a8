namespace Labs.Grader.Grading;

/// <summary>Decides which scenarios may run now, so that those with the best chance of points get the shared time first.</summary>
/// <remarks>
/// <para>All trials of a submission share one time limit. So the scenarios are sorted into three <i>tiers</i>, by their results so far, and
/// at first only the first tier is <i>open</i>, which means that its scenarios may run. <see cref="TrialQueue"/> opens the next tier when
/// the open ones have nothing left to run.</para>
/// <para>For example, scenario A fails its first trial, which costs its points. That moves it to the last tier, so all trials of scenario B
/// run before the rest of A. If the time then runs out, only A is affected, which had no points left to lose.</para>
/// <para>A change must preserve this: after finitely many calls of <see cref="OpenNext"/>, every scenario may run. Otherwise the queue
/// would never become empty. The queue's lock guards this object.</para>
/// </remarks>
internal sealed class ScenarioTiers(TrialTable table)
{
    private Tier _lastOpenTier = Tier.First;

    // The members are compared, so they must stay in this order.
    private enum Tier
    {
        First,
        Second,
        Last,
    }

    /// <summary>Whether a scenario is in an open tier.</summary>
    /// <param name="awaitsRetry">Whether one of its trials has exceeded a limit of time or memory, and has yet to be run again.</param>
    public bool MayRun(string scenario, bool awaitsRetry) => TierOf(scenario, awaitsRetry) <= _lastOpenTier;

    /// <summary>Opens one more tier, unless all are open.</summary>
    public void OpenNext()
    {
        if (_lastOpenTier < Tier.Last) _lastOpenTier++;
    }

    private Tier TierOf(string scenario, bool awaitsRetry)
    {
        // The scenario has lost its points, or is worth none.
        if (!table.HasPointsAtStake(scenario)) return Tier.Last;

        // The points are in doubt: some scenarios tolerate a few failures, and a retry may pass.
        bool hasFailure = table.TallyOf(scenario).Failed > 0;
        return hasFailure || awaitsRetry ? Tier.Second : Tier.First;
    }
}
