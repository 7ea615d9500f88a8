namespace Labs.KvRaftLab.Tests;

/// <summary>The times that scenarios let pass, and the limits of the <see cref="Rules"/> as plain values for your own scenarios.</summary>
internal static class Limits
{
    /// <summary>The time after which an attempt ends and another server is asked.</summary>
    public static readonly TimeSpan Attempt = 1.Seconds();

    /// <summary>The time for which callers without a majority must get no answer.</summary>
    public static readonly TimeSpan NoAnswer = 2.Seconds();

    /// <summary>The time for which a leader without a majority must keep its callers waiting. It is longer than the timeouts that students
    /// choose.</summary>
    public static readonly TimeSpan LongWait = 15.Seconds();

    /// <summary>The time after which no message sent before a cut can still arrive on the reliable network.</summary>
    public static readonly TimeSpan InFlight = 50.Milliseconds();

    /// <summary>The time after the end of all faults in which messages sent before can still arrive.</summary>
    public static readonly TimeSpan LateMessages = 3.Seconds();

    /// <summary>The time for which faults come and go, at most, until clients have completed the required number of operations. The
    /// reference has needed 9.65 s.</summary>
    public static readonly TimeSpan Faults = 60.Seconds();

    /// <summary>The longest time for which the README lets a clerk wait for a reply, and then pause.</summary>
    public static readonly TimeSpan SlowestResend = 2.Seconds() + 1.Seconds();

    public static TimeSpan Election => Rules.Election.Limit;

    public static TimeSpan Agreement => Rules.Agreement.Limit;

    public static TimeSpan Answer => Rules.Answer.Limit;

    public static TimeSpan Release => Rules.Release.Limit;

    public static TimeSpan Operation => Rules.Operation.Limit;

    public static TimeSpan AfterFaults => Rules.AfterFaults.Limit;

    public static TimeSpan Rejoined => Rules.Rejoined.Limit;

    public static TimeSpan Rerouted => Rules.Rerouted.Limit;

    public static long IdlePercent => Rules.IdleWork.Limit;

    public static long CallsWithoutLeader => Rules.RequestsWithoutLeader.Limit;

    public static long Puts200 => Rules.PutTime.Limit;

    public static long CallsFor50 => Rules.RequestsToLeader.Limit;

    public static long Log => Rules.LogSize.Limit;

    public static long ServiceLog => Rules.LogSizeAt1000.Limit;

    public static long SnapshotSize => Rules.SnapshotSize.Limit;

    public static long LongLog => Rules.LogSizeAt2000.Limit;

    public static long SnapshotsFor200 => Rules.FewSnapshots.Limit;

    public static long EntriesFor50Gets => Rules.EntriesForGets.Limit;
}
