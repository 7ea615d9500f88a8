using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Prints, parses and generates the common arguments of a randomized test's steps: times, strings, numbers, nodes and
/// lists.</summary>
/// <remarks>
/// <para>Such a test saves its steps as lines of text, which form a <i>plan</i>. A <i>word</i> (<see cref="StepWord{T}"/>) handles one
/// argument in such a line. For example, in <c>crash raft/0 for 250 ms</c>, <see cref="Duration"/> turns a time into "for 250 ms" and back.
/// Its <c>Read</c> returns <c>(IsRight, Value)</c>, so <c>default</c> means that the text is invalid.</para>
/// <para>A word generates a random value in one of two ways. If it sets <c>Draw</c>, as <see cref="Number"/> does, that is called.
/// Otherwise one of its <c>Examples</c> is picked and parsed, which is all that a <see cref="Choice"/> needs. The examples also supply the
/// "did you mean" of error messages.</para>
/// <para><c>Read</c> must accept everything that <c>Write</c> produces. Plans are stored in files, so a text that parses today must keep
/// its meaning. <c>PlanFileTests</c> and <c>SavedPlanTests</c> check these two rules.</para>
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
    /// <remarks>An unpaired surrogate is written and parsed unchanged. But no message can carry one, so <see cref="PlanRun"/> replaces it
    /// with U+FFFD before the step runs.</remarks>
    public static StepWord<string> Text { get; } = new(
        "\"TEXT\"",
        text => $"\"{Special().Replace(text, special => special.Value is "\"" or "\\" ? $"\\{special.Value}" : $"\\u{(int)special.Value[0]:x4}")}\"",
        text => QuotedPattern().IsMatch(text) ? (true, Regex.Unescape(text[1..^1])) : (false, ""),
        () => "a text in quotation marks")
    {
        Examples = ["\"k\""],
        // ChangeTexts applies a function to each string in a value; here the value is the only string. Stress tests use it to lengthen
        // strings. It also stands in for Draw: a generated value is the example "k", changed into a random string.
        ChangeTexts = (text, change) => change(text),
    };

    /// <summary>A string that selects a part of a service's state, such as the name of an account. A trial uses only a few keys, so that
    /// its operations interact.</summary>
    public static StepWord<string> Key { get; } = Text with { Name = "\"KEY\"", IsKey = true };

    /// <summary>An argument that tells a declared service's model which client is calling, as the model of a lock must know.</summary>
    /// <remarks>When the operation runs, Labs overwrites the argument with the <c>Id</c> of the client's node, which stays the same after a
    /// crash. So the value given beforehand doesn't matter: it is always printed as <c>itself</c>, and parsed as 0.</remarks>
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
        // With the complete choice, ListOf can generate a random subset of it.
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
