namespace Labs.MapReduceLab.Tests;

/// <summary>A special kind of job that the search sometimes runs instead of its usual small one, to find bugs that depend on the size or
/// the content of the input.</summary>
/// <remarks>The search records the choice as a step in the trial's plan, so that replaying and shrinking can keep or drop it. The step
/// names only the kind of input. The texts and sizes come from the seed.</remarks>
/// <param name="Sentence">The text of that step. Saved plans are matched against it, so it must not change.</param>
/// <param name="Draw">Generates the special job from the usual one.</param>
internal sealed record JobInput(string Sentence, Func<Dice, JobPlan, JobPlan> Draw)
{
    private const int FilesMax = 300;
    private const int ReducesMax = 130;
    private const int KeysMax = 2500;
    private const int ValuesMax = 20_000;
    private const int TextLengthMax = 100_000;
    private const int MapSecondsMax = 200;
    private const int MiddlingKeysMin = 150;
    private const int MiddlingKeysMax = 300;

    // For the job with many maps and many reduces. Both numbers reach two digits, so a file name without a separator is ambiguous:
    // "map-111" can mean map 1 and reduce 11, or map 11 and reduce 1.
    private const int TasksPerPhaseMin = 12;
    private const int TasksPerPhaseMax = 24;

    // The lab's README doesn't mention control characters other than tabs, so a solution may use them as separators. Leave them out.
    private static readonly string[] Values = [.. UnusualTexts.All.Where(text => text.All(c => c == '\t' || !char.IsControl(c)))];
    private static readonly string[] Keys = [.. Values.Where(text => text.Length > 0 && !text.Any(char.IsWhiteSpace))];

    /// <summary>An input with awkward keys and values, which a careless file format or sort order garbles.</summary>
    public static JobInput Unusual { get; } = new("the input has unusual texts", (dice, job) => WithPairs(job, _ => dice.Shuffled(Keys)
        .Take(dice.Chance(Odds.EmptyFile) ? 0 : dice.Between(1, Keys.Length)).Select(key => new Pair(key, dice.Pick(Values)))));

    /// <summary>Inputs that are large in some respect, to find limits that a solution has built in.</summary>
    public static IReadOnlyList<JobInput> Large { get; } =
    [
        new("the job has many input files", (dice, job) =>
            Quick(JobPlan.Draw(dice.Random, job.Functions, Size(dice, FilesMax), reduces: 1, words: 2))),
        new("the job has many reduces", (dice, job) =>
            Quick(JobPlan.Draw(dice.Random, job.Functions, files: 1, Size(dice, ReducesMax), words: ReducesMax))),
        new("the job has many input files and many reduces", (dice, job) => Quick(JobPlan.Draw(
            dice.Random,
            job.Functions,
            dice.Between(TasksPerPhaseMin, TasksPerPhaseMax),
            dice.Between(TasksPerPhaseMin, TasksPerPhaseMax),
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
    public static JobInput Middling { get; } = new("the input has hundreds of keys", (dice, job) => WithFirstFile(
        job, Enumerable.Range(0, dice.Between(MiddlingKeysMin, MiddlingKeysMax)).Select(number => new Pair($"key{number}", "1"))));

    /// <summary>An input whose first map takes from two timeouts up to a few minutes, so that it is reassigned again and again.</summary>
    public static JobInput LongMap { get; } = new("one map takes a long time", (dice, job) =>
    {
        var (first, time) = (job.Inputs.Keys.First(), dice.Magnitude(2 * Pace.TaskTimeout.Seconds, MapSecondsMax).Seconds());
        return job with { MapTime = file => file == first ? time : job.MapTime(file) };
    });

    // A large size exceeds every limit that a smaller size would, and grading runs only a few trials of each kind. So the maximum is chosen
    // often. Other sizes are roughly log-uniform.
    private static int Size(Dice dice, int max) => dice.Chance(Odds.LargestSize) ? max : dice.Magnitude(max / 64, max);

    // Puts the given pairs into the first file, and a single pair into each other file.
    private static JobPlan WithFirstFile(JobPlan job, IEnumerable<Pair> pairs) =>
        WithPairs(job, file => file == 0 ? pairs : [new("key", "other")]);

    // Rewrites the input so that the map of each file returns exactly the pairs that pairsOf gives for the file's index.
    private static JobPlan WithPairs(JobPlan job, Func<int, IEnumerable<Pair>> pairsOf) => job with
    {
        Functions = Functions.Collect,
        Inputs = job.Inputs.Keys.Index().ToDictionary(
            file => file.Item, file => string.Concat(pairsOf(file.Index).Select(pair => $"{pair.Key} {pair.Value}\n"))),
        KeyTime = _ => 1.Milliseconds(),
    };

    // Makes all tasks short, so that a job with hundreds of them still ends soon.
    private static JobPlan Quick(JobPlan job) =>
        job with { MapTime = _ => 10.Milliseconds(), KeyTime = _ => 1.Milliseconds() };
}
