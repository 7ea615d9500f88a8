namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The probabilities with which <see cref="ServiceSearch"/> draws, in percent unless the name says otherwise. From a
/// list, one value is drawn.</summary>
internal static class ServiceOdds
{
    public const int RoundsMax = 3;
    public const int MovesMin = 6;
    public const int MovesMax = 16;
    public const int LateOperationsMax = 2;
    public const int WaitsForSuccessor = 4;

    // A transfer that waits for an operation, and a primary that waits for a server that stays away.
    public const int QuietEnding = 20;
    public const int EndingWithoutServer = 12;
    public const int EndingOverBadLinks = 6;

    // Loops and pauses that outlive a fault, and timeouts that are too short or too long.
    public const int HealthyEnding = 6;
    public const int EndingWithFaultLimits = 6;

    // Filters for duplicates that expire or overflow, and transfers or queues that hold only some entries.
    public const int Large = 12;

    // Transfers in chunks, of which one is lost, late or repeated.
    public const int ManyKeys = 4;
    public const int ManyKeysMax = 300;
    public const int TransfersOfManyKeys = 6;

    // A backup that returns, and gets only the latest changes.
    public const int LongAbsence = 25;
    public static readonly TimeSpan AbsenceMax = 600.Seconds();

    // In the other cases, clients ask before there is a view.
    public const int WaitAtStart = 93;

    // A crash of the only copy finds servers that answer without data. But it ends all progress, so it is rare before the last round.
    public const int AnyCrashInLastRound = 40;
    public const int AnyCrashEarlier = 3;

    // The kinds of round, in this order: a backlog in part C, a transfer that never arrives, and disturbed transfers or copies.
    public const int Backlog = 25;
    public const int BrokenTransfer = 4;
    public const int Copies = 20;
    public const int AsynchronousCopies = 45;

    // After a round, most faults end, and reads show what is lost. Part C can check only what was read.
    public const int Recovery = 90;
    public const int Reads = 30;
    public const int AsynchronousReads = 80;

    // The other faults hit the view service.
    public const int FaultHitsServer = 80;

    // A replaced primary that doesn't know it, and a server that learns of a view in the middle of an operation.
    public const int PrimaryMissesViews = 45;
    public const int ViewDuringOperation = 30;
    public const int ViewSurprisesBackup = 80;
    public const int FailoverAfterSurprise = 50;
    public const int PrimaryIsAlone = 10;
    public const int AsynchronousPrimaryIsAlone = 60;

    // Around a change of the view: old consents, old views and old data that arrive late, and clients that ask either primary.
    public const int WaitAtChange = 40;
    public const int OperationDuringChange = 30;
    public const int LateView = 20;
    public const int LateConsent = 30;
    public const int OldMessagesAtChange = 25;
    public const int NewClientWrites = 80;
    public const int NewClientReadsFirst = 60;

    // A server is replaced because of a crash or a cut. Only after a cut can it go on in its old role.
    public const int ReplacedByCrash = 55;
    public const int AlsoCutFromServer = 15;
    public const int BackupIsHindered = 50;

    // Before a failover, reads fix what the backup must have, and old messages try to overwrite it.
    public const int ReadsBeforeFailover = 60;
    public const int OldMessagesBeforeFailover = 40;

    // Gets that see a write which only the primary has. The writer must often crash, or its retry would repair the loss.
    public const int WriterCrashes = 70;

    // Writes that a replaced primary could not send, or that fall between the parts of a transfer.
    public const int SlowTransfer = 70;
    public const int UnsentWritesMax = 3;
    public const int DisturbedPartsMax = 4;
    public const int BrokenTransfers = 2;

    // A backlog that the primary sends completely. In the other cases, it crashes after a part of it.
    public const int BacklogArrives = 35;
    public const int BacklogMin = 3;
    public const int BacklogMax = 8;

    // A primary that sends only when its clients pause.
    public const int WritesWithoutPauseMax = 60;
    public static readonly int[] PauseMilliseconds = [30, 70];

    // Faults between primary and backup before a change. Each round draws one of these values.
    public static readonly int[] Hinder = [0, 50, 90];

    // Only a failover shows what a backup lacks.
    public static readonly int[] Failovers = [0, 1];
    public static readonly int[] AsynchronousFailovers = [0, 1, 1, 2];
    public static readonly int[] FurtherChanges = [0, 0, 1, 1, 1, 2];
    public static readonly int[] OperationsBeforeChange = [0, 1, 2, 3, 5];

    // Transfers that break off after their first parts, and whose remains meet the next one.
    public static readonly int[] Transfers = [1, 2, 2, 3];
    public static readonly int[] PartsThatArrive = [1, 1, 1, 2];
    public static readonly int[] WritesDuringTransfer = [0, 2, 3];
    public static readonly int[] SlowPartMilliseconds = [3, 10, 40];

    // The next step comes before or after the servers have settled in their view.
    public static readonly int[] StartMilliseconds = [150, 450, 450, 450];
    public static readonly int[] RestMilliseconds = [1, 450, 800];
    public static readonly int[] AsynchronousRestMilliseconds = [450, 1200, 1200];

    // Faults end before or after the view service has noticed them.
    public static readonly TimeSpan[] DownTimes = [TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, 1.Seconds(), SearchFaults.Forever];
    public static readonly TimeSpan[] SilentTimes = [700.Milliseconds(), 1500.Milliseconds(), SearchFaults.Forever, SearchFaults.Forever];
    public static readonly TimeSpan[] HinderTimes =
        [150.Milliseconds(), 900.Milliseconds(), 2.Seconds(), SearchFaults.Forever, SearchFaults.Forever];

    // In these times, the servers learn of a view and act on it, and a new backup gets its data.
    public static readonly TimeSpan Reaction = 3 * Pace.Ping;
    public static readonly TimeSpan TransferTime = 4 * Pace.Ping;
    public static readonly TimeSpan BetweenChangesMin = 2 * Pace.Ping;
}
