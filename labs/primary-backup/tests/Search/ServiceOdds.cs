namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The probabilities, counts and times with which <see cref="ServiceSearch"/> generates random steps, and the bugs that they aim
/// at.</summary>
/// <remarks>
/// <para>A number is a probability in percent, unless its name or comment gives a unit or a count. From an array, one element is picked at
/// random, so a repeated element is more likely. Changing a value changes the steps that a seed generates.</para>
/// <para>A trial consists of a few <i>rounds</i>, each with one pattern of faults. A <i>transfer</i> is the copy of all data to a new
/// backup. Part B is synchronous mode, and part C is asynchronous mode, in which a primary answers before its backup has the
/// operation.</para>
/// </remarks>
internal static class ServiceOdds
{
    public const int RoundsMax = 3;

    // The number of operations, faults and waits in a round that mixes them freely.
    public const int MovesMin = 6;
    public const int MovesMax = 16;

    // The largest number of operations that look for a wrong answer, after view changes or while a write is held back.
    public const int LateOperationsMax = 2;

    // How many times to wait for a backup that can take over. Each wait lasts for the time Reaction.
    public const int WaitsForSuccessor = 4;

    // Stricter checks of progress at the end of a trial. They find a transfer that begins only with the next operation, and a primary that
    // waits for a server that never returns.
    public const int QuietEnding = 20;
    public const int EndingWithoutServer = 12;
    public const int EndingOverBadLinks = 6;

    // Checks of the handout's limits at the end. They find retry loops and backoffs that outlive a fault, and badly chosen timeouts.
    public const int HealthyEnding = 6;
    public const int EndingWithFaultLimits = 6;

    // Stress trials. They find duplicate detection that expires or overflows, and transfers or queues that hold only some entries.
    public const int Large = 12;

    // Trials with so many keys that a solution may transfer them in chunks, of which one is then lost, late or duplicated.
    public const int ManyKeys = 4;

    // The largest number of keys in such a trial, and the number of failovers, each of which can cause a transfer.
    public const int ManyKeysMax = 300;
    public const int TransfersOfManyKeys = 6;

    // A removed backup returns only after a long time. This finds a primary that sends it only the latest changes.
    public const int LongAbsence = 25;
    public static readonly TimeSpan AbsenceMax = 600.Seconds();

    // Most trials give the servers time to start. In the others, clients send requests before there is a view.
    public const int WaitAtStart = 93;

    // Rounds that may crash a primary with the only copy of the data, to find servers that answer without data. Such a crash ends all
    // progress, so it is rare before the last round.
    public const int AnyCrashInLastRound = 40;
    public const int AnyCrashEarlier = 3;

    // The special kinds of round, tried in this order: a backup that falls behind (part C only), a transfer that never arrives, and other
    // faults in what the primary sends to its backup. The remaining rounds mostly change the view.
    public const int Backlog = 25;
    public const int BrokenTransfer = 4;
    public const int Copies = 20;
    public const int AsynchronousCopies = 45;

    // After a round, most nodes' faults end, and a client may read the keys. Part C reads more often, because only reads show its losses.
    public const int Recovery = 90;
    public const int Reads = 30;
    public const int AsynchronousReads = 80;

    // A random fault of a node hits a server, and otherwise the view service.
    public const int FaultHitsServer = 80;

    // How the first of several view changes comes about: the primary is replaced without knowing it, or a server, usually the backup,
    // learns of the new view in the middle of an operation.
    public const int PrimaryMissesViews = 45;
    public const int ViewDuringOperation = 30;
    public const int ViewSurprisesBackup = 80;
    public const int FailoverAfterSurprise = 50;

    // A primary that is cut off from the view service is also cut off from all other servers.
    public const int PrimaryIsAlone = 10;
    public const int AsynchronousPrimaryIsAlone = 60;

    // What happens around a view change: new views, a backup's confirmations and old messages arrive late, and clients send requests to the
    // old and the new primary. A "new client" has just restarted, so it has to look up the primary.
    public const int WaitAtChange = 40;
    public const int OperationDuringChange = 30;
    public const int LateView = 20;
    public const int LateConsent = 30;
    public const int OldMessagesAtChange = 25;
    public const int NewClientWrites = 80;
    public const int NewClientReadsFirst = 60;

    // A server leaves the view because it crashes, or else because it is cut off from the view service and perhaps from other servers. Only
    // after a cut can it go on in its old role.
    public const int ReplacedByCrash = 55;
    public const int AlsoCutFromServer = 15;

    // A fault on a link of the primary hits the link to its backup, and otherwise the link to a random server.
    public const int BackupIsHindered = 50;

    // Before a failover, reads establish what the backup must have, and old messages may trick the backup into overwriting it.
    public const int ReadsBeforeFailover = 60;
    public const int OldMessagesBeforeFailover = 40;

    // A get may wrongly see a write that only the primary has. The writer must often crash too, or its retry would hide the write's loss.
    public const int WriterCrashes = 70;

    // The parts (requests) of a transfer are delayed, so that writes fall between them.
    public const int SlowTransfer = 70;

    // Counts, of which the first two are maximums: the writes that an isolated primary can't pass on, the first requests of a transfer or a
    // backlog at which faults are aimed, and the transfers in a row that never arrive.
    public const int UnsentWritesMax = 3;
    public const int DisturbedPartsMax = 4;
    public const int BrokenTransfers = 2;

    // The primary gets to send its whole backlog, and otherwise crashes partway. The minimum and maximum count the backlog's writes.
    public const int BacklogArrives = 35;
    public const int BacklogMin = 3;
    public const int BacklogMax = 8;

    // A steady stream of writes with short gaps. This finds a primary that updates its backup only when its clients pause.
    public const int WritesWithoutPauseMax = 60;
    public static readonly int[] PauseMilliseconds = [30, 70];

    // The probability of a fault between the primary and other servers before each view change. Each round picks one of these values.
    public static readonly int[] Hinder = [0, 50, 90];

    // The number of failovers after the last round. Only a failover shows what a backup lacks.
    public static readonly int[] Failovers = [0, 1];
    public static readonly int[] AsynchronousFailovers = [0, 1, 1, 2];

    // The number of view changes that follow the first in a series, and of operations before each change.
    public static readonly int[] FurtherChanges = [0, 0, 1, 1, 1, 2];
    public static readonly int[] OperationsBeforeChange = [0, 1, 2, 3, 5];

    // Several transfers in a row. All but the last break off after their first parts, whose leftovers may corrupt the next transfer.
    public static readonly int[] Transfers = [1, 2, 2, 3];
    public static readonly int[] PartsThatArrive = [1, 1, 1, 2];
    public static readonly int[] WritesDuringTransfer = [0, 2, 3];
    public static readonly int[] SlowPartMilliseconds = [3, 10, 40];

    // The waits at the start and after each round. The next step comes either before or after the servers have settled in their view.
    public static readonly int[] StartMilliseconds = [150, 450, 450, 450];
    public static readonly int[] RestMilliseconds = [1, 450, 800];
    public static readonly int[] AsynchronousRestMilliseconds = [450, 1200, 1200];

    // How long a server stays crashed, cut off from the view service, or cut off from other servers. A fault may end before or after the
    // view service notices anything.
    public static readonly TimeSpan[] DownTimes = [TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, 1.Seconds(), SearchFaults.Forever];
    public static readonly TimeSpan[] SilentTimes = [700.Milliseconds(), 1500.Milliseconds(), SearchFaults.Forever, SearchFaults.Forever];
    public static readonly TimeSpan[] HinderTimes =
        [150.Milliseconds(), 900.Milliseconds(), 2.Seconds(), SearchFaults.Forever, SearchFaults.Forever];

    // The usual time in which the servers learn of a view and act on it, and in which a new backup gets its data.
    public static readonly TimeSpan Reaction = 3 * Pace.Ping;
    public static readonly TimeSpan TransferTime = 4 * Pace.Ping;
    public static readonly TimeSpan BetweenChangesMin = 2 * Pace.Ping;
}
