namespace Labs.KvServerLab.Tests;

/// <summary>The tuning of this lab's searches (randomized scenarios): how often each random choice is made, and which bugs it is meant to
/// find.</summary>
/// <remarks>
/// <para>A probability is a percentage, unless its name says otherwise. From an array, one entry is picked at random, so a repeated entry
/// is more likely. Changing a value changes which trial a seed produces.</para>
/// <para>A trial has several <i>rounds</i>, each with its own mix of faults. A round is a series of <i>moves</i>, such as starting an
/// operation, waiting, or injecting a fault. An <i>ending</i> is an extra check that some trials run after their last round.</para>
/// <para>Parts A and B search for bugs in gets and puts, which go through the student's client library, the <i>clerk</i>. Part C searches
/// for bugs in locks. A <i>holder</i> is one lock object, whether it has the lock or still waits for it.</para>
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

    // Caps that keep the waiting clients few: acquisitions per trial, and holders that are acquiring, holding or releasing at once.
    public const int AcquisitionsMax = 30;
    public const int BusyHoldersMax = 4;

    // After a round, the search recovers one faulty node with this chance, and repeats that until the roll fails. The value is high so that
    // the clients still get answers in later rounds.
    public const int Recovery = 80;

    // The chance that a round picks anew how callers learn of a loss. Some clerks treat a timeout differently from an immediate failure.
    public const int NewLossNoticePercent = 40;

    // The chance per round of adding a final check that the clerk's pauses between resends are neither missing nor too long.
    public const int ResendCheckPercent = 2;

    // The chance of the ending in which one client stays unavailable. It finds a server that waits for that client.
    public const int ClientAwayPercent = 8;

    // The chance of the ending in which one client's link stays slow or lossy. It finds timeouts that are too short.
    public const int BadLinkPercent = 6;

    // The chance of the ending that checks the budgets of a fault-free system. It finds needless requests or timers.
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

    // These find a leftover of a release, such as a resent request, that frees the lock after its holder has acquired it again. The first
    // two are the chance of acquiring again right after a release, without and with other holders. The third is the chance of aiming a lost
    // message at that release.
    public const int ReacquireAlonePercent = 70;
    public const int ReacquireContendedPercent = 15;
    public const int LossInReleasePercent = 60;

    // Before it acquires again, the holder waits for its release in this many short waits at most: long enough for a resend.
    public const int ReleaseWaitsMax = 8;
    public const int ReleaseWaitMilliseconds = 30;

    // After the holder has begun to acquire again, a rival gets this long to take the same lock wrongly.
    public static readonly int[] RivalMilliseconds = [150, 400];

    // The chance of starting more client work in the middle of a move, as when a message is about to arrive. Overlapping calls find a clerk
    // that keeps a call's state in a field.
    public static readonly int[] OverlapPercents = [0, 3, 10, 20];

    // The longest one-way delay of a slowed link. Slow links let requests overtake each other, and find timeouts that are too short. The
    // lab allows at most 2 s, and a larger value would be ignored.
    public static readonly int[] LinkMilliseconds = [1, 10, 40, 40, 700, 2000];

    // A round's time scale in milliseconds, for parts A, B and C, in this order. Its faults last about that long, so the values are near
    // the timeouts that solutions use.
    public static readonly int[] ReliableScaleMilliseconds = [20, 500];
    public static readonly int[] ClerkScaleMilliseconds = [100, 100, 100, 1000, 1000, 1000, 8000, 8000, 40_000];
    public static readonly int[] LockScaleMilliseconds = [30, 100, 100, 1000];

    // The chance of a fault at a message or another effect of a node. Keep the highest value last: LockSearch uses it to make a loss
    // likely.
    public static readonly int[] FaultsPerMille = [40, 100, 200, 400];

    // The upper bounds for a random wait, given the round's time scale. They let the wait end before, around or after the round's faults.
    public static TimeSpan[] WaitUpperBounds(TimeSpan timeout) => [120.Milliseconds(), timeout, 3 * timeout];
}
