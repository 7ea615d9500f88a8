using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Shortens a student's messages and commands for a report. What says least is left out first.</summary>
internal static partial class ShortText
{
    private const int LengthMax = 160;
    private const int ItemMin = 28;
    private const int ValueMin = 20;
    private const int SavingMin = 10;
    private const int TailLength = 35;

    /// <summary>Shortens a record such as <c>Vote { Term = 3 }</c>, or a call with its arguments.</summary>
    public static string Of(string record)
    {
        string text = WithoutCutList(LaterBytes().Replace(Whole(record), ""));
        if (text.Length <= LengthMax + SavingMin)
            return text;

        text = MemberType().Replace(text, KeepQuoted);
        string name = text.Split('(')[0];
        var parts = text[name.Length..] is ['(', .. var inner, ')'] ? ValueParts.Split(inner) : [];
        for (int length = LengthMax; text.Length > LengthMax && parts.Count > 0 && length >= ValueMin; length--)
            text = $"{name}({CutAll(parts, length, isInJson: false)})";

        // A record keeps the names of all its fields, unless there are very many.
        const int Limit = 2 * LengthMax;
        return text.Length <= Limit ? text : ContentText.Short(text, Limit - TailLength, TailLength);
    }

    /// <summary>Gives a record, and any JSON in it, the notation of reports. No field is left out.</summary>
    public static string Whole(string record)
    {
        string text = RecordText.Compact(record);
        text = InnerType().Replace(text, KeepQuoted);
        return JsonName().Replace(text, WithoutQuotes);
    }

    // The trace cuts a very long message, usually inside a list. The length of that list says more than its first characters.
    private static string WithoutCutList(string text)
    {
        if (RecordText.BeforeCut(text) is not { } kept || RecordText.OpenListIn(kept) is not { } start)
            return text;
        var items = RecordText.Items(kept[start..]);
        string list = items.Count == 0 ? "[...]" : $"[at least {items.Sum(CountOf) + 1} items]";
        return text[..start] + list + text[RecordText.EndOfList(text, start)..];
    }

    private static string KeepQuoted(Match match) => match.Groups["quoted"].Value;

    private static string WithoutQuotes(Match match)
    {
        if (match.Groups["quoted"].Success)
            return match.Value;
        return $"{(match.Value[0] == ',' ? ", " : "{")}{match.Groups["name"].Value}=";
    }

    private static string CutAll(List<(string Label, string Value)> parts, int length, bool isInJson) =>
        string.Join(", ", parts.Select(part => part.Label + Cut(part.Value, length, isInJson)));

    private static string Cut(string value, int length, bool isInJson = false)
    {
        if (value.Length <= length + SavingMin)
            return value;
        // Inside other JSON, an array is usually a list.
        if (!isInJson && ValueParts.Of(value) is { } tuple && tuple.IsTuple())
            return $"[{CutAll(tuple.Members, length, isInJson: true)}]";
        if (value.StartsWith('[') && value.EndsWith(']'))
            return CutList(RecordText.Items(value), length);
        if (value.StartsWith('{') && !value.EndsWith('}') && value.Contains('}'))
            return Cut(value[..(value.LastIndexOf('}') + 1)], length);
        if (value.EndsWith(" bytes", StringComparison.Ordinal))
            return string.Join(' ', value.Split(' ').TakeLast(2));
        if (value.EndsWith(" characters", StringComparison.Ordinal) && value.LastIndexOf('"') is > 0 and int quote)
            return value[..Math.Min(quote, length / 2)].TrimEnd('\\') + value[quote..];
        if (RecordText.KindOf(value) is { Length: > 0 } kind)
            return kind + Cut(value[kind.Length..], length);
        // An inner record keeps the names of its fields, too.
        if (value is ['(' or '{', .. var inner, ')' or '}'] && ValueParts.Split(inner) is [{ Label.Length: > 0 }, ..] fields)
            return $"{value[0]}{CutAll(fields, length, isInJson: value[0] == '{')}{value[^1]}";
        int tail = length / 3;
        return ContentText.Short(value, length - tail - 3, tail);
    }

    private static string CutList(IReadOnlyList<string> items, int length)
    {
        int count = items.Sum(CountOf);
        if (count == 1)
            return $"[{Cut(items[0], Math.Max(ItemMin, length - 2))}]";
        string withFirst = $"[{items.ElementAtOrDefault(0)}, ... {count - 1} more]";
        return withFirst.Length <= length ? withFirst : $"[{count} items]";
    }

    private static int CountOf(string item)
    {
        var gap = Gap().Match(item);
        return gap.Success ? int.Parse(gap.Groups["count"].Value, CultureInfo.InvariantCulture) : 1;
    }

    // Matches all but the first of some bytes that the trace has cut already.
    [GeneratedRegex(@"(?<=\b0x[0-9A-F]{12})[0-9A-F]+(?=\.\.\. )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LaterBytes();

    // JSON gets the notation of records, which has spaces to wrap at.
    [GeneratedRegex("""[{,]"(?<name>[$\w]+)":|(?<quoted>"(?:[^"\\]|\\.)*")""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex JsonName();

    [GeneratedRegex("""(?<quoted>"(?:[^"\\]|\\.)*")|(?<==)[A-Z]\w*(?=\()""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MemberType();

    // Matches the type of a record in a list, where all records usually have the same one.
    [GeneratedRegex("""(?<quoted>"(?:[^"\\]|\\.)*")|(?<=\[|\), )[A-Z]\w*(?=\()""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex InnerType();

    [GeneratedRegex(@"\A\.\.\. (?<count>[0-9]{1,8}) more", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Gap();
}
