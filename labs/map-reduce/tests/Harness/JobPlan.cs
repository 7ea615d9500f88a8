namespace Labs.MapReduceLab.Tests;

/// <summary>Describes a job for a test to run: its functions, its input, and how much virtual time its tasks take.</summary>
/// <remarks>
/// <para>Each input file is one map task. A hash (<c>Job.PartitionOf</c>) splits the keys into partitions, each of which is one reduce
/// task.</para>
/// <para>Scenarios generate a random job with <see cref="DrawFull"/> or <see cref="Draw"/>, and adjust it in a <c>with</c> expression.
/// Their timing relies on the default task times. Changing the vocabulary or the order of the random choices changes the job of every
/// seed.</para>
/// </remarks>
/// <param name="Functions">The map and reduce functions that the job runs.</param>
/// <param name="Inputs">The text of each input file, by name.</param>
/// <param name="Reduces">The number of reduce tasks.</param>
internal sealed record JobPlan(Functions Functions, IReadOnlyDictionary<string, string> Inputs, int Reduces)
{
    // The capitals and accents expose keys that are sorted by culture: in ordinal order, capitals come first and accented letters last.
    private static readonly string[] Vocabulary =
    [
        "whale", "Whale", "sea", "Sea", "ship", "captain", "Ahab", "a", "I", "the", "The", "old", "man", "white", "boat", "harpoon", "wave",
        "storm", "mast", "sail", "zephyr", "Zanzibar", "crew", "night", "star", "compass", "north", "south", "oil", "lamp", "rope", "école",
        "Öl", "call", "me", "some", "years", "ago", "never", "mind", "how", "long",
    ];

    /// <summary>The time that the map function takes, given the file's name.</summary>
    public required Func<string, TimeSpan> MapTime { get; init; }

    /// <summary>The time that the reduce function takes for a key.</summary>
    public required Func<string, TimeSpan> KeyTime { get; init; }

    /// <summary>The job in the form that the coordinator gets.</summary>
    public Job Job => new([.. Inputs.Keys], Reduces);

    /// <summary>The time that the application needs for all maps and reduces, one after the other.</summary>
    public TimeSpan SequentialTime => Inputs.Keys.Select(MapTime)
        .Concat(Inputs.SelectMany(input => Functions.Map(input.Key, input.Value)).Select(pair => pair.Key).Distinct().Select(KeyTime))
        .Aggregate(TimeSpan.Zero, (sum, time) => sum + time);

    /// <summary>Generates a job with random texts. A map takes one to three seconds, and a reduce takes a short time for each
    /// key.</summary>
    /// <param name="random">The source of texts and times.</param>
    /// <param name="functions">The functions that the job runs.</param>
    /// <param name="files">The number of input files.</param>
    /// <param name="reduces">The number of reduce tasks.</param>
    /// <param name="words">The number of words in each file.</param>
    public static JobPlan Draw(Random random, Functions functions, int files, int reduces, int words = 30)
    {
        var inputs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var times = new Dictionary<string, TimeSpan>();
        for (int file = 1; file <= files; file++)
        {
            string name = $"chapter {file}.txt";
            inputs.Add(name, Write(random, words));
            times.Add(name, random.Between(1.Seconds(), 3.Seconds()));
        }

        return new JobPlan(functions, inputs, reduces) { MapTime = file => times[file], KeyTime = _ => 50.Milliseconds() };
    }

    /// <summary>Like <see cref="Draw"/>, but adds words until every file has a word for every partition.</summary>
    /// <remarks>So each reduce task calls the reduce function, which is the only way for the tests to see it run. This works only for
    /// functions whose keys are the words themselves.</remarks>
    public static JobPlan DrawFull(Random random, Functions functions, int files, int reduces, int words = 30)
    {
        var plan = Draw(random, functions, files, reduces, words);
        // Find one filler word for each partition. The vocabulary alone may miss some partitions, so also try two words joined together.
        var candidates = Vocabulary.Concat(Vocabulary.SelectMany(_ => Vocabulary, (first, second) => first + second));
        string[] fillers = [.. candidates.DistinctBy(PartitionOf).Take(reduces)];
        return plan with { Inputs = plan.Inputs.ToDictionary(input => input.Key, input => AddMissingPartitions(input.Value)) };

        int PartitionOf(string word) => Job.PartitionOf(word, reduces);

        string AddMissingPartitions(string text)
        {
            // WordCount only serves to split the text into words.
            var usedPartitions = Functions.WordCount.Map("", text).Select(pair => PartitionOf(pair.Key));
            return text + string.Concat(fillers.ExceptBy(usedPartitions, PartitionOf).Select(word => $"{word}.\n"));
        }
    }

    private static string Write(Random random, int words)
    {
        var lines = Enumerable.Range(0, words).Select(_ => Vocabulary[random.Next(Vocabulary.Length)]).Chunk(8);
        return string.Concat(lines.Select(line => string.Join(' ', line) + ".\n"));
    }
}
