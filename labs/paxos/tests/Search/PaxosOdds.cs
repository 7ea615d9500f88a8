namespace Labs.PaxosLab.Tests;

/// <summary>The probabilities with which <see cref="PaxosSearch"/> draws, in percent unless the name says otherwise.</summary>
/// <remarks>An object has those that each round draws anew. A zero in a list switches a move off in some rounds.</remarks>
internal sealed class PaxosOdds
{
    // Proposers that give up, and servers that keep what they should forget. Only long values show the second bug.
    public const int QuietEnding = 25;
    public const int LongValues = 30;

    // Proposers that need an answer from a server that stays away.
    public const int EndingWithoutMinority = 35;
    public const int SequenceEndingWithoutMinority = 20;
    public const int EndingOverBadLinks = 6;

    // Pauses that never shrink, messages that are repeated forever, and timeouts that are too short.
    public const int HealthyEnding = 6;
    public const int EndingWithTimeLimits = 6;

    // Votes that expire, tables with a fixed size, and values that are cut.
    public const int Large = 6;
    public const int ManyInstancesMin = 6;

    // Servers that catch up in batches.
    public const int MiddlingSequence = 1;
    public const int MiddlingInstancesMin = 60;
    public const int MiddlingInstancesMax = 110;
    public const int AbsentServerReturns = 70;

    // Servers that take their own vote for the decided value.
    public const int LosersHearTheWinner = 15;
    public const int MissedRequestsMax = 4;
    public const int MissedRequestArrives = 65;

    // Votes that are counted for another instance.
    public const int TwoInstancesAtOnce = 15;
    public const int OldestMessageFirst = 50;

    // Late replies need a ballot that is left half done, and a long round ends most of those.
    public const int ShortRound = 50;
    public const int WaitForReplies = 70;
    public const int RepliesArrive = 40;
    public const int StopAfterLatePromises = 50;

    // A first phase that fails changes little, so it rarely does.
    public const int FirstPhaseReachesFew = 5;

    // Servers that begin a second proposer, or that use the time of day for ballots and pauses.
    public const int StartAgain = 3;
    public const int ClockJumps = 5;

    // A rival finds a decision that can be undone. In a sequence, some decisions get none, so that servers miss them.
    public const int RivalInSequence = 70;
    public const int RivalFirst = 25;
    public const int TriesOfRival = 3;
    public const int OldMessagesBeforeRivalMax = 3;

    // Servers that treat a peer differently after a long silence.
    public const int SleepBeforeRival = 8;
    public static readonly TimeSpan SleepMax = 3600.Seconds();

    // Servers that forget too early, or that take part in a forgotten instance.
    public const int DoneWithLatest = 75;
    public const int StartOldInstance = 30;

    // The other instances follow a gap, or are earlier ones. They find lists and rings in place of a table.
    public const int NextInstance = 75;
    public static readonly int[] InstanceOffsets = [2, 1000, 1024, -1];

    // Part A has one round. A round also ends at its first decision.
    public static readonly int[] RoundsInSequence = [2, 3];
    public static readonly (int Min, int Max) Moves = (6, 45);
    public static readonly (int Min, int Max) MovesInSequence = (6, 20);
    public static readonly (int Min, int Max) MovesOfShortRound = (2, 6);

    // The messages to and from each other server that arrive. Two instances have eight, so at least one stays open.
    public static readonly int[] MessagesOfTwoInstances = [4, 5, 6, 7];

    public static readonly int[] ServicesDone = [0, 70, 100, 100];
    public static readonly int[] JumpSeconds = [-3600, 3600];

    // The number of latest messages from which an old one is drawn.
    public static readonly int[] OldMessageAges = [6, 20, 100];

    /// <summary>Draws the probabilities of a round.</summary>
    public PaxosOdds(Dice dice)
    {
        (FaultsPerMille, FaultCount) = (dice.OneOf(0, 0, 0, 15, 60), dice.OneOf(3, 8));
        ReachesFew = dice.OneOf(10, 50, 80);
        ReachesAll = dice.OneOf(0, 0, 15, 50);
        RepliesHeld = dice.OneOf(0, 15, 40);
        OtherProposer = dice.OneOf(5, 25, 50);
        OldMessage = dice.OneOf(0, 15, 50);
        Crash = dice.OneOf(0, 0, 0, 10, 30, 30, 60);
        FaultAtPoint = dice.OneOf(0, 0, 0, 5);
        Values = dice.OneOf<IReadOnlyList<string>>([], [], [], [], [], [], [], [], ["x", ""], ["x", ""], dice.Pick(UnusualTexts.Groups));
        LateReplies = dice.OneOf(0, 0, 0, 70);
        ReplyToCopy = dice.OneOf(0, 0, 0, 30);
    }

    /// <summary>The chance of one of the framework's faults at a point, in thousandths.</summary>
    public int FaultsPerMille { get; }

    /// <summary>The largest number of these faults.</summary>
    public int FaultCount { get; }

    /// <summary>The chance that a second phase reaches no majority, which leaves votes for different values.</summary>
    public int ReachesFew { get; }

    /// <summary>The chance that a phase reaches more servers than it needs, so that replies come after a majority.</summary>
    public int ReachesAll { get; }

    /// <summary>The chance that the replies of a phase are held, so that a value is chosen without its proposer's knowledge.</summary>
    public int RepliesHeld { get; }

    /// <summary>The chance that another server goes on after a phase.</summary>
    public int OtherProposer { get; }

    /// <summary>The chance of a late or repeated message, which finds acceptors that go back to an older ballot.</summary>
    public int OldMessage { get; }

    /// <summary>The chance of a restart between two phases, which finds state that isn't saved.</summary>
    public int Crash { get; }

    /// <summary>The chance of a restart or an old message in the middle of a step, which finds replies before saves.</summary>
    public int FaultAtPoint { get; set; }

    /// <summary>The equal, empty or unusual values to propose; none if all values are plain and different.</summary>
    public IReadOnlyList<string> Values { get; }

    /// <summary>The chance that replies outlive their ballot, which finds proposers that count them for the next one.</summary>
    public int LateReplies { get; }

    /// <summary>The chance that a proposer gets the reply to a copy of its request, which an acceptor may have refused.</summary>
    public int ReplyToCopy { get; set; }
}
