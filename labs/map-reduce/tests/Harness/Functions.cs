namespace Labs.MapReduceLab.Tests;

/// <summary>The map and reduce functions of the jobs that the tests run.</summary>
/// <remarks>The output of a job is compared with that of a sequential run. So the functions must be deterministic, and a reduce must not
/// depend on the order of its values. They take no time here; <see cref="TimedApplication"/> adds the delays.</remarks>
internal abstract class Functions
{
    /// <summary>Counts how often each word occurs.</summary>
    public static Functions WordCount { get; } = new Counts();

    /// <summary>An inverted index: lists, for each word, the files that contain it, with their lengths.</summary>
    /// <remarks>Its keys and values are deliberately awkward, to break intermediate file formats that confuse data with
    /// separators.</remarks>
    public static Functions Index { get; } = new Files();

    /// <summary>An inverted index whose keys and values have only letters and digits, for tests that are not about file formats.</summary>
    public static Functions PlainIndex { get; } = new PlainFiles();

    /// <summary>Lists the values of each key, for tests that dictate the exact pairs through the input.</summary>
    /// <remarks>Each input line is a key, a space and a value, and must end with a newline. An empty file yields one pair, too, so that
    /// skipping its map changes the output.</remarks>
    public static Functions CollectValues { get; } = new Lines();

    /// <summary>Returns the pairs of an input file.</summary>
    public abstract IReadOnlyList<Pair> Map(string file, string text);

    /// <summary>Combines all values of a key into one.</summary>
    public abstract string Reduce(string key, IReadOnlyList<string> values);

    /// <summary>Splits a text into words, which are sequences of letters.</summary>
    protected static IEnumerable<string> SplitWords(string text)
    {
        int start = 0;
        for (int end = 0; end <= text.Length; end++)
        {
            if (end < text.Length && char.IsLetter(text[end]))
                continue;
            if (end > start)
                yield return text[start..end];
            start = end + 1;
        }
    }

    private sealed class Counts : Functions
    {
        public override IReadOnlyList<Pair> Map(string file, string text) => [.. SplitWords(text).Select(word => new Pair(word, "1"))];

        public override string Reduce(string key, IReadOnlyList<string> values) => $"{values.Count}";
    }

    private sealed class Lines : Functions
    {
        public override IReadOnlyList<Pair> Map(string file, string text) => text.Length == 0
            ? [new("empty", file)]
            : [.. text.Split('\n')[..^1].Select(line => line.Split(' ', 2)).Select(parts => new Pair(parts[0], parts[1]))];

        public override string Reduce(string key, IReadOnlyList<string> values) => string.Join(' ', values.Order(StringComparer.Ordinal));
    }

    private sealed class PlainFiles : Functions
    {
        public override IReadOnlyList<Pair> Map(string file, string text)
        {
            string name = string.Concat(file.Split('.')[0].Where(char.IsLetterOrDigit));
            return [.. SplitWords(text).Distinct().Select(word => new Pair(word, name))];
        }

        public override string Reduce(string key, IReadOnlyList<string> values) =>
            $"{values.Count} {string.Join(',', values.Order(StringComparer.Ordinal))}";
    }

    private sealed class Files : Functions
    {
        // The characters that students typically use to separate the fields of a line.
        private const string Separators = ",:;|=";

        public override IReadOnlyList<Pair> Map(string file, string text) =>
            // A key may contain anything but white space, so "whale" becomes "w,whale". A value contains all separators and a tab, and ends
            // with a space. For a word of one letter, the value is empty.
            [.. SplitWords(text).Distinct().Select(word => new Pair(
                $"{word[0]}{Separators[word.Length % Separators.Length]}{word}",
                word.Length == 1 ? "" : $"{file}{Separators}\t{text.Length} "))];

        // A word of one letter gets an empty result, which must still have its line in the output.
        public override string Reduce(string key, IReadOnlyList<string> values) => values.All(value => value.Length == 0)
            ? ""
            : $"{values.Count} {string.Join(", ", values.Select(value => value.Trim()).Order(StringComparer.Ordinal))}";
    }
}
