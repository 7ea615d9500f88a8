namespace Labs.MapReduceLab.Tests;

/// <summary>Network profiles that this lab needs besides <c>Reliable</c> and <c>Unreliable</c>, which every cluster has.</summary>
internal static class Networks
{
    /// <summary>A network that loses nothing, but may deliver requests and replies twice, or long after their call has ended.</summary>
    /// <remarks>It tests that a duplicated or stale report of a task does no harm. <c>Labrpc</c> is the reliable profile. The longest delay
    /// of a request exceeds 10 s, the timeout of both a call and a task, so a report can arrive after its task has been
    /// reassigned.</remarks>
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
