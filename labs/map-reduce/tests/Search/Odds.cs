namespace Labs.MapReduceLab.Tests;

/// <summary>The probabilities and ranges from which <see cref="JobSearch"/> generates its jobs and faults, with the bugs that each choice
/// is meant to expose.</summary>
/// <remarks>
/// <para>A single number is a percentage, unless its name says otherwise. From a list, one value is picked, so a repeated value is more
/// likely. The suffixes WithoutFaults, WithCrashes and WithAllFaults refer to the searches of parts A, B and C, and WithFaults to both B
/// and C.</para>
/// <para>A failed trial can be saved as a <i>plan</i>, which lists its steps and faults. The job is not in the plan, but is generated again
/// from the seed. So changing a value that shapes the job also changes what saved plans replay.</para>
/// </remarks>
internal static class Odds
{
    // ---- The usual job -------------------------------------------------------------------------------------------------------

    // Twelve maps or reduces. Two-digit numbers expose a solution that selects files by prefix, so that "map-1" also matches "map-10".
    public const int TwelveTasks = 6;

    // Some input files are empty or identical, which exposes a solution that skips their maps.
    public const int OddFiles = 25;

    // One word occurs FrequentWordCount times, which exposes a reduce that passes the values of a key in batches.
    public const int FrequentWordWithoutFaults = 8;
    public const int FrequentWordWithFaults = 1;
    public const int FrequentWordCount = 2500;

    // Tasks that outlast their timeout expose a coordinator that ignores late reports. SlowMap applies to each map of a slow job. Its
    // reduces can be slow only if the job has few files.
    public const int SlowJob = 20;
    public const int SlowMap = 40;
    public const int FilesWithSlowKeysMax = 3;

    // All maps take equally long, so that the workers do the same things at nearly the same time.
    public const int EqualMaps = 20;

    // ---- The plan ------------------------------------------------------------------------------------------------------------

    // Awkward keys and values expose file formats that confuse data with separators, and inconsistent sort orders. EmptyFile applies to
    // each file of such an input.
    public const int UnusualInput = 15;
    public const int EmptyFile = 15;

    // An input with hundreds of keys exposes a task that is saved in batches and resumed wrongly. A fault is then considered at only a few
    // calls of the map and reduce functions, so that some faults are left for the writes.
    public const int MiddlingWithCrashes = 20;
    public const int MiddlingWithAllFaults = 3;
    public const int FaultsAtOneOfManyKeys = 2;

    // Stress tests expose built-in limits on the numbers of tasks, keys, values and lost messages. LargestSize is the chance that a large
    // input has its maximum size.
    public const int LargeWithoutFaults = 30;
    public const int LargeWithCrashes = 3;
    public const int LargeWithAllFaults = 6;
    public const int LargestSize = 35;

    // Some stress tests let a long time pass between two steps, which matters only in the middle of the job. So they begin with this many
    // steps of length ShortRun.
    public const int ShortRuns = 12;

    // A BusyJob exposes workers that don't run in parallel, and finished maps that are redone after a crash.
    public const int BusyWithoutFaults = 15;
    public const int BusyWithFaults = 3;

    // Some plans stop in the middle of the job. The rest must then be done with all faults repaired, without some workers, or over a bad
    // link. This exposes retry pauses that outlast a fault, and a coordinator that waits for a particular worker.
    public const int EarlyStop = 15;
    public const int QuietEnding = 35;
    public const int OneWorkerRemains = 35;
    public const int LinkStaysBad = 30;
    public const int StopMillisecondsMin = 50;
    public const int StopMillisecondsMax = 12_000;

    // Several attempts in a row crash, which exposes a coordinator that gives up on a task or a worker. While the series lasts, repeated
    // attempts always crash, and first attempts with the chance FirstAttemptFails. Rarely, the series has the maximum length.
    public const int FailingAttempts = 20;
    public const int FirstAttemptFails = 60;
    public const int ManyFailedAttempts = 3;
    public const int FailedAttemptsMax = 40;

    // Attempts that crash while they write leave files behind, which a later attempt may wrongly trust.
    public const int AttemptsFailAtWrite = 60;

    // A fault at a random time, rather than right after an action, also hits idle workers. A jump of the coordinator's clock exposes
    // timeouts that are measured by the time of day.
    public const int FaultAtAnyTime = 25;
    public const int ClockJump = 40;

    // A worker is cut off for minutes, which exposes workers that give up, or that pause for longer and longer.
    public const int LongCut = 15;

    // While a worker repeats a task, a paused worker resumes within a few points (moments at which a fault can be injected). PauseAtReturn
    // is the chance that the node at that point is paused in exchange. PauseOfRepeater is that chance if no worker was paused and no
    // message was delayed.
    public const int PointsUntilReturnMax = 8;
    public const int PauseAtReturn = 50;
    public const int PauseOfRepeater = 40;

    // The usual job: its numbers of files, reduces and words per file, and the times of its tasks.
    public static readonly int[] Files = [1, 1, 2, 2, 3, 4];
    public static readonly int[] Reduces = [1, 1, 2, 2, 3];
    public static readonly int[] Words = [3, 5, 9];
    public static readonly int[] MapMillisecondsMax = [100, 1500];
    public static readonly int[] KeyMilliseconds = [1, 20, 200];
    public static readonly int[] SlowKeyMilliseconds = [20, 2000];
    public static readonly (int Files, int Reduces)[] TwelveFilesOrReduces = [(12, 2), (2, 12)];
    public static readonly TimeSpan MapTimeMin = 10.Milliseconds();
    public static readonly TimeSpan EqualMapTime = 100.Milliseconds();
    public static readonly (TimeSpan Min, TimeSpan Max) SlowMapTime = (8.Seconds(), 16.Seconds());

    // The chance of a fault at an average point, and the limit on the number of such faults in a trial.
    public static readonly int[] FaultsPerMille = [30, 60, 120];
    public static readonly int[] Faults = [1, 2, 3, 4, 6];

    // The usual length of a series of crashing attempts, and the number of other faults in the same trial.
    public static readonly int[] FailedAttempts = [2, 3, 4, 5, 6];
    public static readonly int[] FaultsBesidesFailedAttempts = [0, 0, 1];

    // How far the coordinator's clock jumps.
    public static readonly int[] JumpSeconds = [-3600, -15, 15, 3600];

    // The longest pause that PauseAtReturn causes.
    public static readonly int[] PauseMillisecondsMax = [5, 1000, 5000];

    public static readonly TimeSpan ShortRun = 100.Milliseconds();

    // How long a BusyJob may run before its first fault.
    public static readonly TimeSpan BusyTimeMax = 20.Seconds();

    // How long a worker stays down after a crashed attempt. This exceeds the task timeout, so another worker can get the task meanwhile.
    public static readonly (TimeSpan Min, TimeSpan Max) DownTime = (11.Seconds(), 18.Seconds());

    // The longest wait before the fault of FaultAtAnyTime.
    public static readonly TimeSpan FaultTimeMax = 4.Seconds();

    public static readonly (TimeSpan Min, TimeSpan Max) LongCutTime = (60.Seconds(), 130.Seconds());
    public static readonly (TimeSpan Min, TimeSpan Max) RepeaterPause = (5.Seconds(), 15.Seconds());
}
