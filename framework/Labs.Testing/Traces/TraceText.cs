using System.Globalization;
using Labs.Checking;
using Labs.Simulation;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Formats trace events, virtual times and students' values for logs and failure messages.</summary>
/// <remarks>A student's text may be very long or contain control characters. So it must go through <see cref="Plain"/> before it is
/// printed.</remarks>
public static class TraceText
{
    /// <summary>Formats an event, such as <c>     1.234567 s  raft/2    send      RequestVote { Term = 3 } to raft/0</c>.</summary>
    public static string Line(TraceEvent happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        // State holds the values of the node's state, such as its term, that the event has changed.
        string state = happened.State is null ? "" : $" [{State(happened.State)}]";
        string text = happened.Text.Length == 0 ? state.TrimStart() : Plain(happened.Text) + state;
        return $"{Time(happened.At),14}  {happened.Node,-8}  {happened.Kind,-8}  {text}".TrimEnd();
    }

    /// <summary>Formats values of a node's state, such as <c>role leader, term 2</c>.</summary>
    public static string State(IEnumerable<StateValue> state)
    {
        ArgumentNullException.ThrowIfNull(state);
        return string.Join(", ", state.Select(value => value switch
        {
            // A value with the role Cut lists the nodes from which the node is cut off, so an empty text means that there are none.
            { Role: StateRole.Cut, Text: "" } => "connected to all",
            { Text: "" } => $"no {value.Name}",
            _ => $"{value.Name} {Plain(value.Text)}",
        }));
    }

    /// <summary>Formats a virtual time to the microsecond, such as <c>1.234567 s</c>.</summary>
    public static string Time(TimeSpan time)
    {
        long microseconds = time.Ticks / TimeSpan.TicksPerMicrosecond;
        return Invariant($"{microseconds / 1_000_000}.{microseconds % 1_000_000:000000} s");
    }

    /// <summary>Formats a duration without losing precision, such as <c>5 s</c>, <c>1.5 s</c> or <c>150 ms</c>.</summary>
    public static string Seconds(TimeSpan time) => Notation.Of(time);

    /// <summary>Describes how an actual text differs from the expected one, as in <c>"a b" instead of "a c"</c>. Long texts are shortened
    /// to the part around the first difference.</summary>
    public static string Difference(string seen, string right)
    {
        ArgumentNullException.ThrowIfNull(seen);
        ArgumentNullException.ThrowIfNull(right);
        return $"{Contrast(seen, right)} instead of {Contrast(right, seen)}";
    }

    /// <summary>Quotes a text. A long text is shortened to the part around the index <paramref name="at"/>.</summary>
    public static string Excerpt(string text, int at)
    {
        ArgumentNullException.ThrowIfNull(text);
        // Notation.Of quotes and escapes the part, unless it looks like JSON.
        return Plain(Notation.Of(TextContrast.Around(text, at)));
    }

    /// <summary>Quotes a text. A long text is shortened to the part where it begins to differ from <paramref name="other"/>.</summary>
    /// <remarks>If one text is a prefix of the other, they differ only in length, so a shortened text is followed by its length.</remarks>
    public static string Contrast(string text, string other)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(other);
        // The part starts at the same index if the arguments are swapped, so the two excerpts can be compared side by side.
        string part = TextContrast.AroundDifference(text, other);
        string quoted = Plain(Notation.Of(part));
        bool isPrefix = text.StartsWith(other, StringComparison.Ordinal) || other.StartsWith(text, StringComparison.Ordinal);
        return isPrefix && part != text ? Invariant($"{quoted} ({text.Length:N0} characters)") : quoted;
    }

    /// <summary>Makes a student's text safe to print, as one line without control characters.</summary>
    public static string Plain(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return SafeText.EscapeValue(text);
    }

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    /// <summary>Joins words, as in <c>a, b and c</c>.</summary>
    internal static string List(IReadOnlyList<string> words, string conjunction = "and") =>
        words.Count < 2 ? string.Concat(words) : $"{string.Join(", ", words.SkipLast(1))} {conjunction} {words[^1]}";
}
