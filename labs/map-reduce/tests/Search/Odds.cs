namespace Labs.MapReduceLab.Tests;

/// <summary>The probabilities and ranges of the search. A single number is a percentage, unless its name says otherwise. From a list, one
/// value is drawn.</summary>
/// <remarks>The seed draws the usual job before the plan begins. So a change of its values would change the runs of saved plans.</remarks>
internal static class Odds
{
    // ---- The usual job -------------------------------------------------------------------------------------------------------

    // Numbers with two digits find files that are chosen by the beginning of their names.
    public const int TwelveTasks = 6;

    // Empty and equal files find maps that are skipped.
    public const int OddFiles = 25;

    // A word that occurs very often finds a reduce that passes its values in batches.
    public const int FrequentWordWithoutFaults = 8;
    public const int FrequentWordWithFaults = 1;
    public const int FrequentWordCount = 2500;

    // Tasks that take longer than their timeout find reports that are ignored.
    public const int SlowJob = 20;
    public const int SlowMap = 40;
    public const int FilesWithSlowKeysMax = 3;

    // Workers whose maps take equally long do the same things at nearly the same time.
    public const int EqualMaps = 20;

    // ---- The plan ------------------------------------------------------------------------------------------------------------

    // Unusual texts find formats that confuse data with separators, and two different orders of the keys.
    public const int UnusualInput = 15;
    public const int EmptyFile = 15;

    // Hundreds of keys find a task that is saved in batches, and resumed wrongly.
    public const int MiddlingWithCrashes = 20;
    public const int MiddlingWithAllFaults = 3;
    public const int FaultsAtOneOfManyKeys = 2;

    // Large trials find limits on the numbers of tasks, keys, values and lost messages.
    public const int LargeWithoutFaults = 30;
    public const int LargeWithCrashes = 3;
    public const int LargeWithAllFaults = 6;
    public const int LargestSize = 35;

    // A long time matters only while the job is under way, so such a trial begins with this many short steps.
    public const int ShortRuns = 12;

    // A busy job finds workers that work one after the other, and finished maps that a crash undoes.
    public const int BusyWithoutFaults = 15;
    public const int BusyWithFaults = 3;

    // Plans that stop early, and the shares of their endings. These find pauses that outlast a fault, and waits for a certain worker.
    public const int EarlyStop = 15;
    public const int QuietEnding = 35;
    public const int OneWorkerRemains = 35;
    public const int LinkStaysBad = 30;
    public const int StopMillisecondsMin = 50;
    public const int StopMillisecondsMax = 12_000;

    // Several attempts in a row fail, so the coordinator may blame a task or a worker.
    public const int FailingAttempts = 20;
    public const int FirstAttemptFails = 60;
    public const int ManyFailedAttempts = 3;
    public const int FailedAttemptsMax = 40;

    // Attempts that fail while they write leave files behind, which a later attempt may trust.
    public const int AttemptsFailAtWrite = 60;

    // A fault at any time also hits idle workers. A jump of the coordinator's clock finds timeouts by the time of day.
    public const int FaultAtAnyTime = 25;
    public const int ClockJump = 40;

    // A worker that is cut off for minutes may give up, or pause for longer and longer.
    public const int LongCut = 15;

    // A worker that seemed dead comes back within some points of the one that repeats its task. That one then pauses in its turn.
    public const int PointsUntilReturnMax = 8;
    public const int PauseAtReturn = 50;
    public const int PauseOfRepeater = 40;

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

    public static readonly int[] FaultsPerMille = [30, 60, 120];
    public static readonly int[] Faults = [1, 2, 3, 4, 6];
    public static readonly int[] FailedAttempts = [2, 3, 4, 5, 6];
    public static readonly int[] FaultsBesidesFailedAttempts = [0, 0, 1];
    public static readonly int[] JumpSeconds = [-3600, -15, 15, 3600];
    public static readonly int[] PauseMillisecondsMax = [5, 1000, 5000];
    public static readonly TimeSpan ShortRun = 100.Milliseconds();
    public static readonly TimeSpan BusyTimeMax = 20.Seconds();
    public static readonly (TimeSpan Min, TimeSpan Max) DownTime = (11.Seconds(), 18.Seconds());
    public static readonly TimeSpan FaultTimeMax = 4.Seconds();
    public static readonly (TimeSpan Min, TimeSpan Max) LongCutTime = (60.Seconds(), 130.Seconds());
    public static readonly (TimeSpan Min, TimeSpan Max) RepeaterPause = (5.Seconds(), 15.Seconds());
}
