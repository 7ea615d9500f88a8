namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The times for which scenarios let faults last, or wait for the network.</summary>
internal static class Durations
{
    /// <summary>The time without pings for which a server must not count as dead: three pings are missing.</summary>
    public static readonly TimeSpan Silence = 300.Milliseconds();

    /// <summary>The longest delay of a message on the worst network (<see cref="Networks.TwiceAndLate"/>).</summary>
    public static readonly TimeSpan LateMessages = 6.Seconds();

    /// <summary>The time for a new view if pings can be late, because pings under way keep a dead server alive.</summary>
    public static readonly TimeSpan LateView = 20.Seconds();

    /// <summary>The time after its answer in which an asynchronous operation must reach the backup, while nothing is wrong.</summary>
    public static readonly TimeSpan Lag = 1.Seconds();

    /// <summary>The time for which an operation that can't have a right answer must not return.</summary>
    public static readonly TimeSpan NoAnswer = 3.Seconds();

    /// <summary>The time for the operations that <see cref="Rules.SilentLosses"/> demands.</summary>
    public static readonly TimeSpan SilentLosses = 30.Seconds();

    /// <summary>The time of a message on a slow link. The handout says that a reply can take 100 ms.</summary>
    public static readonly TimeSpan SlowLink = 45.Milliseconds();

    /// <summary>The time after which every call from before a repair has returned, and its caller has reacted.</summary>
    public static readonly TimeSpan CalmDown = 12.Seconds();
}
