using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The usual values in the text of a step.</summary>
public static partial class StepWord
{
    private const int SecondsMax = 10_000;

    /// <summary>A time, as in <c>250 ms</c> or <c>1.5 s</c>.</summary>
    public static StepWord<TimeSpan> Time { get; } =
        new("TIME", Write, ReadTime, () => "a time such as 250 ms or 1.5 s") { Examples = ["250 ms"], Draw = dice => dice.Time() };

    /// <summary>The length of a fault: <c>for a moment</c> (zero), <c>for 250 ms</c>, or <c>forever</c>.</summary>
    public static StepWord<TimeSpan> Duration { get; } = new(
        "DURATION",
        time => time == TimeSpan.Zero ? "for a moment" : time == SearchFaults.Forever ? "forever" : $"for {Write(time)}",
        text => text switch
        {
            "for a moment" => (true, TimeSpan.Zero),
            "forever" => (true, SearchFaults.Forever),
            _ => text.StartsWith("for ", StringComparison.Ordinal) ? ReadTime(text[4..]) : default,
        },
        () => "'for a moment', 'for 250 ms' or 'forever'")
    {
        Examples = ["for 250 ms"],
        Draw = dice => dice.Duration(),
    };

    /// <summary>Any text, in quotation marks. A step gets U+FFFD in place of half a surrogate pair.</summary>
    public static StepWord<string> Text { get; } = new(
        "\"TEXT\"",
        text => $"\"{Special().Replace(text, special => special.Value is "\"" or "\\" ? $"\\{special.Value}" : $"\\u{(int)special.Value[0]:x4}")}\"",
        text => Quoted().IsMatch(text) ? (true, Regex.Unescape(text[1..^1])) : (false, ""),
        () => "a text in quotation marks")
    {
        Examples = ["\"k\""],
        ChangeTexts = (text, change) => change(text),
    };

    /// <summary>Any text that is a key of a declared service, such as the name of an account.</summary>
    public static StepWord<string> Key { get; } = Text with { Name = "\"KEY\"", IsKey = true };

    /// <summary>The number of the client that calls an operation of a declared service, if it matters to the model who calls.</summary>
    /// <remarks>It is the <c>Id</c> of the clerk's node, and stays the same after a crash. Labs fills it in, so a plan only says
    /// <c>itself</c>, and a staged scenario can pass any number.</remarks>
    public static StepWord<int> Caller { get; } =
        new("CALLER", _ => "itself", text => (text == "itself", 0), () => "'itself'") { Examples = ["itself"], IsCaller = true };

    /// <summary>Creates a word for a whole number from a range, which includes both ends.</summary>
    public static StepWord<int> Number(int min, int max) => new(
        "NUMBER",
        number => number.ToString(CultureInfo.InvariantCulture),
        text => int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number)
            ? (number >= min && number <= max, number)
            : default,
        () => $"a number from {min} to {max}")
    {
        Examples = [min.ToString(CultureInfo.InvariantCulture)],
        Draw = dice => dice.Number(min, max),
    };

    /// <summary>Creates a word for one of these nodes, which is written as its address.</summary>
    public static StepWord<SimulatedNode> OneOf(IReadOnlyList<SimulatedNode> nodes) => Choice("NODE", nodes, node => node.Address);

    /// <summary>Creates a word for one of these servers or clients, which is written as its address.</summary>
    public static StepWord<T> OneOf<T>(IReadOnlyList<T> handles)
        where T : NodeHandle => Choice("NODE", handles, handle => handle.Node.Address);

    /// <summary>Creates a word for one of some values.</summary>
    /// <param name="name">The placeholder in the list of all steps.</param>
    /// <param name="write">Returns the text of a value.</param>
    public static StepWord<T> Choice<T>(string name, IReadOnlyList<T> values, Func<T, string> write) => new(
        name,
        write,
        text => values.Where(value => write(value) == text).Select(value => (true, value)).FirstOrDefault(),
        () => $"one of {string.Join(", ", values.Select(write))}")
    {
        Examples = values.Select(write),
        Values = [.. values.Cast<object?>()],
    };

    /// <summary>Creates a word for a list of different values, separated by commas.</summary>
    /// <param name="word">The word for each value.</param>
    /// <param name="none">The text of the empty list.</param>
    public static StepWord<IReadOnlyList<T>> ListOf<T>(StepWord<T> word, string none = "none")
    {
        ArgumentNullException.ThrowIfNull(word);
        return new(
            $"{word.Name}, ...",
            values => values.Count == 0 ? none : string.Join(", ", values.Select(word.Write)),
            text =>
            {
                var read = text == none ? [] : ItemsOf(text, word).Select(word.Read).ToList();
                return (read.TrueForAll(one => one.IsRight) && read.Distinct().Count() == read.Count, read.ConvertAll(one => one.Value));
            },
            () => $"'{none}', or a list with commas and without repetitions, each {word.Expected()}")
        {
            Examples = word.Examples,
            Draw = dice => [.. dice.SomeOf(word).Cast<T>()],
            ChangeTexts = word.ChangeTexts is { } inOne ? (values, change) => [.. values.Select(value => inOne(value, change))] : null,
        };
    }

    /// <summary>Creates a word for a list in which a repeated value counts once.</summary>
    internal static StepWord<IReadOnlyList<T>> SetOf<T>(StepWord<T> word)
    {
        var list = ListOf(word);
        return list with
        {
            Write = values => list.Write([.. values.Distinct()]),
            Read = text => list.Read(string.Join(", ", ItemsOf(text, word).Distinct())),
        };
    }

    // A value may contain commas itself. So an item ends at the first comma before which it is a right value.
    private static IEnumerable<string> ItemsOf<T>(string list, StepWord<T> word)
    {
        int begin = 0;
        for (int comma = list.IndexOf(','); comma >= 0; comma = list.IndexOf(',', comma + 1))
        {
            string item = list[begin..comma].Trim();
            if (!word.Read(item).IsRight)
                continue;
            yield return item;
            begin = comma + 1;
        }

        yield return list[begin..].Trim();
    }

    private static string Write(TimeSpan time) => time >= TimeSpan.FromSeconds(1)
        ? string.Create(CultureInfo.InvariantCulture, $"{(decimal)time.Ticks / TimeSpan.TicksPerSecond:0.#######} s")
        : string.Create(CultureInfo.InvariantCulture, $"{(decimal)time.Ticks / TimeSpan.TicksPerMillisecond:0.####} ms");

    private static (bool, TimeSpan) ReadTime(string text)
    {
        if (TimeText().Match(text) is not { Success: true } match)
            return default;
        decimal ticks = decimal.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture)
            * (match.Groups["unit"].Value == "s" ? TimeSpan.TicksPerSecond : TimeSpan.TicksPerMillisecond);
        return (ticks <= SecondsMax * TimeSpan.TicksPerSecond, TimeSpan.FromTicks((long)ticks));
    }

    [GeneratedRegex(@"\A(?<number>[0-9]{1,8}(?:\.[0-9]{1,7})?) ?(?<unit>m?s)\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeText();

    [GeneratedRegex(@"[""\\\p{Cc}\p{Cs}\p{Zl}\p{Zp}]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Special();

    [GeneratedRegex(@"\A""(?:[^""\\]|\\[""\\]|\\u[0-9a-f]{4})*""\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Quoted();
}
