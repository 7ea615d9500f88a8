namespace Labs.KvRaftLab.Tests;

/// <summary>The probabilities and ranges of the searches. A single number is a percentage, unless its name says otherwise. From a list, one
/// value is drawn.</summary>
internal static class Odds
{
    // ---- All searches --------------------------------------------------------------------------------------------------------

    public const int Rounds = 2;
    public const int MovesMin = 5;
    public const int MovesMax = 18;

    // Most faults end with their round, so that the next round still gets answers.
    public const int Recovery = 60;

    // Most bugs of this lab need a leader that is replaced while its callers wait.
    public const int DeposeLeader = 85;

    // Replies that reach an old leader late find a lease or a read that relies on them.
    public const int HoldLastReplies = 85;
    public const int DepositionAtReplyFactor = 5;
    public const int SlowLinksToLeader = 60;
    public const int OldMessageToLeader = 70;
    public const int OldMessagesMax = 400;
    public const int QuestionsMax = 3;

    // A held message that arrives in the middle of other work finds state that two activities share.
    public const int RaceWithHeldMessage = 60;

    // A restart of all servers finds what is neither in the log nor in a snapshot.
    public const int RestartAll = 50;
    public const int OnlyCrashesWithSnapshots = 30;
    public const int CrashesMax = 12;

    // Many restarts in a row find a server that measures its log only from its last start.
    public const int RestartOften = 3;
    public const int RestartOftenWithSnapshots = 12;
    public const int RestartsMin = 4;
    public const int RestartsMax = 12;
    public const int AnswerAfterRestartMilliseconds = 700;

    // Sleeps find leases and sessions that expire. These bugs also need a restart or a new leader, so large trials are too rare for them.
    public const int SleepSecondsMax = 200;

    // These endings find a machine that waits for the next command, a server or clerk that waits for a minority, timeouts that are too
    // short, and needless requests, entries or timers.
    public const int Quiet = 20;
    public const int WithoutMinority = 10;
    public const int BadLinks = 10;
    public const int HealthyAgain = 5;

    // Large trials find tables that are full, texts that are cut off, entries that expire, and loops that give up.
    public const int LargeTrial = 6;

    // Long logs and large snapshots find batches and queues with a limit.
    public const int Filled = 2;
    public const int FillMax = 160;

    // ---- The state machine ---------------------------------------------------------------------------------------------------

    public const int ToLeader = 90;

    // The empty command is the unusual one that solutions get wrong most often, and bytes that aren't UTF-8 come next.
    public const int EmptyCommand = 35;
    public const int BinaryCommand = 25;

    // ---- The service ---------------------------------------------------------------------------------------------------------

    public const int AllClientsWork = 70;
    public const int QuestionIsGet = 50;

    // A lost reply makes a clerk resend a put that was executed. A late request overtakes its own resend.
    public const int LoseReply = 60;
    public const int LoseRequest = 20;
    public const int HoldMillisecondsMax = 1500;
    public const int DeliverLateMessage = 50;

    // The reply to a copy finds a server that answers a repeated request wrongly.
    public const int ReplyToCopy = 40;

    // Many clients or a long time between a put and its resend find a table that forgets clerks.
    public const int LateResend = 9;
    public const int SleepBeforeResend = 35;
    public const int SleepSecondsBeforeResendMax = 3600;
    public const int LateResendInLargeTrial = 50;
    public const int PutsBeforeResendMax = 300;

    // ---- Lists for all searches ----------------------------------------------------------------------------------------------

    // Faults last about as long as one of these times, which are near the timeouts that solutions use.
    public static readonly int[] TimeoutMilliseconds = [100, 500, 500];
    public static readonly int[] FaultsPerMille = [0, 15, 40, 100];

    // At a point, new work may begin, or the leader may lose its majority. That finds callers that are registered late or mixed up.
    public static readonly int[] Races = [0, 1, 4];
    public static readonly int[] Depositions = [0, 1, 2, 3];

    // Questions to an old leader, after its successor has changed the state, find answers from its own copy.
    public static readonly int[] AskOldLeader = [0, 50, 90];

    public static readonly int[] WaitMillisecondsMax = [60, 250, 1200];
    public static readonly int[] AnswerMilliseconds = [200, 700, 1500];
    public static readonly int[] LinkMilliseconds = [1, 20, 80, 900, 2500];

    // ---- Lists for the state machine -----------------------------------------------------------------------------------------

    // Equal commands find callers that are told apart by their command, and unusual ones a format that changes them. Long ones fill the
    // log, and find a server that counts commands instead of bytes.
    public static readonly int[] EqualCommands = [0, 0, 50, 100];
    public static readonly int[] UnusualCommands = [0, 0, 30];
    public static readonly int[] LongCommands = [0, 0, 90];
    public static readonly int[] CommandsAtOnceMax = [1, 1, 3, 6];

    // ---- Lists for the service -----------------------------------------------------------------------------------------------

    // Faults of single messages between a clerk and a server find a clerk that misjudges a resend.
    public static readonly int[] ClientMessageFaults = [0, 0, 10, 30];
}
