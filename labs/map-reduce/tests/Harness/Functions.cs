namespace Labs.MapReduceLab.Tests;

/// <summary>The map and reduce functions of a job, without the time that they take.</summary>
internal abstract class Functions
{
    /// <summary>Counts how often each word occurs.</summary>
    public static Functions WordCount { get; } = new Counts();

    /// <summary>Lists, for each word, the files that contain it, with their lengths. Its texts have punctuation and spaces.</summary>
    public static Functions Index { get; } = new Files();

    /// <summary>Lists, for each word, the files that contain it. Its keys and values have only letters and digits.</summary>
    public static Functions PlainIndex { get; } = new PlainFiles();

    /// <summary>Lists the values of each key. Each line of a file is a key, a space and a value. An empty file has a pair,
    /// too.</summary>
    public static Functions Collect { get; } = new Lines();

    /// <summary>Returns the pairs of an input file.</summary>
    public abstract IReadOnlyList<Pair> Map(string file, string text);

    /// <summary>Combines all values of a key into one.</summary>
    public abstract string Reduce(string key, IReadOnlyList<string> values);

    /// <summary>Splits a text into words, which are sequences of letters.</summary>
    protected static IEnumerable<string> Words(string text)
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
        public override IReadOnlyList<Pair> Map(string file, string text) => [.. Words(text).Select(word => new Pair(word, "1"))];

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
            return [.. Words(text).Distinct().Select(word => new Pair(word, name))];
        }

        public override string Reduce(string key, IReadOnlyList<string> values) =>
            $"{values.Count} {string.Join(',', values.Order(StringComparer.Ordinal))}";
    }

    private sealed class Files : Functions
    {
        // Students use them to separate the parts of a line.
        private const string Marks = ",:;|=";

        public override IReadOnlyList<Pair> Map(string file, string text) =>
            // A key can contain everything except white space. Here, each word comes after its first letter and a mark.
            // A value can contain marks, tabs and spaces, even at its end. It can also be empty.
            [.. Words(text).Distinct().Select(word => new Pair(
                $"{word[0]}{Marks[word.Length % Marks.Length]}{word}", word.Length == 1 ? "" : $"{file}{Marks}\t{text.Length} "))];

        // The result can be empty, too.
        public override string Reduce(string key, IReadOnlyList<string> values) => values.All(value => value.Length == 0)
            ? ""
            : $"{values.Count} {string.Join(", ", values.Select(value => value.Trim()).Order(StringComparer.Ordinal))}";
    }
}
