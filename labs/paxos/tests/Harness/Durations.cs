namespace Labs.PaxosLab.Tests;

/// <summary>The times for which scenarios let faults last, or wait for the network.</summary>
internal static class Durations
{
    /// <summary>The time after which no message sent before a cut can still arrive on the reliable network.</summary>
    public static readonly TimeSpan InFlight = 5.Milliseconds();

    /// <summary>The time for which a minority must decide nothing, as in the 2015 lab.</summary>
    public static readonly TimeSpan NoDecision = 1.Seconds();

    /// <summary>The length of a long fault, after which servers and clerks must still continue.</summary>
    public static readonly TimeSpan LongFault = 30.Seconds();

    /// <summary>The longest time for which faults continue until a few operations are done.</summary>
    public static readonly TimeSpan Faults = 60.Seconds();

    /// <summary>The longest delay of a late message on the worst network, over a slow link.</summary>
    public static readonly TimeSpan LateMessages = 5.Seconds();

    /// <summary>The time after which every call from before a repair has returned, and its caller has reacted.</summary>
    public static readonly TimeSpan CalmDown = 12.Seconds();

    /// <summary>The time of a message on a slow link, so that a reply takes nearly 100 ms.</summary>
    public static readonly TimeSpan SlowLink = 40.Milliseconds();

    /// <summary>The shortest timeout of a call that the README allows.</summary>
    public static readonly TimeSpan CallTimeoutMin = 200.Milliseconds();

    /// <summary>The longest pause after a failed ballot that the README allows.</summary>
    public static readonly TimeSpan PauseMax = 1.Seconds();
}
