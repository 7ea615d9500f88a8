namespace Labs.MapReduceLab.Tests;

/// <summary>A job, with everything that a scenario decides about it.</summary>
/// <param name="Functions">The functions that the job runs.</param>
/// <param name="Inputs">The text of each input file, by name.</param>
/// <param name="Reduces">The number of reduce tasks.</param>
internal sealed record JobPlan(Functions Functions, IReadOnlyDictionary<string, string> Inputs, int Reduces)
{
    // Capital letters come first in ordinal order, and letters with accents last.
    private static readonly string[] Vocabulary =
    [
        "whale", "Whale", "sea", "Sea", "ship", "captain", "Ahab", "a", "I", "the", "The", "old", "man", "white", "boat", "harpoon", "wave",
        "storm", "mast", "sail", "zephyr", "Zanzibar", "crew", "night", "star", "compass", "north", "south", "oil", "lamp", "rope", "école",
        "Öl", "call", "me", "some", "years", "ago", "never", "mind", "how", "long",
    ];

    /// <summary>The time that the map of a file takes.</summary>
    public required Func<string, TimeSpan> MapTime { get; init; }

    /// <summary>The time that the reduce function takes for a key.</summary>
    public required Func<string, TimeSpan> KeyTime { get; init; }

    /// <summary>The job in the form that the coordinator gets.</summary>
    public Job Job => new([.. Inputs.Keys], Reduces);

    /// <summary>The time that the application needs for all maps and reduces, one after the other.</summary>
    public TimeSpan SequentialTime => Inputs.Keys.Select(MapTime)
        .Concat(Inputs.SelectMany(input => Functions.Map(input.Key, input.Value)).Select(pair => pair.Key).Distinct().Select(KeyTime))
        .Aggregate(TimeSpan.Zero, (sum, time) => sum + time);

    /// <summary>Draws a random job. A map takes one to three seconds, and a reduce takes a short time for each key.</summary>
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

    /// <summary>Draws a random job, and adds words until each file has one for each reduce. So no partition is empty.</summary>
    public static JobPlan DrawFull(Random random, Functions functions, int files, int reduces, int words = 30)
    {
        var plan = Draw(random, functions, files, reduces, words);
        var candidates = Vocabulary.Concat(Vocabulary.SelectMany(_ => Vocabulary, (first, second) => first + second));
        string[] fillers = [.. candidates.DistinctBy(PartitionOf).Take(reduces)];
        return plan with { Inputs = plan.Inputs.ToDictionary(input => input.Key, input => Fill(input.Value)) };

        int PartitionOf(string word) => Job.PartitionOf(word, reduces);

        string Fill(string text)
        {
            var used = Functions.WordCount.Map("", text).Select(pair => PartitionOf(pair.Key));
            return text + string.Concat(fillers.ExceptBy(used, PartitionOf).Select(word => $"{word}.\n"));
        }
    }

    private static string Write(Random random, int words)
    {
        var lines = Enumerable.Range(0, words).Select(_ => Vocabulary[random.Next(Vocabulary.Length)]).Chunk(8);
        return string.Concat(lines.Select(line => string.Join(' ', line) + ".\n"));
    }
}
