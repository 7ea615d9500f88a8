namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The networks of this lab, in addition to the reliable and the unreliable one of every cluster.</summary>
internal static class Networks
{
    /// <summary>A network on which requests and replies can arrive twice, or long after their call has ended.</summary>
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
