using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Compares and formats the values that the test suite records about servers, such as a term or a log, so that a failure report
/// can show how the servers differ.</summary>
/// <remarks>Long values must be shortened, but two different values must not end up looking the same. A null value stands for a server that
/// doesn't have the value. The text of a log is its entries, separated by spaces.</remarks>
internal static class StateValueText
{
    private const int LengthMax = 60;
    private const int LogEntriesMax = 3;

    /// <summary>Returns a key that is the same for values that the report treats as equal.</summary>
    public static string ComparisonKeyOf(StateValue? value) => value switch
    {
        null => "",
        // The order of a set doesn't matter. The length prefix keeps {"ab"} distinct from {"a", "b"}.
        { Elements: { } elements } => string.Concat(elements.Order(StringComparer.Ordinal).Select(one => $"{one.Length}:{one}")),
        // Compare only the last entries, because snapshots may have replaced different prefixes of equal logs.
        { Role: StateRole.Log } => string.Join(' ', value.Text.Split(' ').TakeLast(LogEntriesMax)),
        // Text may be abridged. If so, Whole is the complete text.
        _ => value.Whole ?? value.Text,
    };

    /// <summary>Formats a value briefly. If a different value in <paramref name="all"/> has the same short form, adds an excerpt from where
    /// the two differ.</summary>
    public static string FormatAmong(StateValue? value, List<StateValue?> all)
    {
        // Only a set has Elements.
        if (value?.Elements is { } elements)
            return new SetContrast(all.Select(set => set?.Elements ?? [])).Describe(elements);
        string key = ComparisonKeyOf(value);
        var lookalike = all.Find(other => ShortForm(other) == ShortForm(value) && ComparisonKeyOf(other) != key);
        return lookalike is null
            ? ShortForm(value)
            : $"{ShortForm(value)} (containing {TraceText.Contrast(key, ComparisonKeyOf(lookalike))})";
    }

    private static string ShortForm(StateValue? value)
    {
        if (value is null or { Text: "" })
            return "none";
        string[] entries = value.Text.Split(' ');
        bool isLongLog = value.Role == StateRole.Log && entries.Length > LogEntriesMax;
        string text = isLongLog ? $"... {string.Join(' ', entries[^LogEntriesMax..])}" : value.Text;
        string shown = text.Length > LengthMax ? Shortening.InMiddle(text, LengthMax / 2, LengthMax / 3) : text;

        // Quote free text, which would otherwise blend into the sentence. Text that contains quotes is left alone, because a suite that
        // combines several values quotes them itself.
        bool isNumber = text.All(character => char.IsDigit(character) || character == '-');
        bool isRole = value.Role is StateRole.Follows or StateRole.Stands or StateRole.Leads;
        return isNumber || isRole || text.Contains('"', StringComparison.Ordinal) ? shown : $"\"{shown}\"";
    }
}
