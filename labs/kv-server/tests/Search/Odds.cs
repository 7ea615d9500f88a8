namespace Labs.KvServerLab.Tests;

/// <summary>The probabilities and ranges of the searches. A single number is a percentage, unless its name says otherwise. From a list, one
/// value is drawn.</summary>
internal static class Odds
{
    public const int Rounds = 3;
    public const int MovesMin = 3;
    public const int MovesMax = 14;

    // Each other move of a round has the weight 1.
    public const int WorkWeight = 5;
    public const int WaitWeight = 2;

    // These keep the history small enough for the check at the end, and the waiting clients few.
    public const int OperationsMax = 40;
    public const int OverlappingMax = 4;
    public const int AcquisitionsMax = 30;
    public const int BusyHoldersMax = 4;

    // Most faults end with their round, so that later rounds still get answers.
    public const int Recovery = 80;

    // Some clerks treat a timeout differently from a call that fails at once.
    public const int OtherLossNotice = 40;

    // This ending finds pauses between resends that are missing or too long.
    public const int ResendLimits = 2;

    // These endings find a server that waits for a client, timeouts that are too short, and needless requests or timers.
    public const int ClientStaysAway = 8;
    public const int LinkStaysBad = 6;
    public const int HealthyAgain = 4;

    // This ending finds holders that keep sending requests.
    public const int QuietHolders = 15;

    // Large trials find tables that are full, texts that are cut off, entries that expire, and loops that give up.
    public const int LargeClerkTrial = 16;
    public const int LargeLockTrial = 12;

    // The other large trials enlarge any step of their plan.
    public const int LargeStart = 70;

    // Similar names find locks that share a key.
    public const int UnusualNames = 35;
    public const int UnusualNameCount = 3;

    // A crash often takes the lock with it, and then nothing more can happen.
    public const int NoCrashes = 60;

    // A race finds a client that sleeps for too long after it has lost.
    public const int Race = 10;

    // The more holders there are, the sooner one releases its lock.
    public const int ReleasePerHolder = 30;

    // A holder that acquires again right after a lossy release finds what this release has left behind.
    public const int TakeAgainAlone = 70;
    public const int TakeAgainAmongOthers = 15;
    public const int LossInRelease = 60;

    // A release that has lost a message is sent again within this many short waits.
    public const int WaitsForRelease = 8;
    public const int ReleaseWaitMilliseconds = 30;

    public static readonly int[] RivalMilliseconds = [150, 400];

    // Calls that overlap find a clerk that keeps a call's state in a field.
    public static readonly int[] Overlaps = [0, 3, 10, 20];

    // Slow links let requests overtake each other, and find timeouts that are too short.
    public static readonly int[] LinkMilliseconds = [1, 10, 40, 40, 700, 2000];

    // Faults last about as long as one of these times in milliseconds, which are near the timeouts that solutions use.
    public static readonly int[] ReliableTimeouts = [20, 500];
    public static readonly int[] ClerkTimeouts = [100, 100, 100, 1000, 1000, 1000, 8000, 8000, 40_000];
    public static readonly int[] LockTimeouts = [30, 100, 100, 1000];

    public static readonly int[] FaultsPerMille = [40, 100, 200, 400];

    // A wait ends before, around or after the faults of its round.
    public static TimeSpan[] WaitsMax(TimeSpan timeout) => [120.Milliseconds(), timeout, 3 * timeout];
}
