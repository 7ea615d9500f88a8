namespace Labs.KvServerLab.Tests;

/// <summary>The networks of this lab, in addition to the reliable and the unreliable one of every cluster.</summary>
internal static class Networks
{
    /// <summary>The reliable network, except that a caller learns immediately that the server is unreachable.</summary>
    public static readonly NetworkProfile Prompt = NetworkProfile.Labrpc with { NoRouteDelay = new(TimeSpan.Zero, 1.Milliseconds()) };

    /// <summary>The unreliable network, on which requests and replies can also arrive twice.</summary>
    /// <remarks>The second copy of a request arrives only after the reply to the first, because a server must reply within a second.
    /// Otherwise, the answer to the second copy could arrive first. A clerk that sent only one request would then get a mismatch although
    /// its put was executed, and would have to treat every first mismatch as Maybe. For the same reason, a caller is told of each
    /// message that this network loses, and no message is late.</remarks>
    public static readonly NetworkProfile Twice = NetworkProfile.LabrpcUnreliable with
    {
        DuplicateRequestPerMille = 400,
        DuplicateReplyPerMille = 400,
        DuplicateDelay = new(1.Seconds(), 3.Seconds()),
    };

    /// <summary>A network on which some requests and replies arrive long after their call has ended.</summary>
    public static readonly NetworkProfile Late = NetworkProfile.LabrpcUnreliable with
    {
        LateRequestPerMille = 150,
        LateRequestDelay = new(5.Seconds(), 25.Seconds()),
        LateReplyPerMille = 150,
        LateReplyMin = 5.Seconds(),
        LateReplySpread = 20.Seconds(),
    };
}
