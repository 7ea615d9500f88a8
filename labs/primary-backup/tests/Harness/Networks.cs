namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The network profiles that this lab needs in addition to the reliable and the unreliable profile of every cluster.</summary>
internal static class Networks
{
    /// <summary>A network that loses nothing, but delivers some requests and replies twice, or seconds late.</summary>
    /// <remarks>
    /// <para>It extends <c>Labrpc</c>, the reliable profile. The delays are long enough for a message to arrive after its sender has
    /// restarted, or has lost its role as primary or backup.</para>
    /// <para>Scenarios wait for <see cref="Durations.LateMessages"/> to let all messages arrive. Keep that duration above the longest late
    /// delay plus the longest <c>DuplicateDelay</c>. A reply is late by at most <c>LateReplyMin + LateReplySpread</c>.</para>
    /// </remarks>
    public static readonly NetworkProfile TwiceAndLate = NetworkProfile.Labrpc with
    {
        DuplicateRequestPerMille = 300,
        DuplicateReplyPerMille = 300,
        DuplicateDelay = new(TimeSpan.Zero, 1500.Milliseconds()),
        LateRequestPerMille = 80,
        LateRequestDelay = new(200.Milliseconds(), 4000.Milliseconds()),
        LateReplyPerMille = 80,
        LateReplyMin = 200.Milliseconds(),
        LateReplySpread = 3.Seconds(),
    };
}
