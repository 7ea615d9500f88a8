namespace Labs.RaftLab.Tests;

/// <summary>Variants of the reliable network (<see cref="NetworkProfile.Labrpc"/>), each with one kind of fault.</summary>
internal static class Networks
{
    /// <summary>A network on which every request arrives twice. The copy comes within 5 ms, about as long as a disk write takes, so it can
    /// catch a handler that is still waiting for its disk.</summary>
    public static NetworkProfile TwiceAtOnce { get; } = NetworkProfile.Labrpc with
    {
        DuplicateRequestPerMille = 1000,
        DuplicateDelay = new(TimeSpan.Zero, 5.Milliseconds()),
    };

    /// <summary>A network on which one reply in five is up to 2.2 s late, often after newer ones.</summary>
    public static NetworkProfile SomeAnswersLate { get; } = NetworkProfile.Labrpc with { LateReplyPerMille = 200 };
}
