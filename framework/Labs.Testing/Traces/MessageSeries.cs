using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Compares the messages of one type, and writes them as one, such as <c>Push(Number=7, Round=&lt;0 to 47&gt;)</c>.</summary>
internal static partial class MessageSeries
{
    private const string Varies = "<varies>";
    private const int NamesOfForm = 3;

    /// <summary>Returns the short text of some messages or results, in which each field that varies is marked.</summary>
    public static string Text(IEnumerable<TraceEvent> messages)
    {
        List<string> texts = [.. messages.Select(message => message.Value ?? "")];
        if (texts.TrueForAll(text => text == texts[0]))
            return ShortText.Of(texts[0]);
        // The trace cuts a very long message, so its fields are unknown.
        return Marked(texts.ConvertAll(ShortText.Whole)) is { } marked ? ShortText.Of(marked) : $"{ShortText.Of(texts[^1])} and others";
    }

    /// <summary>Returns a text that is equal for messages that mean the same kind of thing. One type may carry all commands of a
    /// service, so it has the first names inside, and all Booleans and enums. A value without fields stands for itself.</summary>
    public static string FormOf(string message)
    {
        string text = ShortText.Whole(message);
        var names = Name().Matches(text).Take(NamesOfForm).Select(name => name.Value);
        return names.Any() ? $"{string.Concat(names)} {RecordText.Flags(text)}" : text;
    }

    // Returns null unless all texts are records, or JSON objects, with the same kind and fields.
    private static string? Marked(List<string> texts)
    {
        if (texts.DistinctBy(RecordText.KindOf).Skip(1).Any())
            return null;
        var records = texts.ConvertAll(text => RecordText.Fields(text is ['{', .. var inner, '}'] ? $"({inner})" : text));
        var names = records[0].Select(field => field.Name).ToList();
        // The key of a dictionary and the beginning of its value are not the name of a field.
        bool areNames = names.Count > 0 && string.Concat(names).All(letter => char.IsLetterOrDigit(letter) || letter is '_' or '$');
        if (!areNames || records.Exists(record => !record.Select(field => field.Name).SequenceEqual(names)))
            return null;
        string fields = string.Join(", ", names.Select((name, place) => $"{name}={ValueOf(records.ConvertAll(all => all[place].Value))}"));
        return texts[0].StartsWith('{') ? $"{{{fields}}}" : $"{texts[0].Split('(')[0]}({fields})";
    }

    private static string ValueOf(List<string> values)
    {
        if (values.TrueForAll(value => value == values[0]))
            return values[0];
        var numbers = values.ConvertAll(value => int.TryParse(value, CultureInfo.InvariantCulture, out int number) ? (int?)number : null);
        bool isShort = values.TrueForAll(value => value.Length <= Varies.Length && !value.Contains(',', StringComparison.Ordinal));
        if (isShort && values.Distinct().ToList() is [var one, var other])
            return $"<{one} or {other}>";
        bool isSorted = numbers.SequenceEqual(numbers.Order()) || numbers.SequenceEqual(numbers.OrderDescending());
        return isSorted && !numbers.Contains(null) ? $"<{values[0]} to {values[^1]}>" : Marked(values) ?? Varies;
    }

    [GeneratedRegex("""\$type="[^"]*"|\w+=(?:null)?""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Name();
}
