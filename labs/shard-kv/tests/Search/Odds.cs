namespace Labs.ShardKvLab.Tests;

/// <summary>The probabilities, counts and times with which <see cref="ShardSearch"/> generates random tests of the sharded
/// service.</summary>
/// <remarks>
/// <para>A generated test is a <i>plan</i>. It consists of rounds of random <i>actions</i>, such as a write or the move of a shard. Bugs
/// hide between an operation's messages, so the generator often <i>interrupts</i> an operation with a fault, and runs other actions
/// meanwhile. This example shows where the main values come in:</para>
/// <list type="number">
/// <item>The plan picks 2 keys (<see cref="Keys"/>). Its first round will interrupt 70 % of the operations
/// (<see cref="InterruptPercents"/>).</item>
/// <item>A controller begins to move a shard, and is to be interrupted at its 4th request (1 to <see cref="RequestsOfMove"/>).</item>
/// <item>That request is lost, and the controller is paused (<see cref="LoseAndStopWeight"/>).</item>
/// <item>Meanwhile, a client writes (<see cref="UsualFirstActionPercent"/>), and all keys are read (<see cref="ReadMeanwhile"/>).</item>
/// <item>The controller resumes (<see cref="ResumeInterrupted"/>), and the round goes on to its next action.</item>
/// </list>
/// <para>A single number is a percentage, unless it is named or described as a count, a weight or a time. From an array, one entry is
/// picked at random, so a repeated entry is more likely. A <i>caller</i> is a client or a controller.</para>
/// <para>The values are heuristics: making one situation more common takes trials away from the others.</para>
/// </remarks>
/// <param name="hasRecovery">Whether controllers crash (parts B and C).</param>
/// <param name="hasRivals">Whether several controllers work at once (part C).</param>
/// <param name="hasTransactions">Whether clients do transactions (part D).</param>
internal sealed class Odds(bool hasRecovery, bool hasRivals, bool hasTransactions)
{
    // ---- The whole plan ------------------------------------------------------------------------------------------------------

    // Replace the controller after each change. This finds a controller that relies on its memory, or that is still working after its
    // change has returned.
    public const int ReplaceControllersPercent = 30;

    // An ending is an extra check of progress after the plan. QuietEndingPercent, MinorityStaysAway and LinkStaysBad select endings that
    // exclude each other, so their sum must not exceed 100. In the quiet ending, the clients' pending operations must finish while all
    // controllers are down.
    public const int QuietEndingPercent = 20;

    // The ending in which a minority of each group of three stays unavailable. This finds code that waits for one particular server.
    public const int MinorityStaysAway = 35;

    // The ending in which a client's links stay slow or lossy. This finds timeouts that are too short.
    public const int LinkStaysBad = 4;

    // At the very end, the limits for a run without faults must hold again. This finds pauses that are too long or missing.
    public const int HealthyAgain = 5;

    // Replaces HealthyAgain if each group has three servers. Only such groups can lose their leader in that ending, and few trials have
    // them.
    public const int HealthyAgainInLargeGroups = 20;

    // The share of stress tests, whatever the size of their groups. They find configurations and commit decisions that are forgotten.
    public const int LargeTrialPercent = 5;

    // The most times that a stress test repeats a step. The cost of checking the order of all operations keeps it low.
    public const int RepetitionsMax = 200;

    // A stress test can repeat an operation many times during an interruption: a transaction with this chance, or else a shard's move.
    public const int RepeatedTransaction = 75;

    // The number of rounds in a plan, and of actions in a round.
    public const int Rounds = 2;
    public const int ActionsMin = 10;
    public const int ActionsMax = 20;

    // Actions during an interruption may exceed their round's number of actions by this many.
    public const int ExtraActionsMax = 4;

    // Most actions should begin without faults, so that their operations get past their first messages.
    public const int EndFaultsPercent = 85; // The chance that faults are ended after an action.
    public const int FaultsEndedMax = 4; // The most faults that are then ended.

    // Restart the groups at the end of the plan, to find state that snapshots omit. A group rejects stale commands by their configuration
    // numbers, so if it has lost those, it obeys the old requests that are delivered next.
    public const int RestartAtEnd = 30;

    // ---- Operations ----------------------------------------------------------------------------------------------------------

    public const int InterruptedGet = 10; // The share of gets to which InterruptPercents applies. The others are not interrupted.
    public const int InterruptAtReply = 30; // The chance that an interruption hits a reply instead of a request.

    // Counts: an interruption comes at a random message from the first to this one. Each is about as many requests as the reference
    // solution sends. With a lower count, the last steps are never interrupted. With a higher one, more operations finish before their
    // interruption.
    public const int RequestsOfMove = 7; // The move of one shard.
    public const int RequestsOfRecovery = 6; // Completing the change of a crashed controller.
    public const int RequestsOfLeave = 4; // The leave of a group that has no shards.

    // One kind of interruption cuts off the called server from its group. A second fault can then hit the caller while it acts on that
    // server's answer. It comes after a count of messages that is drawn from 0 to this number, where 0 means never.
    public const int RequestsAfterCutMax = 2;

    // The weights of two kinds of interruption. Each other kind has the weight 1.
    public const int LoseAndStopWeight = 4; // Lose the message, and crash or pause its caller.
    public const int IsolateWeight = 3; // Cut off the called server from its group.

    // Of the transactions that only check the versions of some keys (CheckedKeysPercents), this share checks all of its keys, and writes
    // nothing. That finds checks that take no lock.
    public const int ReadOnlyPercent = 15;

    // Ask for a change that changes nothing. This finds bugs in moving a shard to the group that already owns it.
    public const int NeedlessChange = 5;

    // A blocked caller keeps polling, which is expensive to simulate and reveals little. This is the chance that it is paused.
    public const int PauseWhileBlocked = 85;

    // ---- During an interruption ----------------------------------------------------------------------------------------------

    // Each round picks a usual first action for its interruptions, such as a write. This is the chance that an interruption begins with it.
    public const int UsualFirstActionPercent = 80;

    // Resume the interrupted operation right after the other actions. Otherwise, its faults stay in force for now.
    public const int ResumeInterrupted = 70;

    // Run a transaction that writes the keys which the interrupted one only checks, and checks those which it writes. If both commit, that
    // is write skew.
    public const int WriteSkewPercent = 60;

    // Read all keys, to expose a transaction or a shard's move that is only half done.
    public const int ReadMeanwhile = 60;

    // Pause all nodes for a long time, to find a frozen shard, a lock or a commit decision that wrongly expires.
    public const int SleepMeanwhile = 2;
    public static readonly TimeSpan SleepMax = 3600.Seconds();

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    // A fault of a server is a crash or, in a group of three, a cut from its group. The cut finds a leader that answers without its group's
    // agreement.
    public const int HarmLeaderPercent = 70; // The chance of aiming at the leader instead of a random server.
    public const int CrashInsteadOfCut = 20;

    // The chance that the second interruption after a cut (see RequestsAfterCutMax) hits a reply instead of a request.
    public const int ReplyAfterCut = 50;

    // The chance that a round has an action that harms servers.
    public const int ServerFaultsInLargeGroups = 70; // For groups of three servers.
    public const int ServerFaultsOfSingleServers = 30;

    // To find commands and locks that are obeyed twice, the generator delivers old requests again (ShardSearch.DeliverOldRequests):
    // 1. If an operation is interrupted, it picks that operation with the chance OldRequestsOfInterrupted.
    // 2. Otherwise, it picks among all operations so far. A short one, with no more requests than a put (RequestsOfPut), enters this draw
    //    only with the chance OldRequestsOfShortOperation.
    // 3. With the chance OnlyOlderRequests, it keeps only the operation's first few requests, because more has happened since those.
    // 4. It delivers some of the requests, in random order (OldRequestBatchSizes).
    public const int OldRequestsOfInterrupted = 75;
    public const int OldRequestsOfShortOperation = 10;
    public const int OnlyOlderRequests = 60;

    // An outage takes a whole group down for a long time (OutageSeconds), to find callers that give up. Few rounds may have one
    // (OutageRoundPercent).
    public const int OutageNowPercent = 15; // In such a round, each action is the outage with this chance, until it has happened.
    public const int ChangeInOutage = 70; // The chance that a change of the configuration begins during the outage.

    // The chance that a group leaves after it has given away all of its shards.
    public const int LeaveWithoutShards = 80;

    // In an interleaving, several operations take turns at sending a few requests. This is the largest number of turns.
    public const int TurnsMax = 10;

    // ---- Lists to pick from, and times ---------------------------------------------------------------------------------------

    // The number of groups that a plan uses, out of the three that exist.
    public static readonly int[] Groups = [2, 2, 3];

    public static readonly int[] FinalBatchCounts = [0, 2, 5]; // How often old requests are delivered at the end of the plan.
    public static readonly int[] OldRequestBatchSizes = [1, 2, 4, 20]; // The most old requests that are delivered at a time.

    // Besides its interruptions, a round can have untargeted faults, which strike at any message, save and so on.
    public static readonly int[] FaultsPerMille = [0, 0, 0, 10, 40]; // The chance at each such event, in thousandths.
    public static readonly int[] Faults = [1, 2, 4]; // The most untargeted faults in a round.

    public static readonly int[] OutageSeconds = [12, 25];

    // The number of further actions during an interruption.
    public static readonly int[] ActionCountsMeanwhile = [0, 0, 0, 1, 1, 2, 3];

    public static readonly int[] RivalCounts = [2, 2, 3]; // The number of operations in an interleaving, of clients or of controllers.
    public static readonly int[] RequestsInTurn = [1, 2, 3, 4, 6]; // The number of requests in one turn of an interleaving.

    // Each round picks one percentage from each of these lists.
    public static readonly int[] InterruptPercents = [40, 70, 90]; // An operation is interrupted.
    public static readonly int[] RacePercents = [0, 0, 0, 0, 2, 6]; // Another operation begins just before a message arrives.
    public static readonly int[] EqualValuePercents = [0, 0, 50]; // A put writes a value that is not unique.
    public static readonly int[] CheckedKeysPercents = [20, 70, 90, 100]; // A transaction checks some keys without writing them.
    public static readonly int[] OldRequestPercents = [0, 40, 90]; // Old requests arrive during an interruption.

    // The number of transactions that run while a client is interrupted, to find groups that forget commit decisions.
    public static readonly int[] TransactionsMeanwhile = [3, 3, 5, 5, 8, 20];

    // The number of keys in a transaction, normally and during an interruption.
    public static readonly int[] KeysOfTransaction = [1, 2, 2, 2, 2, 2, 3, 3, 4];
    public static readonly int[] KeysOfTransactionMeanwhile = [1, 1, 2, 3];

    // Like RequestsOfMove, for operations whose length varies. RequestsOfJoin also serves for the leave of a group that may have shards.
    public static readonly int[] RequestsOfPut = [1, 1, 2];
    public static readonly int[] RequestsOfJoin = [4, 22];

    // When a typical solution resends a request. The lengths of untargeted faults are drawn below, around and above it.
    public static readonly TimeSpan Timeout = 400.Milliseconds();

    // How long the search waits for a caller. InstantWait is for a few messages without a resend. ShortWait must exceed Timeout, to allow a
    // resend. LongWait must exceed Limits.LockWaitMax, the time that a client may wait before it releases another client's old lock.
    public static readonly TimeSpan InstantWait = 25.Milliseconds();
    public static readonly TimeSpan ShortWait = 450.Milliseconds();
    public static readonly TimeSpan LongWait = 5.Seconds();

    // How long an interruption delays a message. Forever lasts until a later step delivers the message, or all faults end.
    public static readonly TimeSpan[] HoldTimes = [10.Milliseconds(), SearchFaults.Forever];

    // ---- By part -------------------------------------------------------------------------------------------------------------

    // The chance that a plan begins by letting groups join, and how many. Without these joins, controllers can race to create the first
    // configuration.
    public int FirstJoinsPercent => hasRivals ? 75 : 93;

    public int[] FirstJoinCounts => [1, 2, 2, 2, 2, 3, hasRivals ? 3 : 2];

    // The number of keys that a plan uses. Operations conflict only if there are few.
    public int[] Keys => hasTransactions ? [1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 3, 3, 3, 4] : [1, 1, 2, 2, 3];

    // The chance of filling a shard with many keys, to find solutions that move it in chunks and mishandle a lost, late or repeated chunk.
    // This is rarer in later parts, because moving shards is the subject of part A, and part D has many trials.
    public int FillShardPercent => (hasTransactions, hasRecovery) switch { (true, _) => 1, (_, true) => 3, _ => 9 };

    // The chance that a round has interleavings among its actions.
    public int InterleavingPercent => hasRivals ? 50 : 15;

    // Let a round's actions include emptying a group, to find a leave that is skipped because no shard has to move.
    public int EmptyGroupPercent => hasTransactions || hasRecovery ? 1 : 10;

    // The chance that a round may have an outage.
    public int OutageRoundPercent => hasTransactions ? 1 : 4;

    // The chance that a round uses TransactionsMeanwhile.
    public int ManyTransactionsPercent => hasTransactions ? 12 : 0;

    // The chance that a put names a version that is too old or too high, and so should be refused.
    public int WrongVersionPercent => hasTransactions ? 4 : 15;

    // The chance that a change of the configuration moves one shard, instead of letting a group join or leave.
    public int MoveInsteadOfJoin => hasTransactions ? 92 : 75;

    // The chance of waiting ShortWait, and not just InstantWait, for a caller that may be blocked.
    public int ShortWaitWhileBlocked => hasTransactions ? 50 : 20;

    // The chance that an interruption crashes a caller instead of pausing it, if the caller may crash. It is high in part B, which tests
    // recovery: a controller that only pauses leaves nothing to recover.
    public int CrashInsteadOfPause => hasRecovery && !hasRivals ? 80 : 22;

    // The chance that a write in part D is a plain put. A put finds locks that only transactions respect, so it is more likely during an
    // interruption.
    public static int PlainPutPercent(bool isMeanwhile) => isMeanwhile ? 35 : 12;

    // Lowers the chance of an interruption by the number of operations that are already interrupted, so that operations also finish.
    public static int ReducedInterruptPercent(int percent, int interrupted) => percent / ((2 * interrupted) + 1);
}
