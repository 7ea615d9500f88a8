namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The network profiles that this lab needs in addition to the reliable and the unreliable profile of every cluster.</summary>
internal static class Networks
{
    /// <summary>A network that loses nothing, but delivers some requests and replies twice, or seconds late.</summary>
    /// <remarks>It brings up messages from an earlier view, or from a server that has restarted since. Scenarios wait for
    /// <see cref="Durations.LateMessages"/> to let them all arrive, so keep that duration above the delay of a late message plus that of
    /// its duplicate.</remarks>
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
