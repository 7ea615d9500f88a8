namespace Labs.RaftLab.Tests;

/// <summary>Networks that only a few scenarios use.</summary>
internal static class Networks
{
    /// <summary>A network on which every request arrives twice. The copy comes within 5 ms, about as long as a write to the disk
    /// takes.</summary>
    public static NetworkProfile TwiceAtOnce { get; } = NetworkProfile.Labrpc with
    {
        DuplicateRequestPerMille = 1000,
        DuplicateDelay = new(TimeSpan.Zero, 5.Milliseconds()),
    };

    /// <summary>A network on which one reply in five is up to 2.2 s late, often after newer ones.</summary>
    public static NetworkProfile SomeAnswersLate { get; } = NetworkProfile.Labrpc with { LateReplyPerMille = 200 };
}
