namespace Labs.RaftLab.Tests;

/// <summary>Times for which scenarios wait. They demand nothing of a solution.</summary>
internal static class Waits
{
    /// <summary>The time after which no message sent before a cut can still arrive on the reliable network, where a request and its reply
    /// take at most half a millisecond each.</summary>
    public static readonly TimeSpan InFlight = 50.Milliseconds();

    /// <summary>The time in which a new leader sends its first heartbeats, even if it waits for its next round.</summary>
    public static readonly TimeSpan FirstHeartbeat = 300.Milliseconds();

    /// <summary>The shortest election timeout that the README allows.</summary>
    public static readonly TimeSpan ElectionTimeoutMin = 150.Milliseconds();

    /// <summary>The longest election timeout that the README allows.</summary>
    public static readonly TimeSpan ElectionTimeoutMax = 2.Seconds();

    /// <summary>The time after the end of all faults in which messages sent before can still arrive.</summary>
    public static readonly TimeSpan LateMessages = 3.Seconds();

    /// <summary>The time after which another command is proposed if the last one is not yet agreed on, as in 6.5840.</summary>
    public static readonly TimeSpan Attempt = 2.Seconds();

    /// <summary>The time for which a scenario watches a leader without a majority, as in 6.5840.</summary>
    public static readonly TimeSpan NoCommit = 2.Seconds();
}
