using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes several messages of one type as one, such as <c>Push(Number=7, Round=&lt;0 to 47&gt;)</c>.</summary>
internal static class MessageSeries
{
    private const string Varies = "<varies>";

    /// <summary>Returns the short text of some messages or results, in which each field that varies is marked.</summary>
    public static string Text(IEnumerable<TraceEvent> messages)
    {
        List<string> texts = [.. messages.Select(message => message.Value ?? "")];
        if (texts.TrueForAll(text => text == texts[0]))
            return ShortText.Of(texts[0]);

        var records = texts.ConvertAll(text => RecordText.Fields(RecordText.Compact(text)));
        var names = records[^1].Select(field => field.Name).ToList();
        // The trace cuts a very long message, so its fields are unknown.
        if (names.Count == 0 || records.Exists(record => !record.Select(field => field.Name).SequenceEqual(names)))
            return $"{ShortText.Of(texts[^1])} and others";
        var fields = names.Select((name, place) => $"{name}={ValueOf(records.ConvertAll(record => record[place].Value))}");
        return ShortText.Of($"{RecordText.Compact(texts[^1]).Split('(')[0]}({string.Join(", ", fields)})");
    }

    private static string ValueOf(List<string> values)
    {
        if (values.TrueForAll(value => value == values[0]))
            return values[0];
        var numbers = values.ConvertAll(value => int.TryParse(value, CultureInfo.InvariantCulture, out int number) ? (int?)number : null);
        bool isSorted = numbers.SequenceEqual(numbers.Order()) || numbers.SequenceEqual(numbers.OrderDescending());
        if (isSorted && !numbers.Contains(null))
            return $"<{values[0]} to {values[^1]}>";
        bool isShort = values.TrueForAll(value => value.Length <= Varies.Length && !value.Contains(',', StringComparison.Ordinal));
        return isShort && values.Distinct().ToList() is [var one, var other] ? $"<{one} or {other}>" : Varies;
    }
}
