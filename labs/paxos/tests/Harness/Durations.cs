namespace Labs.PaxosLab.Tests;

/// <summary>The spans of virtual time that the Paxos scenarios share: how long faults last, and how long to wait for the network.</summary>
/// <remarks>The time limits that a submission must meet are in <see cref="Rules"/>.</remarks>
internal static class Durations
{
    /// <summary>The time after which no message sent before a cut can still arrive on the reliable network.</summary>
    /// <remarks>A message takes at most 0.5 ms there, so this covers several round trips.</remarks>
    public static readonly TimeSpan InFlight = 5.Milliseconds();

    /// <summary>The time for which a minority must decide nothing, as in MIT's 6.824 lab of 2015.</summary>
    public static readonly TimeSpan NoDecision = 1.Seconds();

    /// <summary>The length of a long outage, after which servers and clients must not have given up retrying.</summary>
    public static readonly TimeSpan LongFault = 30.Seconds();

    /// <summary>The longest time for which a scenario prolongs its faults while it waits for the clients to make enough progress.</summary>
    public static readonly TimeSpan Faults = 60.Seconds();

    /// <summary>The longest delay of a late message on the worst network, over a slow link.</summary>
    public static readonly TimeSpan LateMessages = 5.Seconds();

    /// <summary>The time after the end of faults by which every earlier call has returned or timed out, and its caller has
    /// reacted.</summary>
    /// <remarks>It must exceed a call's default timeout of 10 s, plus <see cref="PauseMax"/>.</remarks>
    public static readonly TimeSpan CalmDown = 12.Seconds();

    /// <summary>The one-way delay of a slow link, chosen so that a round trip stays below the 100 ms that the README announces.</summary>
    public static readonly TimeSpan SlowLink = 40.Milliseconds();

    /// <summary>The shortest timeout of a call that the README allows.</summary>
    public static readonly TimeSpan CallTimeoutMin = 200.Milliseconds();

    /// <summary>The longest pause after a failed ballot that the README allows.</summary>
    public static readonly TimeSpan PauseMax = 1.Seconds();
}
