namespace Labs.RaftLab.Tests;

/// <summary>Lengths of virtual time for which scenarios wait, to let something happen.</summary>
/// <remarks>Unlike the time limits in <see cref="Rules"/>, they are not deadlines: a solution does not fail just because one of them runs
/// out.</remarks>
internal static class Waits
{
    /// <summary>Long enough for all messages that were sent before a link was cut to arrive. This holds on the reliable network, where a
    /// request and its reply take at most half a millisecond each.</summary>
    public static readonly TimeSpan InFlight = 50.Milliseconds();

    /// <summary>Long enough for a new leader to send its first heartbeats, even if it waits for the next tick of its heartbeat timer. The
    /// README allows up to 200 ms between heartbeats.</summary>
    public static readonly TimeSpan FirstHeartbeat = 300.Milliseconds();

    /// <summary>The shortest election timeout that the README allows: three heartbeat intervals of 50 ms.</summary>
    public static readonly TimeSpan ElectionTimeoutMin = 150.Milliseconds();

    /// <summary>The longest election timeout that the README allows.</summary>
    public static readonly TimeSpan ElectionTimeoutMax = 2.Seconds();

    /// <summary>Long enough, after all faults have ended, for the messages that they delayed to arrive.</summary>
    public static readonly TimeSpan LateMessages = 3.Seconds();

    /// <summary>How long a scenario waits for a command to be applied before it tries another command, as in the tests of MIT's course
    /// 6.5840.</summary>
    public static readonly TimeSpan Attempt = 2.Seconds();

    /// <summary>How long a scenario watches a leader without a majority to see that it commits nothing, as in 6.5840.</summary>
    public static readonly TimeSpan NoCommit = 2.Seconds();
}
