namespace Labs.KvServerLab.Tests;

/// <summary>This lab's special network profiles, which are variants of the reliable (<c>Labrpc</c>) and the lossy (<c>LabrpcUnreliable</c>)
/// profile that every cluster has.</summary>
/// <remarks>The lossy profile loses one request in ten and one reply in ten. After a loss, the call fails without waiting for its timeout,
/// which is 10 s by default. Changing a value here changes the trial that a seed produces.</remarks>
internal static class Networks
{
    /// <summary>The reliable network, except that a call to an unreachable server fails immediately, which exposes retry loops without a
    /// pause.</summary>
    public static readonly NetworkProfile Prompt = NetworkProfile.Labrpc with { NoRouteDelay = new(TimeSpan.Zero, 1.Milliseconds()) };

    /// <summary>The lossy network, on which requests and replies can also arrive twice.</summary>
    /// <remarks>
    /// <para>The lab promises that the reply to a duplicate never overtakes the reply to the original. Otherwise, a put that was sent only
    /// once could be executed, and yet be reported as refused, because its own duplicate found that the key's version had changed.</para>
    /// <para>To keep that promise, a duplicate is delayed by at least a second, within which the server must have replied. For the same
    /// reason, this profile must not get silent losses or late messages.</para>
    /// </remarks>
    public static readonly NetworkProfile Twice = NetworkProfile.LabrpcUnreliable with
    {
        DuplicateRequestPerMille = 400,
        DuplicateReplyPerMille = 400,
        DuplicateDelay = new(1.Seconds(), 3.Seconds()),
    };

    /// <summary>The lossy network, on which some requests and replies are also delayed for so long that their call may have timed
    /// out.</summary>
    public static readonly NetworkProfile Late = NetworkProfile.LabrpcUnreliable with
    {
        LateRequestPerMille = 150,
        LateRequestDelay = new(5.Seconds(), 25.Seconds()),
        LateReplyPerMille = 150,
        LateReplyMin = 5.Seconds(),
        LateReplySpread = 20.Seconds(),
    };
}
