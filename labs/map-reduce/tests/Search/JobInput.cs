namespace Labs.MapReduceLab.Tests;

/// <summary>A recipe for a large or awkward MapReduce input, with which the randomized test finds bugs that its usual small jobs
/// miss.</summary>
/// <remarks>
/// <para>For example, the test generates a usual job of two small files, and then picks "the input has many keys". That recipe rewrites the
/// files, and puts up to 2,500 keys into the first. A saved trial doesn't contain that input, but only the recipe's sentence. A replay
/// finds the recipe by the sentence, and runs it again with the same random numbers, which come from the seed.</para>
/// <para>So changing a recipe's sizes, or the order of its random choices, changes the input of saved failures too. Adding to
/// <see cref="Large"/> or reordering it changes only which recipe a seed picks.</para>
/// </remarks>
/// <param name="Sentence">The recipe's name in saved trials, so it must not change.</param>
/// <param name="Draw">Takes a source of random choices and the usual job, and returns the job to run instead.</param>
internal sealed record JobInput(string Sentence, Func<Dice, JobPlan, JobPlan> Draw)
{
    // The lab's README tells students roughly how large a job can get, so keep it in step with these maximums.
    private const int FilesMax = 300;
    private const int ReducesMax = 130;
    private const int KeysMax = 2500;
    private const int ValuesMax = 20_000;
    private const int TextLengthMax = 100_000;
    private const int MapSecondsMax = 200;
    private const int HundredsOfKeysMin = 150;
    private const int HundredsOfKeysMax = 300;

    // For the job with many maps and many reduces. Both numbers reach two digits, so a file name without a separator is ambiguous:
    // "map-111" can mean map 1 and reduce 11, or map 11 and reduce 1.
    private const int TasksPerPhaseMin = 12;
    private const int TasksPerPhaseMax = 24;

    // UnusualTexts has strings that are easily split, trimmed, encoded or sorted wrongly. Leave out control characters other than tabs: the
    // README doesn't mention them, so a solution may use them as separators. A key also must not be empty or contain white space.
    private static readonly string[] Values = [.. UnusualTexts.All.Where(text => text.All(c => c == '\t' || !char.IsControl(c)))];
    private static readonly string[] Keys = [.. Values.Where(text => text.Length > 0 && !text.Any(char.IsWhiteSpace))];

    /// <summary>An input with awkward keys and values, which a careless file format or sort order garbles.</summary>
    public static JobInput Unusual { get; } = new("the input has unusual texts", (dice, job) => WithPairs(job, _ => dice.Shuffled(Keys)
        .Take(dice.Chance(Odds.EmptyFilePercent) ? 0 : dice.Between(1, Keys.Length)).Select(key => new Pair(key, dice.Pick(Values)))));

    /// <summary>Inputs that are large in some respect, to find limits that a solution has built in.</summary>
    public static IReadOnlyList<JobInput> Large { get; } =
    [
        // JobPlan.Draw ignores the usual input, and generates new files of random words.
        new("the job has many input files", (dice, job) =>
            Quick(JobPlan.Draw(dice.Random, job.Functions, files: Size(dice, FilesMax), reduces: 1, words: 2))),
        new("the job has many reduces", (dice, job) =>
            Quick(JobPlan.Draw(dice.Random, job.Functions, files: 1, reduces: Size(dice, ReducesMax), words: ReducesMax))),
        new("the job has many input files and many reduces", (dice, job) => Quick(JobPlan.Draw(
            dice.Random,
            job.Functions,
            files: dice.Between(TasksPerPhaseMin, TasksPerPhaseMax),
            reduces: dice.Between(TasksPerPhaseMin, TasksPerPhaseMax),
            words: TasksPerPhaseMax))),
        new("the input has many keys", (dice, job) =>
            WithFirstFile(job, Enumerable.Range(0, Size(dice, KeysMax)).Select(number => new Pair($"key{number}", "1")))),
        new("one key has many values", (dice, job) =>
            WithFirstFile(job, Enumerable.Range(0, Size(dice, ValuesMax)).Select(number => new Pair("key", $"{number}")))),
        new("one key and one value are long", (dice, job) => WithFirstFile(
            job,
            [new("key", new string('v', Size(dice, TextLengthMax))), new(new string('k', Size(dice, TextLengthMax)), "value")])),
    ];

    /// <summary>An input with enough keys to need several batches or chunks, yet cheap enough to be combined with faults in many
    /// trials.</summary>
    public static JobInput HundredsOfKeys { get; } = new("the input has hundreds of keys", (dice, job) => WithFirstFile(
        job, Enumerable.Range(0, dice.Between(HundredsOfKeysMin, HundredsOfKeysMax)).Select(number => new Pair($"key{number}", "1"))));

    /// <summary>An input whose first map takes from two timeouts up to a few minutes, so that it is reassigned again and again.</summary>
    public static JobInput LongMap { get; } = new("one map takes a long time", (dice, job) =>
    {
        var (first, time) = (job.Inputs.Keys.First(), dice.Magnitude(2 * Pace.TaskTimeout.Seconds, MapSecondsMax).Seconds());
        return job with { MapTime = file => file == first ? time : job.MapTime(file) };
    });

    // Picks the maximum often, because it exceeds every built-in limit that a smaller size would, and grading runs only a few trials of
    // each kind. Other sizes are roughly log-uniform. The divisor is a heuristic that leaves out tiny sizes. Keep max at 64 or more,
    // because Magnitude needs a lower bound of at least 1.
    private static int Size(Dice dice, int max) => dice.Chance(Odds.LargestSizePercent) ? max : dice.Magnitude(max / 64, max);

    // Puts the given pairs into the first file, and a single pair into each other file.
    private static JobPlan WithFirstFile(JobPlan job, IEnumerable<Pair> pairs) =>
        WithPairs(job, file => file == 0 ? pairs : [new("key", "other")]);

    // Rewrites the input so that the map of each file returns exactly the pairs that pairsOf gives for the file's index. The map function
    // of CollectValues parses each line back into a pair. Keys are reduced quickly, because there may be thousands.
    private static JobPlan WithPairs(JobPlan job, Func<int, IEnumerable<Pair>> pairsOf) => job with
    {
        Functions = Functions.CollectValues,
        Inputs = job.Inputs.Keys.Index().ToDictionary(
            file => file.Item, file => string.Concat(pairsOf(file.Index).Select(pair => $"{pair.Key} {pair.Value}\n"))),
        KeyTime = _ => 1.Milliseconds(),
    };

    // Makes all tasks short, so that a job with hundreds of them still ends soon.
    private static JobPlan Quick(JobPlan job) =>
        job with { MapTime = _ => 10.Milliseconds(), KeyTime = _ => 1.Milliseconds() };
}
