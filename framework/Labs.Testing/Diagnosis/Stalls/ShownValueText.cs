using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Compares and writes the values that the suite shows of servers. Null stands for a server without that value.</summary>
internal static class ShownValueText
{
    private const int LengthMax = 60;
    private const int LogEntriesMax = 3;

    /// <summary>Returns a text that is equal for values that count as equal.</summary>
    public static string ComparisonKeyOf(StateValue? value) => value switch
    {
        null => "",
        { Elements: { } elements } => string.Concat(elements.Order(StringComparer.Ordinal).Select(one => $"{one.Length}:{one}")),
        // Logs with the same last entries are equal, even if snapshots have replaced different parts of them.
        { Role: StateRole.Log } => string.Join(' ', value.Text.Split(' ').TakeLast(LogEntriesMax)),
        _ => value.Whole ?? value.Text,
    };

    /// <summary>Writes one of several values briefly, but so that it looks different from each one that is different.</summary>
    public static string Among(StateValue? value, List<StateValue?> all)
    {
        if (value?.Elements is { } elements)
            return new SetContrast(all.Select(set => set?.Elements ?? [])).Describe(elements);
        string key = ComparisonKeyOf(value);
        var twin = all.Find(other => Short(other) == Short(value) && ComparisonKeyOf(other) != key);
        return twin is null ? Short(value) : $"{Short(value)} (containing {TraceText.Contrast(key, ComparisonKeyOf(twin))})";
    }

    private static string Short(StateValue? value)
    {
        if (value is null or { Text: "" })
            return "none";
        string[] entries = value.Text.Split(' ');
        bool isLongLog = value.Role == StateRole.Log && entries.Length > LogEntriesMax;
        string text = isLongLog ? $"... {string.Join(' ', entries[^LogEntriesMax..])}" : value.Text;
        string shown = text.Length > LengthMax ? Shortening.InMiddle(text, LengthMax / 2, LengthMax / 3) : text;

        // Without quotes, a text would look like a part of the sentence. A suite that combines several values quotes them itself.
        bool isNumber = text.All(letter => char.IsDigit(letter) || letter == '-');
        bool isRole = value.Role is StateRole.Follows or StateRole.Stands or StateRole.Leads;
        return isNumber || isRole || text.Contains('"', StringComparison.Ordinal) ? shown : $"\"{shown}\"";
    }
}
