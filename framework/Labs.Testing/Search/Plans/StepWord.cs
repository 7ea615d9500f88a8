using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Provides ready-made <i>words</i> for the arguments of a randomized test's steps: times, strings, numbers, nodes and
/// lists.</summary>
/// <remarks>
/// <para>Such a test saves its steps as lines of text, which form a <i>plan</i>. A word (<see cref="StepWord{T}"/>) prints one argument in
/// such a line, parses it back, and can generate random values for it. For example, <c>crash raft/0 for 250 ms</c> uses a word for nodes
/// and <see cref="Duration"/>.</para>
/// <para>A word's <c>Read</c> must accept everything that its <c>Write</c> produces. It returns <c>(IsRight, Value)</c>, so <c>default</c>
/// means that the text is invalid. Plans are stored in files, so a text that parses today must keep its meaning.</para>
/// </remarks>
public static partial class StepWord
{
    // The longest time that parses. It must cover every generated time, such as LargeTrial.SecondsAsleepMax and the labs' own sleeps.
    private const int SecondsMax = 10_000;

    /// <summary>A length of time, as in <c>250 ms</c> or <c>1.5 s</c>.</summary>
    public static StepWord<TimeSpan> Time { get; } =
        new("TIME", Write, ReadTime, () => "a time such as 250 ms or 1.5 s") { Examples = ["250 ms"], Draw = dice => dice.Time() };

    /// <summary>The length of a fault: <c>for a moment</c> (zero), <c>for 250 ms</c>, or <c>forever</c>.</summary>
    public static StepWord<TimeSpan> Duration { get; } = new(
        Name: "DURATION",
        Write: time => time == TimeSpan.Zero ? "for a moment" : time == SearchFaults.Forever ? "forever" : $"for {Write(time)}",
        Read: text => text switch
        {
            "for a moment" => (true, TimeSpan.Zero),
            "forever" => (true, SearchFaults.Forever),
            _ => text.StartsWith("for ", StringComparison.Ordinal) ? ReadTime(text[4..]) : default,
        },
        Expected: () => "'for a moment', 'for 250 ms' or 'forever'")
    {
        Examples = ["for 250 ms"],
        Draw = dice => dice.Duration(),
    };

    /// <summary>Any string, written in quotation marks, with backslash escapes.</summary>
    /// <remarks>No message can carry an unpaired surrogate, so the step's action receives U+FFFD in its place.</remarks>
    public static StepWord<string> Text { get; } = new(
        "\"TEXT\"",
        text => $"\"{Special().Replace(text, special => special.Value is "\"" or "\\" ? $"\\{special.Value}" : $"\\u{(int)special.Value[0]:x4}")}\"",
        text => QuotedPattern().IsMatch(text) ? (true, Regex.Unescape(text[1..^1])) : (false, ""),
        () => "a text in quotation marks")
    {
        Examples = ["\"k\""],
        // Through this hook, stress tests lengthen or vary the string, and the generator replaces the example with a random string.
        ChangeTexts = (text, change) => change(text),
    };

    /// <summary>A string that selects a part of a service's state, such as the name of an account. A trial uses only a few keys, so that
    /// its operations interact.</summary>
    public static StepWord<string> Key { get; } = Text with { Name = "\"KEY\"", IsKey = true };

    /// <summary>The number of the client that calls an operation of a declared service. Use it if the service's model must know who calls,
    /// as for a lock.</summary>
    /// <remarks>The number is the <c>Id</c> of the client's node, and stays the same after a crash. Labs fills it in when the operation
    /// runs. So a plan only says <c>itself</c>, and a scenario with fixed steps can pass any number.</remarks>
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

    /// <summary>Creates a word for a value from a fixed list.</summary>
    /// <param name="name">The placeholder that stands for the value when the kinds of step are listed, such as <c>COLOR</c>.</param>
    /// <param name="write">Formats a value. Parsing returns the first value with a matching text, so the texts should be distinct.</param>
    public static StepWord<T> Choice<T>(string name, IReadOnlyList<T> values, Func<T, string> write) => new(
        name,
        write,
        text => values.Where(value => write(value) == text).Select(value => (true, value)).FirstOrDefault(),
        () => $"one of {string.Join(", ", values.Select(write))}")
    {
        Examples = values.Select(write),
        Values = [.. values.Cast<object?>()],
    };

    /// <summary>Creates a word for a comma-separated list of distinct values. A list with duplicates fails to parse.</summary>
    /// <param name="word">The word for each item.</param>
    /// <param name="none">The text of the empty list.</param>
    public static StepWord<IReadOnlyList<T>> ListOf<T>(StepWord<T> word, string none = "none")
    {
        ArgumentNullException.ThrowIfNull(word);
        return new(
            $"{word.Name}, ...",
            values => values.Count == 0 ? none : string.Join(", ", values.Select(word.Write)),
            text =>
            {
                var items = text == none ? [] : ItemsOf(text, word).Select(word.Read).ToList();
                return (items.TrueForAll(item => item.IsRight) && items.Distinct().Count() == items.Count,
                    items.ConvertAll(item => item.Value));
            },
            () => $"'{none}', or a list with commas and without repetitions, each {word.Expected()}")
        {
            Examples = word.Examples,
            Draw = dice => [.. dice.SomeOf(word).Cast<T>()],
            ChangeTexts = word.ChangeTexts is { } changeItem
                ? (values, change) => [.. values.Select(value => changeItem(value, change))]
                : null,
        };
    }

    /// <summary>Creates a word like <see cref="ListOf"/>, but one that drops duplicates instead of rejecting them.</summary>
    internal static StepWord<IReadOnlyList<T>> SetOf<T>(StepWord<T> word)
    {
        var list = ListOf(word);
        return list with
        {
            Write = values => list.Write([.. values.Distinct()]),
            Read = text => list.Read(string.Join(", ", ItemsOf(text, word).Distinct())),
        };
    }

    // Splits a list into its items. An item may itself contain commas, as a quoted string can. So a comma ends an item only if the text
    // before it parses. The remainder is returned as the last item, whether it parses or not.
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

    // Both formats have enough decimals for a single tick, so a time is parsed back exactly.
    private static string Write(TimeSpan time) => time >= TimeSpan.FromSeconds(1)
        ? string.Create(CultureInfo.InvariantCulture, $"{(decimal)time.Ticks / TimeSpan.TicksPerSecond:0.#######} s")
        : string.Create(CultureInfo.InvariantCulture, $"{(decimal)time.Ticks / TimeSpan.TicksPerMillisecond:0.####} ms");

    private static (bool, TimeSpan) ReadTime(string text)
    {
        if (TimePattern().Match(text) is not { Success: true } match)
            return default;
        decimal ticks = decimal.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture)
            * (match.Groups["unit"].Value == "s" ? TimeSpan.TicksPerSecond : TimeSpan.TicksPerMillisecond);
        return (ticks <= SecondsMax * TimeSpan.TicksPerSecond, TimeSpan.FromTicks((long)ticks));
    }

    // A number without a sign, an optional space, and "ms" or "s".
    [GeneratedRegex(@"\A(?<number>[0-9]{1,8}(?:\.[0-9]{1,7})?) ?(?<unit>m?s)\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimePattern();

    // The characters that Text escapes: quotation marks, backslashes, control characters, surrogates, and line and paragraph separators.
    [GeneratedRegex(@"[""\\\p{Cc}\p{Cs}\p{Zl}\p{Zp}]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Special();

    // A quoted string with only the escapes that Text writes: \", \\ and \uXXXX in lowercase hex.
    [GeneratedRegex(@"\A""(?:[^""\\]|\\[""\\]|\\u[0-9a-f]{4})*""\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex QuotedPattern();
}
