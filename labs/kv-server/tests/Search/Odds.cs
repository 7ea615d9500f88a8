namespace Labs.KvServerLab.Tests;

/// <summary>The tuning of this lab's searches (randomized scenarios): how often each random choice is made, and which bugs it is meant to
/// find.</summary>
/// <remarks>
/// <para>A probability is a percentage, unless its name says otherwise. From an array, one entry is picked at random, so a repeated entry
/// is more likely. Changing a value changes which trial a seed produces.</para>
/// <para>A trial has several <i>rounds</i>, each with its own mix of faults. A round is a series of <i>moves</i>, such as starting an
/// operation, waiting, or injecting a fault. An <i>ending</i> is an extra check that some trials run after their last round.</para>
/// </remarks>
internal static class Odds
{
    public const int Rounds = 3;
    public const int MovesMin = 3;
    public const int MovesMax = 14;

    // The relative frequencies of client work and of waits among a round's moves. Every other move has the weight 1.
    public const int WorkWeight = 5;
    public const int WaitWeight = 2;

    // Caps that keep the history small enough for the final check, and the waiting clients few: gets and puts per trial, and at once per
    // client; lock acquisitions per trial, and holders that are acquiring, holding or releasing at once.
    public const int OperationsMax = 40;
    public const int OverlappingMax = 4;
    public const int AcquisitionsMax = 30;
    public const int BusyHoldersMax = 4;

    // At the end of a round, the chance of ending one more fault, again and again. It is high so that later rounds still get answers.
    public const int Recovery = 80;

    // The chance that a round picks anew how callers learn of a loss. Some clerks treat a timeout differently from an immediate failure.
    public const int OtherLossNotice = 40;

    // The chance per round of adding the ending that finds pauses between resends that are missing or too long.
    public const int ResendLimits = 2;

    // The chances of three endings. In order, they find a server that waits for an unreachable client, timeouts that are too short, and
    // needless requests or timers.
    public const int ClientStaysAway = 8;
    public const int LinkStaysBad = 6;
    public const int HealthyAgain = 4;

    // The chance of the ending in which holders keep their locks. It finds holders that keep sending requests.
    public const int QuietHolders = 15;

    // The share of trials that are large, that is, stress tests. They find tables that are full, texts that are cut off, entries that
    // expire, and loops that give up.
    public const int LargeClerkTrial = 16;
    public const int LargeLockTrial = 12;

    // The chance that a trial with many repetitions or a long duration starts with steps that were written for it. Otherwise, it enlarges
    // one of its random steps.
    public const int LargeStart = 70;

    // The chance that a trial uses several similar lock names instead of a single name. They find locks that share a key.
    public const int UnusualNames = 35;
    public const int UnusualNameCount = 3;

    // The chance that a round of the lock search loses messages instead of crashing clients. A crash often leaves the lock taken forever,
    // and then nothing more can happen.
    public const int NoCrashes = 60;

    // The chance per round of adding a final race of all clients for one lock. It finds a client that sleeps for too long after losing.
    public const int Race = 10;

    // Multiplied by the number of holders, including those that wait, this is the chance that client work releases a held lock.
    public const int ReleasePerHolder = 30;

    // The chance that a holder acquires its lock again right after a release, without and with other holders, and the chance of aiming a
    // lost message at that release. This finds leftovers of a release that free the lock later.
    public const int TakeAgainAlone = 70;
    public const int TakeAgainAmongOthers = 15;
    public const int LossInRelease = 60;

    // Before it acquires again, the holder waits for its release in this many short waits at most: long enough for a resend.
    public const int WaitsForRelease = 8;
    public const int ReleaseWaitMilliseconds = 30;

    // How long a rival then gets to take that lock wrongly.
    public static readonly int[] RivalMilliseconds = [150, 400];

    // The chance of starting more client work in the middle of a step, as when a message is about to arrive. Overlapping calls find a
    // client library that keeps a call's state in a field.
    public static readonly int[] Overlaps = [0, 3, 10, 20];

    // The longest one-way delay of a slowed link. Slow links let requests overtake each other, and find timeouts that are too short.
    public static readonly int[] LinkMilliseconds = [1, 10, 40, 40, 700, 2000];

    // A round's time scale in milliseconds, for parts A, B and C, in this order. Its faults last about that long, so the values are near
    // the timeouts that solutions use.
    public static readonly int[] ReliableTimeouts = [20, 500];
    public static readonly int[] ClerkTimeouts = [100, 100, 100, 1000, 1000, 1000, 8000, 8000, 40_000];
    public static readonly int[] LockTimeouts = [30, 100, 100, 1000];

    // The chance of a fault at a message or another effect of a node. Keep the highest value last: LockSearch uses it to make a loss
    // likely.
    public static readonly int[] FaultsPerMille = [40, 100, 200, 400];

    // The upper bounds for a random wait, such that it ends before, around or after the faults of its round.
    public static TimeSpan[] WaitsMax(TimeSpan timeout) => [120.Milliseconds(), timeout, 3 * timeout];
}
