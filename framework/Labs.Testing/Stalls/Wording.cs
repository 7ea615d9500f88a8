using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the nodes, times, counts and messages in the sentences of a chain.</summary>
internal sealed class Wording(RunIndex index)
{
    private const int ValueMin = 12;
    private const int MessageMax = 130;
    private const int ResultMax = 60;

    private readonly string? _onlyGroup = NodeNames.OnlyGroup(index);
    private readonly bool _hasGaps = index.Events.Any(happened => happened.Variant == EventVariant.Gap);

    /// <summary>Orders the addresses of a group by their numbers.</summary>
    public static IComparer<string> ByNumber { get; } = Comparer<string>.Create((one, other) =>
        one.Length == other.Length ? string.CompareOrdinal(one, other) : one.Length - other.Length);

    /// <summary>Formats a moment, to the millisecond.</summary>
    public static string When(TraceEvent happened) => FormattableString.Invariant($"{happened.At.TotalSeconds:0.000} s");

    /// <summary>Formats a duration, to the millisecond.</summary>
    public static string Span(TimeSpan time) => TraceText.Seconds(TimeSpan.FromMilliseconds((long)Math.Round(time.TotalMilliseconds)));

    /// <summary>Formats a line of code with the line that has called its method.</summary>
    public static string Place(SourceLine line, SourceLine? caller, Func<string, string> pathFor, string remark = "")
    {
        string place = $"{pathFor(line.File)}:{line.Line}{remark}";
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

    /// <summary>Says what a method has returned and how soon, such as <c>returned null after 500 ms</c>.</summary>
    public static string Returned(TraceEvent exit)
    {
        string value = exit.Value is null ? "" : $" {Message(exit)}";
        if (value.Length > ResultMax)
            value = $"{value[..ResultMax]}...";
        var time = exit.Wait?.Lasted ?? TimeSpan.Zero;
        if (time == TimeSpan.Zero)
            return $"returned{value} at once";
        return time < TimeSpan.FromMilliseconds(1) ? $"returned{value}" : $"returned{value} after {Span(time)}";
    }

    /// <summary>Returns the link for a method that has only passed on the result of another one; null for any other event.</summary>
    public static StallClue? PassedOn(TraceEvent? exit) => exit is { Event: EventKind.Exit, Source: not null, Wait.What: [_, ..] maker }
        ? new StallClue($"There, {exit.Type} had passed on a result of {maker}", exit)
        : null;

    /// <summary>Returns the sentence about a wait of a node's code.</summary>
    public string Waited(string who, TraceEvent wait) => wait.Wait?.Lasted is { } time
        ? $"{who} waited {Span(time)} for {What(wait)} at {When(wait)}"
        : $"{who} has waited for {What(wait)} since {When(wait)}";

    /// <summary>Returns the subject of a sentence about a node's next step.</summary>
    public string Then(TraceEvent step) => $"After that, {Name(step.Node)}";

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
    public string Times(int rounds) => _hasGaps && rounds > 2 ? FormattableString.Invariant($"at least {rounds:N0} times")
        : rounds switch { 1 => "once", 2 => "twice", _ => FormattableString.Invariant($"{rounds:N0} times") };
}
