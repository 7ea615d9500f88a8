namespace Labs.MapReduceLab.Tests;

/// <summary>The probabilities and ranges from which the MapReduce lab's randomized test makes up its jobs and faults.</summary>
/// <remarks>
/// <para><see cref="JobSearch"/> generates a job, and runs it in a few <i>steps</i>, each of which lets some time pass. Meanwhile, it
/// injects faults at <i>points</i>: just before a message arrives, or just after a worker's action. For example, worker 0 is paused after
/// its first write. The task times out after 10 s, and worker 1 begins a second <i>attempt</i> at it. A few points later, worker 0 resumes,
/// so both workers write the task's files.</para>
/// <para>A Percent value is a chance for each trial, unless its comment says otherwise. From a list, one value is picked, so a repeated
/// value is more likely. WithoutFaults, WithCrashes and WithAllFaults mean the lab's parts A, B and C, and WithFaults means both B and
/// C.</para>
/// <para>The values are heuristics. A value that shapes the job also affects saved failures, whose job is generated again from the
/// seed.</para>
/// </remarks>
internal static class Odds
{
    // ---- The usual job -------------------------------------------------------------------------------------------------------

    // The size comes from TwelveFilesOrReduces. Two-digit task numbers expose a solution that selects files by prefix, so that "map-1" also
    // matches "map-10".
    public const int TwelveTasksPercent = 6;

    // The chance of a job in which each file may be empty or a copy of the first. It exposes a solution that skips the maps of such files.
    public const int EmptyOrEqualFilesPercent = 25;

    // One word occurs FrequentWordCount times, which exposes a reduce that passes the values of a key in batches.
    public const int FrequentWordWithoutFaultsPercent = 8;
    public const int FrequentWordWithFaultsPercent = 1;
    public const int FrequentWordCount = 2500;

    // In parts B and C, some tasks may outlast the task timeout, which exposes a coordinator that ignores late reports. SlowMapPercent is
    // the chance for each map of such a job. With at most FilesWithSlowKeysMax input files, its reduces can be slow too.
    public const int SlowJobPercent = 20;
    public const int SlowMapPercent = 40;
    public const int FilesWithSlowKeysMax = 3;

    // All maps take EqualMapTime, even in a slow job, so that the workers do the same things at nearly the same time.
    public const int EqualMapTimesPercent = 20;

    // ---- Special jobs, which replace the usual one ---------------------------------------------------------------------------

    // A trial gets at most one special job. The chances are tried in this order: a large input, an unusual input, a BusyJob, hundreds of
    // keys.

    // Awkward keys and values expose file formats that confuse data with separators, and inconsistent sort orders.
    public const int UnusualInputPercent = 15;

    // Only in such an unusual input: the chance for each file that it is empty.
    public const int EmptyFilePercent = 15;

    // An input with hundreds of keys exposes a task that is saved in batches and resumed wrongly.
    public const int ManyKeysWithCrashesPercent = 20;
    public const int ManyKeysWithAllFaultsPercent = 3;

    // With such an input, the chance that a call of the map or reduce function is considered for a fault. It is low because the hundreds of
    // calls would otherwise use up all faults before a task writes anything.
    public const int FaultAtKeyPercent = 2;

    // A stress test exposes limits that a solution has built in. It has a large input or, in part C, perhaps many lost messages or a long
    // wait instead. LargestSizePercent is the chance that a large input has its maximum size.
    public const int LargeWithoutFaultsPercent = 30;
    public const int LargeWithCrashesPercent = 3;
    public const int LargeWithAllFaultsPercent = 6;
    public const int LargestSizePercent = 35;

    // The long wait of a stress test comes between two steps, and matters only in the middle of the job. So such a trial begins with this
    // number of steps, each of length ShortRunTime.
    public const int ShortRunCount = 12;

    // A BusyJob has enough tasks to keep all workers busy for a minute. It exposes workers that don't run in parallel, and finished maps
    // that are redone after a crash.
    public const int BusyWithoutFaultsPercent = 15;
    public const int BusyWithFaultsPercent = 3;

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    // The steps stop in the middle of the job, and an ending then demands the rest of it. This exposes retry pauses that outlast a fault,
    // and a coordinator that waits for a particular worker. It applies to parts B and C, except for stress tests and a BusyJob.
    public const int EarlyStopPercent = 15;

    // The shares of the three endings: all faults are repaired, some workers stay away, or one worker keeps a slow or lossy link (only in
    // part C). The endings exclude each other, so their sum must not exceed 100.
    public const int QuietEndingPercent = 35;
    public const int AbsentWorkersEndingPercent = 35;
    public const int BadLinkEndingPercent = 30;

    // The length of the last step if the trial stops early or runs a BusyJob. Each order of magnitude is about equally likely.
    public const int StopMillisecondsMin = 50;
    public const int StopMillisecondsMax = 12_000;

    // A series of attempts crash, which exposes a coordinator that gives up on a task or a worker. While the series lasts, every repeated
    // attempt at a task crashes, and a first attempt crashes with the chance FirstAttemptCrashPercent.
    public const int CrashSeriesPercent = 20;
    public const int FirstAttemptCrashPercent = 60;

    // The chance that such a series has CrashSeriesLengthMax crashes, instead of a number from CrashSeriesLengths.
    public const int LongCrashSeriesPercent = 3;
    public const int CrashSeriesLengthMax = 40;

    // The chance that the crashes of a series come at writes, instead of at calls of the map or reduce function. They then leave files
    // behind, which a later attempt may wrongly trust.
    public const int CrashAtWritePercent = 60;

    // A trial without such a series may get one fault at a random time instead of at a point, so that idle workers are hit too. The time is
    // at most FaultTimeMax. The kind of fault is decided in this order:
    // 1. In part C, with the chance LongCutPercent, a long cut.
    // 2. Otherwise, with the chance ClockJumpPercent, a jump of the clock.
    // 3. Otherwise, a random fault of a worker.
    public const int FaultAtAnyTimePercent = 25;

    // The coordinator's clock jumps by one of JumpSeconds, which exposes timeouts that are measured by the time of day.
    public const int ClockJumpPercent = 40;

    // A worker is cut off for LongCutTime, which exposes workers that give up, or that pause for longer and longer.
    public const int LongCutPercent = 15;

    // An old attempt should interfere with a new one. So when a worker repeats a task, a countdown of at most this many points starts. At
    // its end, the first of these that is possible happens:
    // 1. A paused worker returns to its old attempt.
    // 2. A delayed message is delivered.
    // 3. The worker at the current point, often the one that repeats the task, may be paused, so that its own attempt becomes late.
    public const int PointsUntilReturnMax = 8;

    // In case 1, the chance that the worker at the current point is paused in exchange, so that the two attempts overlap.
    public const int PauseAtReturnPercent = 50;

    // In case 3, the chance of the pause. It lasts for RepeaterPauseTime.
    public const int RepeaterPausePercent = 40;

    // ---- Sizes and times -----------------------------------------------------------------------------------------------------

    // The usual job: its numbers of input files, of reduces, and of words in each file.
    public static readonly int[] Files = [1, 1, 2, 2, 3, 4];
    public static readonly int[] Reduces = [1, 1, 2, 2, 3];
    public static readonly int[] WordsPerFile = [3, 5, 9];

    // A map takes from MapTimeMin to one of MapMillisecondsMax. A reduce takes one of KeyMilliseconds for each of its keys. Such tasks must
    // end within the task timeout, because part A demands that no task runs twice. The Slow values are for slow jobs (see SlowJobPercent).
    public static readonly int[] MapMillisecondsMax = [100, 1500];
    public static readonly int[] KeyMilliseconds = [1, 20, 200];
    public static readonly int[] SlowKeyMilliseconds = [20, 2000];
    public static readonly (int Files, int Reduces)[] TwelveFilesOrReduces = [(12, 2), (2, 12)];
    public static readonly TimeSpan MapTimeMin = 10.Milliseconds();
    public static readonly TimeSpan EqualMapTime = 100.Milliseconds();
    public static readonly (TimeSpan Min, TimeSpan Max) SlowMapTime = (8.Seconds(), 16.Seconds());

    // The chance of a fault at a point, on average and in thousandths, and the maximum number of such faults in a trial.
    public static readonly int[] FaultsPerMille = [30, 60, 120];
    public static readonly int[] Faults = [1, 2, 3, 4, 6];

    // The usual length of a series of crashing attempts, and the number of other faults in the same trial.
    public static readonly int[] CrashSeriesLengths = [2, 3, 4, 5, 6];
    public static readonly int[] FaultsBesidesCrashSeries = [0, 0, 1];

    public static readonly int[] JumpSeconds = [-3600, -15, 15, 3600];

    // The longest pause of a worker that is paused in exchange for another (see PauseAtReturnPercent).
    public static readonly int[] PauseMillisecondsMax = [5, 1000, 5000];

    public static readonly TimeSpan ShortRunTime = 100.Milliseconds();

    // How long a BusyJob may run before its first fault.
    public static readonly TimeSpan BusyJobWarmUpMax = 20.Seconds();

    // How long a worker stays down after a crashed attempt. This exceeds the task timeout, so another worker can get the task meanwhile.
    public static readonly (TimeSpan Min, TimeSpan Max) DownTime = (11.Seconds(), 18.Seconds());

    // The longest wait before the fault at a random time (see FaultAtAnyTimePercent).
    public static readonly TimeSpan FaultTimeMax = 4.Seconds();

    public static readonly (TimeSpan Min, TimeSpan Max) LongCutTime = (60.Seconds(), 130.Seconds());
    public static readonly (TimeSpan Min, TimeSpan Max) RepeaterPauseTime = (5.Seconds(), 15.Seconds());
}
