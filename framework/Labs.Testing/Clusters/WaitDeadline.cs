namespace Labs.Testing;

/// <summary>Calculates when one wait of a scenario times out, allowing for stress tests and for elections that fail by chance.</summary>
/// <remarks>
/// <para>A test may demand "a leader within 5 s". Correct code can miss a fixed limit for two reasons: a stress test has given it much more
/// work, or its servers happen to split their votes. So the deadline has two additions:</para>
/// <code>
/// deadline = start + usual limit + grace + extension
///     10 s =   0 s +         5 s +   2 s +       3 s
/// </code>
/// <para>The <i>grace</i> is the extra time of a stress test (a large trial), and is otherwise zero. The <i>extension</i> is the time from
/// the start to the last election that restarted the limit. Every election does so, up to a maximum number, except a first attempt that
/// finds a winner.</para>
/// <para>Don't cache the deadline. The grace rises as a stress test adds work, which can happen while a parallel wait is open. The
/// extension grows with each new election, and can shrink when an undecided first attempt finds its winner. After a change, run
/// <c>RepeatedElectionTests</c>.</para>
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

    /// <summary>Whether the deadline has come, even if the servers are real processes.</summary>
    /// <remarks>A lab that writes its own waiting loop gets this answer, through <c>Cluster.IsPastLimit</c>. The framework's polling loops
    /// use <see cref="HasTimedOut"/>.</remarks>
    public bool IsPast()
    {
        var excess = Elapsed - usualLimit - cluster.Grace;
        // Most waits end before their usual limit, and need no look at the elections.
        return excess >= TimeSpan.Zero && excess >= Extension();
    }

    /// <summary>Whether the wait should give up. A wait for real processes never does.</summary>
    public bool HasTimedOut() => !cluster.IsReal && IsPast();

    public TimeSpan TimeLeft() => (cluster.IsReal ? InitialLimit : InitialLimit + Extension()) - Elapsed;

    /// <summary>Whether a wait that has slept until its deadline must sleep again, because grace or an election has added time.</summary>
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
