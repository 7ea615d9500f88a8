using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the nodes, times, counts and messages in the sentences of a chain.</summary>
internal sealed class Wording(StalledRun run)
{
    private const int ValueMin = 12;
    private const int MessageMax = 130;

    private readonly string? _onlyGroup = NodeNames.OnlyGroup(run.Index);

    /// <summary>Orders the addresses of a group by their numbers.</summary>
    public static IComparer<string> ByNumber { get; } = Comparer<string>.Create((one, other) =>
        one.Length == other.Length ? string.CompareOrdinal(one, other) : one.Length - other.Length);

    /// <summary>Formats a moment, to the millisecond.</summary>
    public static string When(TraceEvent happened) => FormattableString.Invariant($"{happened.At.TotalSeconds:0.000} s");

    /// <summary>Formats a duration, to the millisecond.</summary>
    public static string Span(TimeSpan time) => TraceText.Seconds(TimeSpan.FromMilliseconds((long)Math.Round(time.TotalMilliseconds)));

    /// <summary>Formats a line of code with the line that has called its method.</summary>
    public static string Place(SourceLine line, SourceLine? caller, Func<string, string> pathFor)
    {
        string place = $"{pathFor(line.File)}:{line.Line}";
        if (caller is null || caller == line)
            return place;
        return $"{place}, called from {(caller.File == line.File ? "line " : $"{pathFor(caller.File)}:")}{caller.Line}";
    }

    /// <summary>Formats the message of an event. Long values are cut, so that the fields after them can still be read.</summary>
    public static string Message(TraceEvent happened)
    {
        string whole = RecordText.Compact(happened.Value ?? happened.Type ?? "");
        var fields = RecordText.Fields(whole);
        string text = whole;
        for (int length = MessageMax; text.Length > MessageMax && fields.Count > 0 && length >= ValueMin; length -= ValueMin / 2)
        {
            var cut = fields.Select(field => $"{field.Name}={Cut(field.Value, length)}");
            text = $"{whole[..whole.IndexOf('(')]}({string.Join(", ", cut)})";
        }

        return text.Length > MessageMax ? $"{text[..MessageMax]}..." : text;

        static string Cut(string value, int length) => value.Length <= length ? value
            : $"{value[..(length - 4)]}...{(value[^1] is '"' or ']' or ')' or '}' ? value[^1] : "")}";
    }

    /// <summary>Says what a wait of a node's code is for.</summary>
    public string What(TraceEvent wait) => NodeNames.In(wait.Wait?.What ?? "a task", _onlyGroup);

    /// <summary>Names a node, such as <c>server 0</c>.</summary>
    public string Name(string node) => node == "tester" ? "the scenario" : NodeNames.In(node, _onlyGroup);

    /// <summary>Names several nodes, such as <c>servers 0 and 2</c>.</summary>
    public string Names(IEnumerable<string> nodes)
    {
        string[] names = [.. nodes.Distinct().Order(ByNumber).Select(Name)];
        string[][] words = [.. names.Select(name => name.Split(' '))];
        return names.Length > 1 && words.All(name => name.Length == 2 && name[0] == words[0][0])
            ? $"{words[0][0]}s {TraceText.List([.. words.Select(name => name[1])])}"
            : TraceText.List(names);
    }

    /// <summary>Formats a number of rounds.</summary>
    public string Times(int rounds) => run.HasGaps && rounds > 2 ? FormattableString.Invariant($"at least {rounds:N0} times")
        : rounds switch { 1 => "once", 2 => "twice", _ => FormattableString.Invariant($"{rounds:N0} times") };
}
