namespace Labs.Testing;

/// <summary>Calculates when one wait of a scenario times out, allowing for stress tests and for elections that fail by chance.</summary>
/// <remarks>
/// <para>Even correct servers can split their votes, so a fixed limit would sometimes fail them. Each election therefore restarts the
/// limit, unless it succeeds at the first attempt. <c>elections.RestartsSince</c> lists the elections that count, oldest first and up to a
/// maximum.</para>
/// <para>The deadline is the wait's start, plus its usual limit, plus the <see cref="Cluster.Grace"/> of a large trial (a stress test),
/// plus an <i>extension</i>: the time from the start to the last election that restarted the limit. For example, a wait of 5 s with a grace
/// of 2 s ends after 7 s. If an election restarts its limit 3 s into the wait, the extension is 3 s, and the wait ends after 10 s.</para>
/// <para>Grace and extension can change during the wait, so the deadline is calculated afresh each time. This type only reads the clock,
/// and never waits itself. If the servers are real processes (<c>cluster.IsReal</c>), waits don't time out.</para>
/// </remarks>
/// <param name="elections">The elections that can restart the limit; null if none can.</param>
internal readonly struct WaitDeadline(Cluster cluster, TimeSpan usualLimit, TimeSpan start, ElectionLog? elections)
{
    private const long TicksPerTenthSecond = TimeSpan.TicksPerSecond / 10;

    // A busy machine can delay real processes for any time, so their limit is one that no run reaches.
    private static readonly TimeSpan LimitOfRealProcesses = TimeSpan.FromDays(1);

    /// <summary>The limit without grace and extension.</summary>
    public TimeSpan UsualLimit => usualLimit;

    /// <summary>The time that the wait may take if no election restarts its limit.</summary>
    public TimeSpan InitialLimit => cluster.IsReal ? LimitOfRealProcesses : usualLimit + cluster.Grace;

    private TimeSpan Elapsed => cluster.World.Now - start;

    private bool HasGrace => cluster.Grace != TimeSpan.Zero;

    /// <summary>Whether the deadline has come. Unlike <see cref="HasTimedOut"/>, it makes no exception for real processes.</summary>
    public bool IsPast()
    {
        var excess = Elapsed - usualLimit - cluster.Grace;
        // Most waits end before their usual limit, and need no look at the elections.
        return excess >= TimeSpan.Zero && excess >= Extension();
    }

    /// <summary>Whether the wait should give up. A wait for real processes never does.</summary>
    public bool HasTimedOut() => !cluster.IsReal && IsPast();

    public TimeSpan TimeLeft() => (cluster.IsReal ? InitialLimit : InitialLimit + Extension()) - Elapsed;

    /// <summary>Whether grace or elections have postponed the deadline, so that a wait that slept until the old deadline must go
    /// on.</summary>
    public bool HasMoved() => TimeLeft() > TimeSpan.Zero && cluster.Grace + Extension() > TimeSpan.Zero;

    /// <summary>Returns the pause before the wait's condition is checked again.</summary>
    /// <remarks>A large trial may wait for many minutes, and each check of its data is costly. So it backs off: it pauses for a twentieth
    /// of the time waited so far, if that is longer than the usual interval.</remarks>
    public TimeSpan NextPoll(TimeSpan usualInterval) =>
        HasGrace ? TimeSpan.FromTicks(Math.Max(usualInterval.Ticks, Elapsed.Ticks / 20)) : usualInterval;

    /// <summary>Returns a copy of the wait's rule with the limit that actually applied and the reason for it, for the message of a timeout.
    /// The extension is rounded down to a tenth of a second.</summary>
    public TimeRule WithAppliedLimit(TimeRule rule)
    {
        var extension = TimeSpan.FromTicks(Extension().Ticks / TicksPerTenthSecond * TicksPerTenthSecond);
        var cause = extension == TimeSpan.Zero ? RestartCause.None : CauseOfLastRestart();
        return rule with { Limit = usualLimit + extension, Restart = cause, Grace = cluster.Grace };
    }

    /// <summary>Records the <i>margins</i> of a wait that has just succeeded: how near it came to its limits. They show a lab's author how
    /// much room the limits leave for correct solutions.</summary>
    public void RecordMargins(string what)
    {
        // A large trial has more time, so its waits say nothing about the usual limit.
        if (HasGrace)
            return;

        // Each restart begins a new stretch of the wait. The usual limit applies to each stretch, so the longest one counts.
        var restarts = elections?.RestartsSince(start) ?? [];
        var stretchStart = start;
        var longestStretch = TimeSpan.MinValue;
        foreach (var stretchEnd in restarts.Select(election => election.At).Append(cluster.World.Now))
        {
            if (stretchEnd - stretchStart > longestStretch)
                longestStretch = stretchEnd - stretchStart;
            stretchStart = stretchEnd;
        }

        cluster.World.NoteMargin(what, longestStretch, usualLimit);
        if (restarts.Count > 0)
            cluster.World.NoteMargin("elections in one wait", restarts.Count, ElectionLog.RestartsMax);
    }

    private TimeSpan Extension() => LastRestart() is { } election ? election.At - start : TimeSpan.Zero;

    // FollowsFailure means that the election has a newer term than the one before, which proves that the earlier one failed. Without that
    // proof, the message says only that no leader was found.
    private RestartCause CauseOfLastRestart() =>
        LastRestart() is { FollowsFailure: true } ? RestartCause.FailedElection : RestartCause.NoLeader;

    private Election? LastRestart() => elections?.RestartsSince(start).LastOrDefault();
}
