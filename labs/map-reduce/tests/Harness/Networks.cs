namespace Labs.MapReduceLab.Tests;

/// <summary>The networks of this lab, in addition to the reliable and the unreliable one of every cluster.</summary>
internal static class Networks
{
    /// <summary>A network on which requests and replies can arrive twice, or long after their call has ended.</summary>
    public static readonly NetworkProfile TwiceAndLate = NetworkProfile.Labrpc with
    {
        DuplicateRequestPerMille = 400,
        DuplicateReplyPerMille = 200,
        DuplicateDelay = new(TimeSpan.Zero, 5.Seconds()),
        LateRequestPerMille = 100,
        LateRequestDelay = new(200.Milliseconds(), 12.Seconds()),
        LateReplyPerMille = 50,
        LateReplyMin = 200.Milliseconds(),
        LateReplySpread = 3.Seconds(),
    };
}
