namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The durations that several scenarios share: how long a fault lasts, or how long a test waits for something.</summary>
/// <remarks>Some of them follow from the lab's README or from <see cref="Networks"/>, and must change together with those.</remarks>
internal static class Durations
{
    /// <summary>A pause in a server's pings that is too short for it to count as dead: it misses three pings.</summary>
    /// <remarks>Don't raise it: a longer pause can cover a fourth ping, and the server may then count as dead.</remarks>
    public static readonly TimeSpan Silence = 300.Milliseconds();

    /// <summary>A wait after which every message that <see cref="Networks.TwiceAndLate"/> has delayed or duplicated has arrived.</summary>
    public static readonly TimeSpan LateMessages = 6.Seconds();

    /// <summary>The time limit for a new view (the view service's choice of a primary and a backup) while pings can be late.</summary>
    /// <remarks>It is long because late pings make a dead server look alive.</remarks>
    public static readonly TimeSpan LateView = 20.Seconds();

    /// <summary>The replication lag that the README allows in asynchronous mode: without faults, the backup has an operation at most this
    /// long after the primary has answered it.</summary>
    public static readonly TimeSpan Lag = 1.Seconds();

    /// <summary>How long a test watches an operation that must not return, because no answer could be right.</summary>
    public static readonly TimeSpan NoAnswer = 3.Seconds();

    /// <summary>The period within which the clients must complete the number of operations that <see cref="Rules.SilentLosses"/>
    /// demands.</summary>
    /// <remarks>The rule's sentence repeats this time, so change both.</remarks>
    public static readonly TimeSpan SilentLosses = 30.Seconds();

    /// <summary>The one-way delay of a slow link. A round trip must stay within the 100 ms that the README gives for a reply.</summary>
    public static readonly TimeSpan SlowLink = 45.Milliseconds();

    /// <summary>A wait after links have been repaired or cut, long enough for every earlier remote call to have returned or timed out, and
    /// for its caller to have reacted.</summary>
    /// <remarks>Keep it above a call's default timeout of 10 s.</remarks>
    public static readonly TimeSpan CalmDown = 12.Seconds();
}
