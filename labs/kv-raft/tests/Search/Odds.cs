namespace Labs.KvRaftLab.Tests;

/// <summary>The probabilities and sizes behind every random choice in this lab's randomized tests (the "searches"), and the bugs that each
/// choice is meant to find.</summary>
/// <remarks>
/// <para>A trial has a few <i>rounds</i> of <i>moves</i>. A move is one random action, such as some work, a fault or a wait. Faults
/// also strike within a move, at <i>points</i>: just before a message arrives, or just after a node has sent or saved something.</para>
/// <para>A constant that is a chance or a share is in percent, even if its name doesn't say so. The lists at the end make rounds and moves
/// differ from each other. For example:</para>
/// <list type="number">
/// <item>A round picks 2 from <see cref="DeposeAtPointPercents"/>. A value that is listed twice is twice as likely.</item>
/// <item>While a caller waits, a point now has a 2 % chance of cutting off the leader, or 10 % if a reply is about to reach a server
/// (<see cref="DepositionAtReplyFactor"/>). Heartbeats don't count, and a move does this at most once.</item>
/// <item>If that reply is for the leader, it is then held back in 85 % of the cases (<see cref="HoldLastRepliesPercent"/>).</item>
/// </list>
/// <para>The values are heuristics: more of one fault leaves less room for others, and for progress.</para>
/// </remarks>
internal static class Odds
{
    // ---- All searches --------------------------------------------------------------------------------------------------------

    // The number of rounds in a trial, and of moves in a round.
    public const int Rounds = 2;
    public const int MovesMin = 5;
    public const int MovesMax = 18;

    // After a round, the search recovers one faulty node with this chance, and repeats that until the roll fails. This ends many faults
    // with their round, so that the next round still gets answers.
    public const int Recovery = 60;

    // The chance that a move which partitions the servers cuts off the leader rather than a random server. Most bugs of this lab need a
    // leader that is replaced while its callers wait.
    public const int SplitAtLeaderPercent = 85;

    // The chance that a reply to a leader which has just been cut off is held back. This finds a lease or a read that trusts late replies.
    public const int HoldLastRepliesPercent = 85;

    // Multiplies the chance of cutting off (deposing) the leader at a point, if a reply is about to reach a server there. That gives more
    // replies to hold back.
    public const int DepositionAtReplyFactor = 5;

    // The chance that a move which slows links aims at the leader rather than a random node.
    public const int SlowLeaderPercent = 60;

    // The chance that a move which delivers a duplicate or a held message aims at the leader rather than a random server.
    public const int OldMessageToLeaderPercent = 70;

    // How many of the latest messages that move chooses from.
    public const int OldMessagesMax = 400;

    // After a leader was cut off and its successor has changed the state, "stale probes" are operations that try to get an outdated answer
    // from the old leader. Up to this many begin before its held replies arrive, and up to as many again afterwards.
    public const int StaleProbesMax = 3;

    // Some points stage a race with the work in progress. This is the chance that the race delivers a held message rather than starting new
    // work. Such a message finds state that two activities share.
    public const int RaceWithHeldPercent = 60;

    // The chance that a restart hits all servers rather than one node. This finds state that is neither in the log nor in a snapshot.
    public const int RestartAll = 50;

    // In a trial with snapshots, the chance that a round's random faults at points are all crashes, up to CrashesMax of them.
    public const int OnlyCrashesPercent = 30;
    public const int CrashesMax = 12;

    // The chance that a trial, without or with snapshots, ends with a series of restarts of all servers. This finds a server that measures
    // its log only from its last start.
    public const int RestartSeriesPercent = 3;
    public const int SnapshotRestartSeriesPercent = 12;

    // The number of restarts in that series, and the longest wait for an answer between two of them.
    public const int RestartsMin = 4;
    public const int RestartsMax = 12;
    public const int AnswerAfterRestartMilliseconds = 700;

    // The longest sleep, a move that pauses all nodes to find leases and sessions that expire. Some large trials also let much time pass,
    // but too few of them have the restart or the new leader that these bugs need as well.
    public const int SleepSecondsMax = 200;

    // The shares of the trials that end with a stricter check of progress. A trial gets at most one of these three:
    // - Quiet (state machine only): no new command comes. This finds a server that executes old commands only when the next one arrives.
    // - WithoutMinority: a minority of the servers stays unavailable. This finds a server or a clerk that waits for that minority.
    // - BadLinksPercent (service only): one server's links stay slow or lossy. This finds timeouts that are too short.
    public const int Quiet = 20;
    public const int WithoutMinority = 10;
    public const int BadLinksPercent = 10;

    // The share of the trials that finally check the limits that hold without faults. This finds needless requests, entries or timers.
    public const int HealthyAgain = 5;

    // The share of the trials that are large: they have many repetitions, many losses, long texts or a long duration. They find tables that
    // are full, texts that are cut off, entries that expire, and loops that give up.
    public const int LargeTrialPercent = 6;

    // The chance that a trial which is not large begins by filling the log with up to FillCommandsMax commands that a minority misses. Long
    // logs and large snapshots find batches and queues with a limit.
    public const int FillLogPercent = 2;
    public const int FillCommandsMax = 160;

    // ---- The state machine ---------------------------------------------------------------------------------------------------

    // The chance that a command goes to a server that believes that it leads, rather than to any server.
    public const int SubmitToLeaderPercent = 90;

    // The chance that an unusual command is empty or, failing that, is not valid UTF-8. Solutions get these two wrong most often, in this
    // order.
    public const int EmptyCommandPercent = 35;
    public const int BinaryCommandPercent = 25;

    // ---- The service ---------------------------------------------------------------------------------------------------------

    // The chance that a round uses all clients rather than a random subset.
    public const int AllClientsWorkPercent = 70;

    // The chance that a stale probe (see StaleProbesMax) is a get rather than a random operation.
    public const int StaleProbeIsGetPercent = 50;

    // The clerk is the student's client library. Some of its messages get an extra fault, and these chances apply only to those messages:
    // - A request is lost with LoseRequestPercent, and otherwise delayed. A delayed request races with its own resend.
    // - A reply is lost with LoseReplyPercent, which makes a clerk resend a put that was executed. Otherwise it is overtaken (see
    //   ReplyToCopyPercent) or delayed.
    public const int LoseReplyPercent = 60;
    public const int LoseRequestPercent = 20;

    // Half of those delays last up to this long. The others last until a later move or fault delivers the message.
    public const int HoldMillisecondsMax = 1500;

    // The chance that such a fault also delivers a message of the same clerk that was delayed earlier.
    public const int DeliverHeldPercent = 50;

    // For a reply that gets such a fault but isn't lost: the chance that its request is duplicated, and the reply to the duplicate arrives
    // first. This finds a server that answers a repeated request wrongly.
    public const int ReplyToCopyPercent = 40;

    // The chance that a trial begins with a late resend, which finds a table of executed requests that forgets clerks:
    // 1. A put is executed, but its reply is lost and its client is paused.
    // 2. A gap follows, with either a long sleep or many other puts.
    // 3. The client wakes up, and its clerk resends the put.
    public const int LateResendPercent = 9;

    // The chance that the gap is a sleep of all nodes, and the longest such sleep.
    public const int SleepBeforeResendPercent = 35;
    public const int SleepSecondsBeforeResendMax = 3600;

    // The chance of a late resend in a large trial with many repetitions or a long duration, in place of LateResendPercent. Such a trial
    // spends its repetitions or its duration in the gap, and ignores the other constants for the gap.
    public const int LargeLateResendPercent = 50;

    // The most puts in a gap that is not a sleep. The framework supports values from 100 to 3,000.
    public const int PutsBeforeResendMax = 300;

    // ---- Lists for all searches ----------------------------------------------------------------------------------------------

    // Picked per round. Faults last about as long as one of these times, which are near the timeouts that solutions use.
    public static readonly int[] FaultMilliseconds = [100, 500, 500];

    // Picked per round: the chance of a random fault at a point, in thousandths. It is an average, because the points are weighted.
    public static readonly int[] FaultsPerMille = [0, 15, 40, 100];

    // Picked per round: the percentage of the points at which new work races with the work in progress. This, like DeposeAtPointPercents,
    // finds callers that are registered late or mixed up.
    public static readonly int[] RacePercents = [0, 1, 4];

    // Picked per round: the percentage of the points at which the leader is cut off from the majority while callers wait.
    public static readonly int[] DeposeAtPointPercents = [0, 1, 2, 3];

    // Picked per round: the percentage of the deposed leaders that are probed after their successor has changed the state. This finds a
    // leader that answers from its own, stale copy.
    public static readonly int[] AskOldLeaderPercents = [0, 50, 90];

    // Picked per move: the upper bound of a plain wait, and the longest wait for answers.
    public static readonly int[] WaitMillisecondsMax = [60, 250, 1200];
    public static readonly int[] AnswerMilliseconds = [200, 700, 1500];

    // Picked per move: the latency of slow links. A value above GroupSearch.LatencyMax would have no effect.
    public static readonly int[] LinkMilliseconds = [1, 20, 80, 900, 2500];

    // ---- Lists for the state machine -----------------------------------------------------------------------------------------

    // Picked per round: the percentage of the commands that have the same text. These find a server that tells callers apart by their
    // command.
    public static readonly int[] EqualCommandPercents = [0, 0, 50, 100];

    // Picked per round: the percentage of the commands with unusual content. These find an encoding that changes commands.
    public static readonly int[] UnusualCommandPercents = [0, 0, 30];

    // Picked per round: the percentage of long commands. These fill the log, and find a server that counts commands instead of bytes.
    public static readonly int[] LongCommandPercents = [0, 0, 90];

    // Picked per round: the most ordinary commands that are submitted to a server at the same instant.
    public static readonly int[] CommandsAtOnceMax = [1, 1, 3, 6];

    // ---- Lists for the service -----------------------------------------------------------------------------------------------

    // Picked per round: the percentage of the messages between a clerk and a server that get an extra fault. These faults find a clerk that
    // misjudges whether a resent put was executed.
    public static readonly int[] ClientFaultPercents = [0, 0, 10, 30];
}
