namespace Labs.PaxosLab.Tests;

/// <summary>The tuning knobs of the random test for Paxos, <see cref="PaxosSearch"/>: how often it does what, and how long its trials
/// are.</summary>
/// <remarks>
/// <para>The test holds back every message until it chooses to deliver it, and tries to get two values decided. A trial has one
/// <i>round</i> in part A of the lab, and several in part B ("sequence" in names). A round goes like this:</para>
/// <list type="number">
/// <item>Proposers compete for one Paxos instance. They take turns in <i>moves</i>, such as the delivery of one phase's requests.</item>
/// <item>A <i>rival</i>, a server that has missed the decision, tries to get another value decided.</item>
/// <item>In part B, some servers are told <c>Done</c>, so that they can forget instances, and the next round's instance is picked.</item>
/// </list>
/// <para>The static members hold for all trials. The properties are chosen anew for each round, so that rounds differ in character (swarm
/// testing). Chances are in percent unless the name says otherwise.</para>
/// <para>The numbers are heuristics: more trials for one kind of bug leave fewer for the others.</para>
/// </remarks>
internal sealed class PaxosOdds
{
    // An ending is an extra check of progress at the end of a trial. The Quiet, NoMinority and BadLinks endings exclude each other, so
    // their chances must add up to at most 100 in each part. The Healthy and TimeLimits endings are chosen independently.

    // The quiet ending demands decisions without new proposals. Finds proposers that give up, and servers that don't forget instances.
    public const int QuietEndingPercent = 25;

    // The chance of long values in part B. Only with these does a server that doesn't forget exceed the limit on its saved state.
    public const int LongValuesPercent = 30;

    // The chance that a minority stays unavailable at the end (in part A, and in part B), or that one server's links stay slow or lossy.
    // Finds proposers that wait for a reply from a server that stays unreachable.
    public const int NoMinorityEndingPercent = 35;
    public const int SequenceNoMinorityEndingPercent = 20;
    public const int BadLinksEndingPercent = 6;

    // Part B only: the chance that the limits without faults are checked at the end. Finds backoff that is never reset, and messages that
    // are resent forever.
    public const int HealthyEndingPercent = 6;

    // Part B only: the chance that the limits for slow and lossy links are checked at the end. Finds timeouts that are too short.
    public const int TimeLimitsEndingPercent = 6;

    // The share of large trials (stress tests). Finds votes that expire, tables with a fixed size, and values that are truncated.
    public const int LargeTrialPercent = 6;

    // Some large trials of part B begin by deciding many instances in a row. This is the smallest number of them.
    public const int ManyInstancesMin = 6;

    // The chance that a trial of part B begins with a minority missing many instances, and the range for their number. Large trials and
    // those with long values are exempt. Finds bugs in servers that catch up in batches.
    public const int LaggingMinorityPercent = 1;
    public const int MissedInstancesMin = 60;
    public const int MissedInstancesMax = 110;

    // The chance that a server which has missed many instances then exchanges its held messages with their proposer.
    public const int AbsentServerReturnsPercent = 70;

    // The chance that each server without the decision gets some of the requests that it has missed: of the latest MissedRequestsMax, each
    // with the chance MissedRequestArrivesPercent. Finds servers that mistake their own vote for the decided value.
    public const int DeliverMissedRequestsPercent = 15;
    public const int MissedRequestsMax = 4;
    public const int MissedRequestArrivesPercent = 65;

    // The chance that a round begins with one server proposing in two instances. Finds votes that are counted for the wrong instance.
    public const int TwoInstancesPercent = 15;

    // In such a round, the chance that the next message to arrive is the oldest one rather than a random one.
    public const int OldestFirstPercent = 50;

    // The chance that a round with late replies (LateRepliesPercent > 0) is short. Late replies need an unfinished ballot, and a long round
    // finishes most ballots.
    public const int ShortRoundPercent = 50;

    // The chance that a proposer with held replies waits instead of retrying. The round's LateRepliesPercent is subtracted from it.
    public const int WaitForRepliesPercent = 70;

    // The chance that such a waiting proposer gets its replies.
    public const int RepliesArrivePercent = 40;

    // Sometimes a proposer gets just enough promises for a majority, and the other promises are held back to arrive late. This is the
    // chance that its turn then ends, so that another proposer can overtake it.
    public const int StopAfterLatePromisesPercent = 50;

    // The chance that a first phase reaches no majority. It is low, because such a failure changes little.
    public const int Phase1NoMajorityPercent = 5;

    // The chance that a retry calls Start again instead of firing a timer. Finds servers that then begin a second proposer.
    public const int StartAgainPercent = 3;

    // The share of the crashes that are replaced by a jump of the clock. Finds servers that use the time of day for ballots and pauses.
    public const int ClockJumpPercent = 5;

    // The chance that a round of part B has a rival. Without one, some servers never hear of the decision.
    public const int RivalInSequencePercent = 70;

    // The chance that the rival runs before the unfinished ballots resume.
    public const int RivalFirstPercent = 25;

    // The most ballots that a rival tries. It needs several, because its first ones may be too low.
    public const int RivalBallotsMax = 3;

    // The most late or duplicated messages that each undecided server gets before the rival runs.
    public const int OldMessagesBeforeRivalMax = 3;

    // The chance that a long time passes for all servers before the rival runs. Finds servers that treat a peer differently after a long
    // silence.
    public const int SleepBeforeRivalPercent = 8;
    public static readonly TimeSpan SleepMax = 3600.Seconds();

    // The chance that Done names the current instance rather than a random used one. Finds servers that forget too early.
    public const int DoneWithLatestPercent = 75;

    // The chance that a used instance is started again after a round. Finds servers that take part in a forgotten instance.
    public const int StartOldInstancePercent = 30;

    // The chance that the next round uses the next instance number. Otherwise an offset is added to the highest number so far. Finds
    // servers that keep their instances in a list or a ring buffer instead of a dictionary.
    public const int NextInstancePercent = 75;

    // A positive offset leaves a gap. With -1, the round goes back to the instance just below the highest, which may be used or skipped.
    public static readonly int[] InstanceOffsets = [2, 1000, 1024, -1];

    // The number of rounds in part B (part A has one), and of moves per round. The moves also stop at the round's first decision.
    public static readonly int[] SequenceRoundCounts = [2, 3];
    public static readonly (int Min, int Max) MovesPerRound = (6, 45);
    public static readonly (int Min, int Max) MovesPerSequenceRound = (6, 20);
    public static readonly (int Min, int Max) MovesPerShortRound = (2, 6);

    // How many messages are delivered per peer when a server proposes in two instances at once. Deciding both takes eight (two instances,
    // two phases, request and reply), so at least one instance stays undecided.
    public static readonly int[] MessagesPerPeer = [4, 5, 6, 7];

    // The chance that a server is told Done after a round. Each round picks one of these values.
    public static readonly int[] CallDonePercents = [0, 70, 100, 100];

    // How far a clock jumps.
    public static readonly int[] JumpSeconds = [-3600, 3600];

    // How far back, counted in messages, the search looks for an old message to deliver.
    public static readonly int[] OldMessageLookbacks = [6, 20, 100];

    /// <summary>Chooses the probabilities of a round.</summary>
    /// <remarks>A value that is listed several times is more likely, and a zero switches the behavior off for the round.</remarks>
    public PaxosOdds(Dice dice)
    {
        (FaultsPerMille, FaultsMax) = (dice.OneOf(0, 0, 0, 15, 60), dice.OneOf(3, 8));
        Phase2NoMajorityPercent = dice.OneOf(10, 50, 80);
        ReachesAllPercent = dice.OneOf(0, 0, 15, 50);
        RepliesHeldPercent = dice.OneOf(0, 15, 40);
        SwitchProposerPercent = dice.OneOf(5, 25, 50);
        OldMessagePercent = dice.OneOf(0, 15, 50);
        Crash = dice.OneOf(0, 0, 0, 10, 30, 30, 60);
        FaultAtPointPercent = dice.OneOf(0, 0, 0, 5);
        ValuePool = dice.OneOf<IReadOnlyList<string>>([], [], [], [], [], [], [], [], ["x", ""], ["x", ""], dice.Pick(UnusualTexts.Groups));
        LateRepliesPercent = dice.OneOf(0, 0, 0, 70);
        ReplyToDuplicatePercent = dice.OneOf(0, 0, 0, 30);
    }

    /// <summary>The chance, in thousandths, that the framework injects one of its generic faults just before a given message arrives, or
    /// just after a given send or save.</summary>
    public int FaultsPerMille { get; }

    /// <summary>The largest number of such generic faults in the round.</summary>
    public int FaultsMax { get; }

    /// <summary>The chance that a second phase reaches no majority, which leaves votes for different values.</summary>
    public int Phase2NoMajorityPercent { get; }

    /// <summary>The chance that a phase reaches more servers than it needs, so that replies come after a majority.</summary>
    public int ReachesAllPercent { get; }

    /// <summary>The chance that the replies of a phase are held, so that a value is chosen without its proposer's knowledge.</summary>
    public int RepliesHeldPercent { get; }

    /// <summary>The chance that the next move goes to a random server, although the current proposer could continue.</summary>
    public int SwitchProposerPercent { get; }

    /// <summary>The chance of a late or repeated message, which finds acceptors that go back to an older ballot.</summary>
    public int OldMessagePercent { get; }

    /// <summary>The chance, in percent, of a restart between two phases, which finds state that isn't saved.</summary>
    public int Crash { get; }

    /// <summary>The chance of a restart just after a send or save, or of an old message just before another message arrives. Finds servers
    /// that reply before they save.</summary>
    /// <remarks>The search sets it to 0 for the stretches of a trial that such faults must not disturb.</remarks>
    public int FaultAtPointPercent { get; set; }

    /// <summary>A few values from which all proposals are picked, so that they can be equal, empty or unusual. If the list is empty, each
    /// proposal gets a plain, unique value.</summary>
    public IReadOnlyList<string> ValuePool { get; }

    /// <summary>The chance that replies outlive their ballot, which finds proposers that count them for the next one.</summary>
    public int LateRepliesPercent { get; }

    /// <summary>The chance that a request is duplicated, and the proposer gets the reply to the duplicate, which the acceptor may have
    /// refused.</summary>
    /// <remarks>The search sets it to 0 while it decides many instances at the start of a trial.</remarks>
    public int ReplyToDuplicatePercent { get; set; }
}
