namespace Labs.KvServerLab.Tests;

/// <summary>The probabilities and limits from which the key/value lab's randomized tests make up client operations and faults.</summary>
/// <remarks>
/// <para>A test plays a few <i>rounds</i>, each with its own mix of faults. A round is a series of random <i>moves</i>, for example: client
/// 0 starts a put, client 0 is cut off for 250 ms, a second passes. Some trials then run an extra check, called an <i>ending</i>. Parts A
/// and B of the lab test gets and puts through the student's client library, the <i>clerk</i>. Part C tests locks.</para>
/// <para>A chance is in percent, unless its name says otherwise. From an array, one entry is picked, so a repeated entry is more
/// likely.</para>
/// <para>The values are heuristics: more trials for one kind of bug leave fewer for the others.</para>
/// </remarks>
internal static class Odds
{
    public const int Rounds = 3;

    public const int MovesMin = 3;
    public const int MovesMax = 14;

    // The relative frequencies of client work and of waits among a round's moves. Every other move has the weight 1.
    public const int WorkWeight = 5;
    public const int WaitWeight = 2;

    // Caps on gets and puts, which keep the history small enough for the linearizability check: per trial, and at once per client.
    public const int OperationsMax = 40;
    public const int PendingPerClientMax = 4;

    // Caps that keep the waiting clients few: acquisitions per trial, and holders at once. A holder is a lock object that is acquiring,
    // holding or releasing its lock.
    public const int AcquisitionsMax = 30;
    public const int BusyHoldersMax = 4;

    // The chance that a faulty node recovers after a round. After each recovery, the same chance decides on another. The value is high so
    // that the clients still get answers in later rounds.
    public const int Recovery = 80;

    // The chance that a round picks anew when the call of a lost message fails: at once, soon, or only at its timeout. Some clerks treat a
    // timeout differently from an immediate failure.
    public const int NewLossNoticePercent = 40;

    // The chance per round of adding a final check that the clerk's pauses between resends are neither missing nor too long.
    public const int ResendCheckPercent = 2;

    // The chance of the ending in which one client stays unavailable. It finds a server that waits for that client.
    public const int ClientAwayPercent = 8;

    // The chance of the ending in which one client's link stays slow or lossy. It finds timeouts that are too short.
    public const int BadLinkPercent = 6;

    // The chance of the ending that checks, after all faults are repaired, that the system is back within its normal limits, such as on
    // requests. It finds needless requests or timers.
    public const int HealthyAgain = 4;

    // The chance of the ending in which holders keep their locks. It finds holders that keep sending requests. This ending and those of
    // ClientAwayPercent and BadLinkPercent exclude each other, so keep the sum of the three chances within 100.
    public const int KeepLocksPercent = 15;

    // The share of trials that are large, that is, stress tests. They find tables that are full, texts that are cut off, entries that
    // expire, and loops that give up.
    public const int LargeClerkTrialPercent = 16;
    public const int LargeLockTrialPercent = 12;

    // Some large trials repeat steps many times, or let a long time pass. This is the chance that they do so right at the start, with a put
    // or a lock that is set up for the purpose. Otherwise, they do so at a random place.
    public const int LargeOpeningPercent = 70;

    // The chance that a trial uses several similar lock names instead of a single name. They find locks that share a key.
    public const int UnusualNamesPercent = 35;
    public const int UnusualNameCount = 3;

    // The chance that a round of the lock search loses messages instead of crashing clients. A crash often leaves the lock taken forever,
    // and then nothing more can happen.
    public const int NoCrashesPercent = 60;

    // The chance per round of adding a final race of all clients for one lock. It finds a client that sleeps for too long after losing.
    public const int FinalRacePercent = 10;

    // Multiplied by the number of holders, including those that wait, this is the chance that client work releases a held lock.
    public const int ReleasePercentPerHolder = 30;

    // The next six values stage a race, which finds a leftover of a release, such as a resent request:
    // 1. A holder releases its lock, and one message may be lost.
    // 2. The same holder acquires the lock again.
    // 3. The leftover wrongly frees the lock, and a rival takes it too.
    // The chance that a release starts this race, if the holder is the only one, and if there are other holders.
    public const int ReacquireAlonePercent = 70;
    public const int ReacquireContendedPercent = 15;

    // The chance that step 1 makes a lost message likely.
    public const int LossInReleasePercent = 60;

    // Before step 2, the test waits for the release to return, in this many short waits at most: long enough for a resend.
    public const int ReleaseWaitsMax = 8;
    public const int ReleaseWaitMilliseconds = 30;

    // How long the rival gets for step 3.
    public static readonly int[] RivalMilliseconds = [150, 400];

    // The chance of starting more client work in the middle of a move, as when a message is about to arrive. Overlapping calls find a clerk
    // that keeps a call's state in a field.
    public static readonly int[] OverlapPercents = [0, 3, 10, 20];

    // The longest one-way delay of a slowed link. Slow links let requests overtake each other, and find timeouts that are too short. The
    // lab allows at most 2 s, and a larger value would be ignored.
    public static readonly int[] LinkMilliseconds = [1, 10, 40, 40, 700, 2000];

    // Each round picks a time scale. Its faults last about that long, so the values are near the timeouts that solutions use.
    public static readonly int[] ReliableScaleMilliseconds = [20, 500]; // Part A.
    public static readonly int[] ClerkScaleMilliseconds = [100, 100, 100, 1000, 1000, 1000, 8000, 8000, 40_000]; // Part B.
    public static readonly int[] LockScaleMilliseconds = [30, 100, 100, 1000]; // Part C.

    // The chance of a fault at a message or another effect of a node. Keep the highest value last: LockSearch uses it to make a loss
    // likely.
    public static readonly int[] FaultsPerMille = [40, 100, 200, 400];

    // The upper bounds for a random wait, given the round's time scale. They let the wait end before, around or after the round's faults.
    public static TimeSpan[] WaitUpperBounds(TimeSpan timeScale) => [120.Milliseconds(), timeScale, 3 * timeScale];
}
