namespace Labs.KvRaftLab.Tests;

/// <summary>The tuning of this lab's searches (randomized tests): how often <see cref="GroupSearch"/> and its subclasses make each random
/// choice, and which bugs that choice is meant to find.</summary>
/// <remarks>
/// <para>A single number is a percentage, unless its name or comment says otherwise. From a list, the search picks one value, so a value
/// that is listed twice is twice as likely. A <i>point</i> is a <see cref="SearchPoint"/>, at which a fault can strike.</para>
/// <para>A change here changes the trial that each seed produces, and how often each bug is found.</para>
/// </remarks>
internal static class Odds
{
    // ---- All searches --------------------------------------------------------------------------------------------------------

    // The number of rounds in a trial, and of moves in a round. A move is one random action, such as some work, a fault or a wait.
    public const int Rounds = 2;
    public const int MovesMin = 5;
    public const int MovesMax = 18;

    // After a round, the faults of one node after another are ended, for as long as this chance comes up. So most faults end with their
    // round, and the next round still gets answers.
    public const int Recovery = 60;

    // The chance that a partition cuts off the leader rather than a random server. Most bugs of this lab need a leader that is replaced
    // while its callers wait.
    public const int DeposeLeader = 85;

    // The chance that a reply to a leader which has just been cut off is held back. Late replies find a lease or a read that relies on
    // them. To get more such replies, the chance from Depositions is multiplied by the factor when a reply is about to reach a server.
    public const int HoldLastReplies = 85;
    public const int DepositionAtReplyFactor = 5;

    // The chance that slow links, or an old message, are aimed at the leader. The old message is one of the last OldMessagesMax messages.
    public const int SlowLinksToLeader = 60;
    public const int OldMessageToLeader = 70;
    public const int OldMessagesMax = 400;

    // The most operations that probe an old leader for stale answers, once before and once after its held replies arrive.
    public const int QuestionsMax = 3;

    // The chance that a race (see Races) delivers a held message rather than starting new work. A message that arrives in the middle of
    // other work finds state that two activities share.
    public const int RaceWithHeldMessage = 60;

    // The chance that a restart hits all servers rather than one node. This finds state that is neither in the log nor in a snapshot.
    public const int RestartAll = 50;

    // In a trial with snapshots, the chance that a round's random faults at points are all crashes, up to CrashesMax of them.
    public const int OnlyCrashesWithSnapshots = 30;
    public const int CrashesMax = 12;

    // The chance that a trial ends with many restarts of all servers in a row. These find a server that measures its log only from its last
    // start.
    public const int RestartOften = 3;
    public const int RestartOftenWithSnapshots = 12;
    public const int RestartsMin = 4;
    public const int RestartsMax = 12;
    public const int AnswerAfterRestartMilliseconds = 700;

    // A sleep pauses all nodes, to find leases and sessions that expire. These bugs also need a restart or a new leader, so large trials
    // (see LargeTrial) are too rare to find them, and ordinary trials sleep, too.
    public const int SleepSecondsMax = 200;

    // The shares of the trials that end with a stricter check of progress (see SearchEndings). Quiet finds a machine that waits for the
    // next command, and WithoutMinority a server or clerk that waits for a minority. BadLinks finds timeouts that are too short, and
    // HealthyAgain needless requests, entries or timers.
    public const int Quiet = 20;
    public const int WithoutMinority = 10;
    public const int BadLinks = 10;
    public const int HealthyAgain = 5;

    // A large trial has many repetitions, many losses, long texts or a long duration. It finds tables that are full, texts that are cut
    // off, entries that expire, and loops that give up.
    public const int LargeTrial = 6;

    // The chance that a trial begins with up to FillMax commands that a minority misses. Long logs and large snapshots find batches and
    // queues with a limit.
    public const int Filled = 2;
    public const int FillMax = 160;

    // ---- The state machine ---------------------------------------------------------------------------------------------------

    // The chance that a command goes to a server that believes that it leads, rather than to any server.
    public const int ToLeader = 90;

    // The chance that an unusual command is empty or, failing that, is not valid UTF-8. Solutions get these two wrong most often, in this
    // order.
    public const int EmptyCommand = 35;
    public const int BinaryCommand = 25;

    // ---- The service ---------------------------------------------------------------------------------------------------------

    // The chance that a round uses all clients rather than a random subset.
    public const int AllClientsWork = 70;

    // The chance that an operation which probes for a stale answer is a get rather than a random operation.
    public const int QuestionIsGet = 50;

    // What a fault from ClientMessageFaults does: it loses the message with these chances, and otherwise usually delays it. It may also
    // deliver a message of the same clerk that was delayed earlier (DeliverLateMessage). A lost reply makes a clerk resend a put that was
    // executed, and a delayed request races with its own resend.
    public const int LoseReply = 60;
    public const int LoseRequest = 20;
    public const int HoldMillisecondsMax = 1500;
    public const int DeliverLateMessage = 50;

    // The chance that a reply which is not lost is overtaken by the reply to a duplicate of its request. This finds a server that answers a
    // repeated request wrongly.
    public const int ReplyToCopy = 40;

    // The chance that a trial begins with a put whose resend comes only after a long sleep (SleepBeforeResend), or else after many other
    // puts. This finds a table of executed requests that forgets clerks.
    public const int LateResend = 9;
    public const int SleepBeforeResend = 35;
    public const int SleepSecondsBeforeResendMax = 3600;
    public const int LateResendInLargeTrial = 50;
    public const int PutsBeforeResendMax = 300;

    // ---- Lists for all searches ----------------------------------------------------------------------------------------------

    // Picked per round. Faults last about as long as one of these times, which are near the timeouts that solutions use.
    public static readonly int[] TimeoutMilliseconds = [100, 500, 500];

    // Picked per round: the chance of a random fault at an average point, in thousandths.
    public static readonly int[] FaultsPerMille = [0, 15, 40, 100];

    // Picked per round: the percentages of the points at which new work races with the work in progress, and at which the leader loses its
    // majority. Both find callers that are registered late or mixed up.
    public static readonly int[] Races = [0, 1, 4];
    public static readonly int[] Depositions = [0, 1, 2, 3];

    // Picked per round: the percentage of the deposed leaders that are probed after their successor has changed the state. This finds a
    // leader that answers from its own, stale copy.
    public static readonly int[] AskOldLeader = [0, 50, 90];

    // Picked per move: the upper bound of a plain wait, the longest wait for answers, and the latency of slow links.
    public static readonly int[] WaitMillisecondsMax = [60, 250, 1200];
    public static readonly int[] AnswerMilliseconds = [200, 700, 1500];
    public static readonly int[] LinkMilliseconds = [1, 20, 80, 900, 2500];

    // ---- Lists for the state machine -----------------------------------------------------------------------------------------

    // Picked per round. The first three lists are percentages of the commands. Equal commands find a server that tells callers apart by
    // their command, and unusual ones an encoding that changes them. Long ones fill the log, and find a server that counts commands instead
    // of bytes.
    public static readonly int[] EqualCommands = [0, 0, 50, 100];
    public static readonly int[] UnusualCommands = [0, 0, 30];
    public static readonly int[] LongCommands = [0, 0, 90];
    public static readonly int[] CommandsAtOnceMax = [1, 1, 3, 6];

    // ---- Lists for the service -----------------------------------------------------------------------------------------------

    // Picked per round: the percentage of the messages between a clerk and a server that get an extra fault. These faults find a clerk that
    // misjudges whether a resent put was executed.
    public static readonly int[] ClientMessageFaults = [0, 0, 10, 30];
}
