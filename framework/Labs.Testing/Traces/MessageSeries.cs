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
        return Marked(texts.ConvertAll(ShortText.InReportNotation)) is { } marked ? ShortText.Of(marked) : $"{ShortText.Of(texts[^1])} and others";
    }

    /// <summary>Returns a text that is equal for messages that mean the same kind of thing. One type may carry all commands of a
    /// service, so it has the first names inside, and all Booleans and enums. A value without fields stands for itself.</summary>
    public static string FormOf(string message)
    {
        string text = ShortText.InReportNotation(message);
        var names = Name().Matches(text).Take(NamesOfForm).Select(name => name.Value);
        return names.Any() ? $"{string.Concat(names)} {RecordText.Flags(text)}" : text;
    }

    // Returns null unless all texts are records, JSON objects or tuples, with the same kind and members.
    private static string? Marked(List<string> texts)
    {
        List<ValueParts> values = [.. texts.Select(ValueParts.Of).OfType<ValueParts>()];
        if (values.Count < texts.Count || values.DistinctBy(value => value.Opening).Count() > 1)
            return null;
        // The trace cuts long values, each at its own place. The members before the first cut are known of all.
        int count = values.Min(value => value.Kept.Count);
        bool isCut = values.Exists(value => value.IsCut);
        var labels = LabelsOf(values[0]);
        // The key of a dictionary is not the name of a member.
        bool hasMembers = count > 0 && (labels.TrueForAll(label => label.EndsWith('=')) || values.Exists(value => value.IsTuple()));
        if (!hasMembers || values.Exists(value => !LabelsOf(value).SequenceEqual(labels)))
            return null;
        var members = labels.Select((label, place) => label + ValueOf(values.ConvertAll(value => value.Members[place].Value)));
        return values[0].With(isCut ? members.Append(ValueParts.Rest) : members);

        List<string> LabelsOf(ValueParts value) => (isCut ? value.Members[..count] : value.Members).ConvertAll(member => member.Label);
    }

    private static string ValueOf(List<string> values)
    {
        if (values.TrueForAll(value => value == values[0]))
            return values[0];
        if (CommonBeginning(values) is { } beginning)
            return beginning;
        var numbers = values.ConvertAll(value => int.TryParse(value, CultureInfo.InvariantCulture, out int number) ? (int?)number : null);
        bool isShort = values.TrueForAll(value => value.Length <= Varies.Length && !value.Contains(',', StringComparison.Ordinal));
        if (isShort && values.Distinct().ToList() is [var one, var other])
            return $"<{one} or {other}>";
        bool isSorted = numbers.SequenceEqual(numbers.Order()) || numbers.SequenceEqual(numbers.OrderDescending());
        return isSorted && !numbers.Contains(null) ? $"<{values[0]} to {values[^1]}>" : Marked(values) ?? Varies;
    }

    // Equal values look different if they were cut at different places.
    private static string? CommonBeginning(List<string> values)
    {
        string shortest = values.MinBy(KnownLength)!;
        string known = shortest[..KnownLength(shortest)];
        return known != shortest && values.TrueForAll(value => value.StartsWith(known, StringComparison.Ordinal)) ? shortest : null;

        static int KnownLength(string value) => value is [.. var known, '.', '.', '.', '"' or ']' or '}'] ? known.Length : value.Length;
    }

    [GeneratedRegex("""\$type="[^"]*"|\w+=(?:null)?""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Name();
}
