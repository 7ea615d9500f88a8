namespace Labs.MapReduceLab.Tests;

/// <summary>A kind of input that a step of the search can choose instead of the usual one. The seed draws its texts and its size.</summary>
/// <param name="Sentence">The step.</param>
/// <param name="Draw">Draws the job, given the usual one.</param>
internal sealed record JobInput(string Sentence, Func<Dice, JobPlan, JobPlan> Draw)
{
    private const int FilesMax = 300;
    private const int ReducesMax = 130;
    private const int KeysMax = 2500;
    private const int ValuesMax = 20_000;
    private const int LettersMax = 100_000;
    private const int MapSecondsMax = 200;
    private const int MiddlingKeysMin = 150;
    private const int MiddlingKeysMax = 300;

    // With two digits in both numbers, a file name such as "map-111" can mean two different pairs of tasks.
    private const int BothMin = 12;
    private const int BothMax = 24;

    // The handout doesn't mention control characters, so a solution may use them as separators.
    private static readonly string[] Values = [.. UnusualTexts.All.Where(text => text.All(one => one == '\t' || !char.IsControl(one)))];
    private static readonly string[] Keys = [.. Values.Where(text => text.Length > 0 && !text.Any(char.IsWhiteSpace))];

    /// <summary>The input whose keys and values are easily confused.</summary>
    public static JobInput Unusual { get; } = new("the input has unusual texts", (dice, job) => WithPairs(job, _ => dice.Shuffled(Keys)
        .Take(dice.Chance(Odds.EmptyFile) ? 0 : dice.Between(1, Keys.Length)).Select(key => new Pair(key, dice.Pick(Values)))));

    /// <summary>The inputs that are large in one dimension.</summary>
    public static IReadOnlyList<JobInput> Large { get; } =
    [
        new("the job has many input files", (dice, job) =>
            Quick(JobPlan.Draw(dice.Random, job.Functions, Size(dice, FilesMax), reduces: 1, words: 2))),
        new("the job has many reduces", (dice, job) =>
            Quick(JobPlan.Draw(dice.Random, job.Functions, files: 1, Size(dice, ReducesMax), words: ReducesMax))),
        new("the job has many input files and many reduces", (dice, job) => Quick(JobPlan.Draw(
            dice.Random, job.Functions, dice.Between(BothMin, BothMax), dice.Between(BothMin, BothMax), words: BothMax))),
        new("the input has many keys", (dice, job) =>
            WithFirstFile(job, Enumerable.Range(0, Size(dice, KeysMax)).Select(number => new Pair($"key{number}", "1")))),
        new("one key has many values", (dice, job) =>
            WithFirstFile(job, Enumerable.Range(0, Size(dice, ValuesMax)).Select(number => new Pair("key", $"{number}")))),
        new("one key and one value are long", (dice, job) => WithFirstFile(
            job, [new("key", new string('v', Size(dice, LettersMax))), new(new string('k', Size(dice, LettersMax)), "value")])),
    ];

    /// <summary>The input that needs several batches or chunks, but is cheap enough to meet the usual faults often.</summary>
    public static JobInput Middling { get; } = new("the input has hundreds of keys", (dice, job) => WithFirstFile(
        job, Enumerable.Range(0, dice.Between(MiddlingKeysMin, MiddlingKeysMax)).Select(number => new Pair($"key{number}", "1"))));

    /// <summary>The input whose first map takes up to some minutes, so that it is given out again and again.</summary>
    public static JobInput LongMap { get; } = new("one map takes a long time", (dice, job) =>
    {
        var (first, time) = (job.Inputs.Keys.First(), dice.Magnitude(2 * Pace.TaskTimeout.Seconds, MapSecondsMax).Seconds());
        return job with { MapTime = file => file == first ? time : job.MapTime(file) };
    });

    // A size finds all smaller limits, too. A grade has only a few trials of each kind, so the largest size is a frequent one.
    private static int Size(Dice dice, int max) => dice.Chance(Odds.LargestSize) ? max : dice.Magnitude(max / 64, max);

    private static JobPlan WithFirstFile(JobPlan job, IEnumerable<Pair> pairs) =>
        WithPairs(job, file => file == 0 ? pairs : [new("key", "other")]);

    private static JobPlan WithPairs(JobPlan job, Func<int, IEnumerable<Pair>> pairsOf) => job with
    {
        Functions = Functions.Collect,
        Inputs = job.Inputs.Keys.Index().ToDictionary(
            file => file.Item, file => string.Concat(pairsOf(file.Index).Select(pair => $"{pair.Key} {pair.Value}\n"))),
        KeyTime = _ => 1.Milliseconds(),
    };

    private static JobPlan Quick(JobPlan job) => job with { MapTime = _ => 10.Milliseconds(), KeyTime = _ => 1.Milliseconds() };
}
