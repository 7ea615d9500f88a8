using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Summarizes a series of similar messages as one, so that a failure report needs only one row for a retry loop.</summary>
/// <remarks>
/// <para>Suppose that a node sends 48 messages, from <c>Push { Number = 7, Round = 0 }</c> to <c>Push { Number = 7, Round = 47 }</c>. They
/// have the same <see cref="SeriesKeyOf"/>, so the caller puts them into one group. <see cref="Summarize"/> then splits their texts into
/// members, and merges the values of each member: <c>Push(Number=7, Round=&lt;0 to 47&gt;)</c>. Other results for a member are <c>&lt;1 or
/// 4&gt;</c> and <c>&lt;varies&gt;</c>.</para>
/// <para>Only the messages' texts are available, and the trace may have <i>cut</i> (truncated) a long one, as in <c>Put(Value="ab...",
/// ...)</c>. So equal values don't always look equal, and messages of one type may show different numbers of members.</para>
/// <para>A summary must never hide a different outcome, such as one refusal among granted votes; the key keeps those messages apart. After
/// a change, run <c>ReportTextTests</c> and <c>KindTextTests</c>.</para>
/// </remarks>
internal static partial class MessageSeries
{
    private const string Varies = "<varies>";

    // The most characters that each value in "<1 or 4>" may have.
    private const int AlternativeLengthMax = 8;

    // How many of a message's first member names go into its series key. This is a heuristic: more names tell more commands apart, but long
    // messages are cut at different places, so their later names could split a series.
    private const int NamesInKeyMax = 3;

    /// <summary>Merges one or more messages or results, in the order of the trace, into a short text. If their structures differ, it shows
    /// only the last, followed by "and others".</summary>
    public static string Summarize(IEnumerable<TraceEvent> messages)
    {
        List<string> texts = [.. messages.Select(message => message.Value ?? "")];
        if (texts.TrueForAll(text => text == texts[0]))
            return ShortText.Of(texts[0]);
        // InReportNotation turns Vote { Term = 3 } into Vote(Term=3), which is the form that MergeRecords can parse.
        // ShortText.Of converts likewise, but also shortens the text to fit into a row, so it comes last.
        string? merged = MergeRecords(texts.ConvertAll(ShortText.InReportNotation));
        return merged is null ? $"{ShortText.Of(texts[^1])} and others" : ShortText.Of(merged);
    }

    /// <summary>Returns a key for deciding which messages belong to one series. The key ignores data, but not outcomes:
    /// <c>Vote { Term = 3, Granted = true }</c> keeps its key with another term, but not with <c>Granted = false</c>.</summary>
    /// <remarks>One message type may carry all commands of a service, so the type alone is not enough. The key consists of the first few
    /// member names, at any depth, and the record's Booleans and enums. A value without members is its own key.</remarks>
    public static string SeriesKeyOf(string message)
    {
        string text = ShortText.InReportNotation(message);
        var names = MemberName().Matches(text).Take(NamesInKeyMax).Select(name => name.Value);
        // ClassifyingParts returns the record's subtype, if any, and its outcomes, such as "Granted=false".
        return names.Any() ? $"{string.Concat(names)} {RecordText.ClassifyingParts(text)}" : text;
    }

    // Merges the texts member by member. Returns null unless all are records, JSON objects or tuples, with the same type and members.
    private static string? MergeRecords(List<string> texts)
    {
        // Parse splits Put(Key="a") into the Opening "Put(" and Members, each with a Label (Key=) and a Value ("a").
        // It returns null for a simple value, such as a number or a string.
        List<ValueParts> records = [.. texts.Select(ValueParts.Parse).OfType<ValueParts>()];
        if (records.Count < texts.Count || CommonLabels(records) is not { } labels)
            return null;
        var members = labels.Select((label, place) => label + MergeValues(records.ConvertAll(record => record.Members[place].Value)));
        return records[0].JoinMembers(records.Exists(record => record.IsCut) ? members.Append(ValueParts.Ellipsis) : members);
    }

    // Returns the labels, such as "Term=", that the records share; null if they differ. It also returns null for lists and dictionaries,
    // such as [1, 2] and [1, 3]. Parse splits those too, but they shouldn't be merged position by position.
    private static List<string>? CommonLabels(List<ValueParts> records)
    {
        // Of Put(A=1, B=2, ...) and Put(A=1, ...), only A can be compared. Members counts the final "..." as a member; KeptMembers doesn't.
        int keptByAll = records.Min(record => record.KeptMembers.Count);
        bool isCut = records.Exists(record => record.IsCut);
        var labels = LabelsOf(records[0]);
        bool areAlike = records.TrueForAll(record => record.Opening == records[0].Opening && LabelsOf(record).SequenceEqual(labels));
        // A record's labels end with '=', a dictionary's keys end with a colon, and the items of lists and tuples have no labels.
        // IsTuple guesses whether a JSON array has a meaning for each position, as [7,"put"] has, and so can be merged like a record.
        bool areRecords = labels.TrueForAll(label => label.EndsWith('=')) || records.Exists(record => record.IsTuple());
        return keptByAll > 0 && areAlike && areRecords ? labels : null;

        List<string> LabelsOf(ValueParts record) => (isCut ? record.Members[..keptByAll] : record.Members).ConvertAll(part => part.Label);
    }

    // Merges the values that one member has in all messages, in the first notation that fits. An As... method returns null if its
    // notation doesn't fit.
    private static string MergeValues(List<string> values) => values.TrueForAll(value => value == values[0])
        ? values[0]
        : AsOneCutValue(values) ?? AsAlternatives(values) ?? AsRange(values) ?? MergeRecords(values) ?? Varies;

    // Equal values look different if they were cut at different places, such as "ab..." and "abcd...". The shortest one stands for all.
    private static string? AsOneCutValue(List<string> values)
    {
        string shortest = values.MinBy(value => BeforeCut(value).Length)!;
        string known = BeforeCut(shortest);
        return known != shortest && values.TrueForAll(value => value.StartsWith(known, StringComparison.Ordinal)) ? shortest : null;

        // Strips the three dots and the closing quote or bracket from a cut value: [1, 2...] becomes [1, 2. Other values stay whole.
        static string BeforeCut(string value) => value is [.. var known, '.', '.', '.', '"' or ']' or '}'] ? known : value;
    }

    private static string? AsAlternatives(List<string> values)
    {
        bool areShort = values.TrueForAll(value => value.Length <= AlternativeLengthMax && !value.Contains(',', StringComparison.Ordinal));
        return areShort && values.Distinct().ToList() is [var first, var second] ? $"<{first} or {second}>" : null;
    }

    // Fits only integers that never fall or never rise.
    private static string? AsRange(List<string> values)
    {
        var numbers = values.ConvertAll(value => int.TryParse(value, CultureInfo.InvariantCulture, out int number) ? (int?)number : null);
        bool isSorted = numbers.SequenceEqual(numbers.Order()) || numbers.SequenceEqual(numbers.OrderDescending());
        return isSorted && !numbers.Contains(null) ? $"<{values[0]} to {values[^1]}>" : null;
    }

    // Matches a member's name as in Key=, or JSON's type tag as in $type="Put". A null value is part of the match, so that Value=null
    // (nothing was found, say) and Value="a" get different keys.
    [GeneratedRegex("""\$type="[^"]*"|\w+=(?:null)?""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MemberName();
}
