namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Tunes the randomized test of the primary/backup service: how often each fault happens, and how long it lasts.</summary>
/// <remarks>
/// <para><see cref="ServiceSearch"/> reads these values while it generates a trial:</para>
/// <list type="number">
/// <item>The servers start. A few <i>rounds</i> follow, each with one pattern of faults.</item>
/// <item>The most common pattern is a <i>series</i> of one to three view changes, each of which is meant to replace the primary or the
/// backup. For example: cut the primary off, write to its successor, and then let a client that has missed all this ask the old
/// primary.</item>
/// <item>Other patterns disturb a <i>transfer</i>, which is the copy of all data to a new backup.</item>
/// <item>The trial may end with <i>failovers</i>: the primary crashes, so that the final reads show what its backup lacked.</item>
/// </list>
/// <para>A number is a probability in percent, unless its name or comment gives a unit or a count. From an array, one element is picked at
/// random, so a repeated element is more likely. In part C, a primary answers before its backup has the operation. There, a value named
/// "Asynchronous..." replaces the value just above it, which is for part B.</para>
/// <para>The odds are heuristics: making one pattern more likely leaves fewer trials for the others.</para>
/// </remarks>
internal static class ServiceOdds
{
    public const int RoundsMax = 3;

    // The number of operations, faults and waits in a round that mixes them freely.
    public const int MovesMin = 6;
    public const int MovesMax = 16;

    // Limits two counts: the gets while a write's message to the backup is delayed, and the operations that a client sends to the old
    // primary after it has missed a series of view changes.
    public const int LateOperationsMax = 2;

    // How many times to wait for a backup that can take over. Each wait lasts for ViewReactionTime.
    public const int SuccessorWaitsMax = 4;

    // Stricter checks of progress at the end. A trial gets at most one of these three, so their sum must not exceed 100.
    public const int QuietEndingPercent = 20; // No new operation begins. This finds a transfer that only an operation sets off.
    public const int AbsentServerEndingPercent = 12; // One server never returns. This finds a primary that waits for it.
    public const int BadLinksEndingPercent = 6; // Part B: one server's links stay slow or lossy.

    // Final checks of the README's limits on time and requests.
    public const int HealthyEndingPercent = 6; // Without faults. This finds retry loops and backoffs that outlive a fault.
    public const int FaultLimitsEndingPercent = 6; // Part B: under one fault at a time. This finds badly chosen timeouts.

    // Stress trials. They find duplicate detection that expires or overflows, and transfers or queues that hold only some entries.
    public const int LargeTrialPercent = 12;

    // Trials with so many keys that a solution may transfer them in chunks, of which one is then lost, late or duplicated.
    public const int ManyKeysPercent = 4;

    public const int ManyKeysMax = 300; // The most keys in such a trial. The framework allows up to 3,000.
    public const int ManyKeysFailoverCount = 6; // The failovers in such a trial, each of which can cause a transfer.

    // Part B: a removed backup returns only after a long time. This finds a primary that sends it only the latest changes.
    public const int LongAbsencePercent = 25;
    public static readonly TimeSpan AbsenceMax = 600.Seconds();

    // Most trials give the servers time to start. In the others, clients send requests before there is a view.
    public const int WaitAtStartPercent = 93;

    // Rounds that may crash a primary with the only copy of the data, to find servers that answer without data. Such a crash ends all
    // progress, so it is rare before the last round.
    public const int AnyCrashInLastRoundPercent = 40;
    public const int AnyCrashEarlierPercent = 3;

    // The special kinds of round. Each chance applies only if no earlier kind was chosen. The remaining rounds mostly change the view.
    public const int BacklogRoundPercent = 25; // Part C: the backup falls behind.
    public const int BrokenTransferPercent = 4; // The primary reaches no other server, so no transfer arrives.
    // Transfers are delayed or broken off, or a primary is replaced before it has passed on a write.
    public const int ReplicationRoundPercent = 20;
    public const int AsynchronousReplicationRoundPercent = 45;

    // What happens after a round.
    public const int Recovery = 90; // In percent, for each node with faults: its faults end.
    public const int Reads = 30; // In percent: a client reads all keys.
    public const int AsynchronousReadsPercent = 80; // Higher, because in part C only reads show which writes were lost.

    // A random fault of a node hits a server, and otherwise the view service.
    public const int FaultHitsServerPercent = 80;

    // The first view change of a series comes about in one of three ways, which are tried in this order:
    // 1. The primary is cut off from the view service, and is replaced without knowing it.
    // 2. A "surprise": the same cut, but one server hears of the new view in the middle of an operation of the old view.
    // 3. A server crashes or is cut off, as in all later changes of the series (see ReplacedByCrashPercent).
    public const int PrimaryMissesViewsPercent = 45; // Way 1.
    public const int ViewDuringOperationPercent = 30; // Way 2, if way 1 was not chosen.
    public const int ViewSurprisesBackupPercent = 80; // The surprised server is the backup, and otherwise a random one.
    public const int FailoverAfterSurprisePercent = 50; // Part B: a failover follows the surprise.

    // A primary that is cut off from the view service is also cut off from all other servers.
    public const int PrimaryAlonePercent = 10;
    public const int AsynchronousPrimaryAlonePercent = 60;

    // What happens around each view change.
    public const int WaitAtChangePercent = 40; // A random wait comes before the change, or after the last change of a series.
    public const int OperationDuringChangePercent = 30; // An operation begins between the fault and the new view.
    public const int LateView = 20; // In percent: the view service's replies to one server are delayed, so it learns the view late.
    public const int LateConfirmationPercent = 30; // The old backup's confirmations to the old primary are delayed.
    public const int OldMessagesAtChangePercent = 25; // A server gets duplicates or delayed messages after the change.
    public const int NewClientWritesPercent = 80; // A client restarts, so that it has to look up the new primary, and writes.
    public const int NewClientReadsFirstPercent = 60; // That client reads before it writes.

    // How a server is made to leave the view. Only after a cut from the view service can it go on in its old role.
    public const int ReplacedByCrashPercent = 55; // It crashes (DownTimes), and otherwise is cut off (ViewServiceCutTimes).
    public const int AlsoCutFromServerPercent = 15; // With such a cut, for each other server: that link is cut, too.

    // A fault on a link of the primary hits the link to its backup, and otherwise the link to a random server.
    // LinkFaultPercents says how often such a fault comes before a view change, and LinkCutTimes how long a cut lasts.
    public const int FaultHitsBackupLinkPercent = 50;

    // Before a failover, reads establish what the backup must have, and old messages may trick the backup into overwriting it.
    public const int ReadsBeforeFailoverPercent = 60;
    public const int OldMessagesBeforeFailoverPercent = 40;

    // When the primary crashes during a write, each waiting client restarts with this chance. The writer's retry would otherwise hide that
    // a get has seen a write which only the primary had.
    public const int WriterCrashPercent = 70;

    // The first requests of a transfer are delayed by RequestDelayMilliseconds, so that writes fall between them.
    public const int SlowTransferPercent = 70;

    // Part C: the most writes that an isolated primary answers before it is replaced.
    public const int UnsentWritesMax = 3;

    // How many of the first requests are targets: for the delays of a slow transfer, or for a crash while the primary sends its backlog.
    public const int DisturbedRequestsMax = 4;

    // The number of backups in a row that get no data, in a round in which no transfer arrives.
    public const int BrokenTransferCount = 2;

    // Part C: the writes that the backup has missed because of a cut are the backlog. BacklogMin and BacklogMax count them.
    public const int BacklogArrivesPercent = 35; // The primary gets to send all of it, and otherwise crashes partway.
    public const int BacklogMin = 3;
    public const int BacklogMax = 8;

    // Part C: a steady stream of writes, which finds a primary that updates its backup only when its clients pause. The first value is a
    // count. Multiplied by the shortest pause, it must cover the stream's length, which is Durations.Lag + TransferTime (1.4 s).
    public const int WritesWithoutPauseMax = 60;
    public static readonly int[] PauseMilliseconds = [30, 70];

    // The probability of a fault between the primary and other servers before each view change. Each round picks one of these values.
    public static readonly int[] LinkFaultPercents = [0, 50, 90];

    // The number of failovers after the last round. Only a failover shows what a backup lacks.
    public static readonly int[] FailoverCounts = [0, 1];
    public static readonly int[] AsynchronousFailovers = [0, 1, 1, 2];

    // Counts for view changes.
    public static readonly int[] FurtherChangeCounts = [0, 0, 1, 1, 1, 2]; // The changes that follow the first in a series.
    public static readonly int[] OperationsBeforeChange = [0, 1, 2, 3, 5];

    // Several transfers in a row. All but the last break off after their first requests, whose leftovers may corrupt the next transfer.
    public static readonly int[] TransferCounts = [1, 2, 2, 3]; // Their number.
    public static readonly int[] RequestsBeforeBreak = [1, 1, 1, 2]; // The number of requests before one breaks off.
    public static readonly int[] WritesDuringTransfer = [0, 2, 3];
    public static readonly int[] RequestDelayMilliseconds = [3, 10, 40]; // The delay of a request; see SlowTransferPercent.

    // The waits at the start and after each round. The next step comes either before or after the servers have settled in their view. In
    // part C, the longer wait after a round also exceeds the 1 s by which a backup may lag.
    public static readonly int[] StartMilliseconds = [150, 450, 450, 450];
    public static readonly int[] RestMilliseconds = [1, 450, 800];
    public static readonly int[] AsynchronousRestMilliseconds = [450, 1200, 1200];

    // How long a server stays crashed. Zero is an immediate restart. Forever lasts until a later step or the final repair ends it.
    public static readonly TimeSpan[] DownTimes = [TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, 1.Seconds(), SearchFaults.Forever];

    // How long a server stays cut off from the view service. To cause a view change, each time must exceed Pace.Death, the 500 ms of
    // silence after which a server counts as dead.
    public static readonly TimeSpan[] ViewServiceCutTimes =
        [700.Milliseconds(), 1500.Milliseconds(), SearchFaults.Forever, SearchFaults.Forever];

    // How long a link between the primary and another server stays cut.
    public static readonly TimeSpan[] LinkCutTimes =
        [150.Milliseconds(), 900.Milliseconds(), 2.Seconds(), SearchFaults.Forever, SearchFaults.Forever];

    // The usual time in which the servers learn of a view and act on it. Servers ping every 100 ms (Pace.Ping).
    public static readonly TimeSpan ViewReactionTime = 3 * Pace.Ping;

    // The usual time in which a new backup gets its data.
    public static readonly TimeSpan TransferTime = 4 * Pace.Ping;

    // The shortest wait between two view changes of a series. It must not exceed the longest wait, which is Pace.Death.
    public static readonly TimeSpan BetweenChangesMin = 2 * Pace.Ping;
}
