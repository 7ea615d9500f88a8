namespace Labs.ShardKvLab.Tests;

/// <summary>The probabilities and ranges of the search. A single number is a percentage, unless its name says otherwise. From a list, one
/// value is drawn.</summary>
/// <param name="hasRecovery">Whether controllers crash.</param>
/// <param name="hasRivals">Whether several controllers work at once.</param>
/// <param name="hasTransactions">Whether clients do transactions.</param>
internal sealed class Odds(bool hasRecovery, bool hasRivals, bool hasTransactions)
{
    // ---- The whole plan ------------------------------------------------------------------------------------------------------

    // A controller that remembers something, or that still works after its change has returned.
    public const int NewControllers = 30;
    public const int QuietEnding = 20;

    // The first ending needs groups of three. These find waits for one server, short timeouts, and pauses that are too long or missing.
    public const int MinorityStaysAway = 35;
    public const int LinkStaysBad = 4;
    public const int HealthyAgain = 5;

    // Only a group of three can lose its leader in this ending, and few trials have such groups.
    public const int HealthyAgainInLargeGroups = 20;

    // Large trials find configurations and decisions that are forgotten. The check of their order limits their length.
    public const int LargeTrial = 5;
    public const int RepetitionsMax = 200;

    // Repetitions happen during an interruption, and are transactions or moves.
    public const int RepeatedTransaction = 75;

    public const int Rounds = 2;
    public const int MovesMin = 10;
    public const int MovesMax = 20;

    // What happens during an interruption may exceed the moves of its round by this number.
    public const int ExtraMovesMax = 4;

    // Most moves begin without faults, so that their operations get far.
    public const int FaultsEnd = 85;
    public const int FaultsEndedMax = 4;

    // A restart finds state that the snapshot lacks. Old requests that arrive after it find missing numbers of orders.
    public const int RestartAtEnd = 30;

    // ---- Operations ----------------------------------------------------------------------------------------------------------

    public const int InterruptedGet = 10;
    public const int InterruptAtReply = 30;

    // The number of requests among which an operation is interrupted: about as many as the reference sends.
    public const int RequestsOfMove = 7;
    public const int RequestsOfRecovery = 6;
    public const int RequestsOfLeave = 4;
    public const int RequestsAfterCutMax = 2;

    // Each other kind of interruption has the weight 1.
    public const int LoseAndStopWeight = 4;
    public const int IsolateWeight = 3;

    // A transaction that only checks keys finds checks that take no lock.
    public const int OnlyChecks = 15;

    // A change that changes nothing finds a shard that is moved to its own owner.
    public const int NeedlessChange = 5;

    // A caller polls while it is blocked, which costs much and shows little. So it is mostly paused after a short time.
    public const int PauseWhileBlocked = 85;

    // ---- During an interruption ----------------------------------------------------------------------------------------------

    public const int UsualFirstMove = 80;
    public const int ResumeInterrupted = 70;

    // A rival writes the keys that the interrupted transaction checks, and checks those that it writes. Only one of them may commit.
    public const int MirroredRival = 60;

    // Reads find a transaction or a move that is only half done.
    public const int ReadMeanwhile = 60;

    // A frozen shard, a lock or a decision that expires.
    public const int SleepMeanwhile = 2;
    public static readonly TimeSpan SleepMax = 3600.Seconds();

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    // A leader that is cut off finds answers that its group has not agreed to.
    public const int HarmLeader = 70;
    public const int CrashInsteadOfCut = 20;
    public const int ReplyAfterCut = 50;
    public const int ServerFaultsInLargeGroups = 70;
    public const int ServerFaultsOfSingleServers = 30;

    // Old requests of the interrupted operation find orders and locks that are obeyed twice. The older they are, the more has happened.
    public const int OldRequestsOfInterrupted = 75;
    public const int OldRequestsOfShortOperation = 10;
    public const int OnlyOlderRequests = 60;

    // An outage finds callers that give up.
    public const int OutageNow = 15;
    public const int ChangeInOutage = 70;

    public const int LeaveWithoutShards = 80;
    public const int TurnsMax = 10;

    public static readonly int[] Groups = [2, 2, 3];
    public static readonly int[] OldRequestsAtEnd = [0, 2, 5];
    public static readonly int[] OldRequests = [1, 2, 4, 20];
    public static readonly int[] FaultsPerMille = [0, 0, 0, 10, 40];
    public static readonly int[] Faults = [1, 2, 4];
    public static readonly int[] OutageSeconds = [12, 25];
    public static readonly int[] MovesMeanwhile = [0, 0, 0, 1, 1, 2, 3];
    public static readonly int[] Rivals = [2, 2, 3];
    public static readonly int[] RequestsInTurn = [1, 2, 3, 4, 6];

    // Each round draws one percentage of each of these lists.
    public static readonly int[] Interruptions = [40, 70, 90];
    public static readonly int[] Races = [0, 0, 0, 0, 2, 6];
    public static readonly int[] EqualValues = [0, 0, 50];
    public static readonly int[] CheckedKeys = [20, 70, 90, 100];
    public static readonly int[] OldRequestsMeanwhile = [0, 40, 90];

    // The transactions that pass while a client is paused find decisions that are forgotten.
    public static readonly int[] TransactionsMeanwhile = [3, 3, 5, 5, 8, 20];

    public static readonly int[] KeysOfTransaction = [1, 2, 2, 2, 2, 2, 3, 3, 4];
    public static readonly int[] KeysOfTransactionMeanwhile = [1, 1, 2, 3];

    // These operations have several lengths.
    public static readonly int[] RequestsOfPut = [1, 1, 2];
    public static readonly int[] RequestsOfJoin = [4, 22];

    // The waits are long enough for a usual resend, and for a clerk that waits for a few seconds before it releases an old lock.
    public static readonly TimeSpan Timeout = 400.Milliseconds();
    public static readonly TimeSpan Instant = 25.Milliseconds();
    public static readonly TimeSpan ShortWait = 450.Milliseconds();
    public static readonly TimeSpan LongWait = 5.Seconds();
    public static readonly TimeSpan[] HoldTimes = [10.Milliseconds(), SearchFaults.Forever];

    // ---- By part -------------------------------------------------------------------------------------------------------------

    // A plan that begins without any group finds rivals for the first configuration.
    public int FirstJoins => hasRivals ? 75 : 93;

    public int[] JoinedGroups => [1, 2, 2, 2, 2, 3, hasRivals ? 3 : 2];

    // Operations meet only if there are few keys.
    public int[] Keys => hasTransactions ? [1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 3, 3, 3, 4] : [1, 1, 2, 2, 3];

    // A shard that moves in chunks, of which one is lost, late or repeated. Moves belong to part A, and part D has many trials.
    public int FullShard => (hasTransactions, hasRecovery) switch { (true, _) => 1, (_, true) => 3, _ => 9 };

    public int Interleaving => hasRivals ? 50 : 15;

    // A group without shards finds a leave that is skipped because nothing has to move.
    public int GroupWithoutShards => hasTransactions || hasRecovery ? 1 : 10;

    public int Outage => hasTransactions ? 1 : 4;

    public int ManyTransactions => hasTransactions ? 12 : 0;

    public int WrongVersion => hasTransactions ? 4 : 15;

    public int MoveInsteadOfJoin => hasTransactions ? 92 : 75;

    public int ShortWaitWhileBlocked => hasTransactions ? 50 : 20;

    // A single controller that only pauses leaves nothing to recover.
    public int CrashInsteadOfPause => hasRecovery && !hasRivals ? 80 : 22;

    // A plain put finds a lock that only transactions respect, so it is more likely while one is interrupted.
    public static int PlainPut(bool isMeanwhile) => isMeanwhile ? 35 : 12;

    // Further interruptions are rarer than the first one, so that operations also end.
    public static int InterruptBeside(int percent, int interrupted) => percent / ((2 * interrupted) + 1);
}
