using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Shortens the text of a student's message or command to fit into a row of a failure report, by dropping the least informative
/// parts first.</summary>
/// <remarks>
/// <para>The input is the trace's text of a record, such as <c>Vote { Term = 3, Log = [1, 2] }</c>, and the result looks like
/// <c>Vote(Term=3, Log=[1, 2])</c>. The trace may already have <i>cut</i> (truncated) the text, as in
/// <c>Add { Log = [1, 2, ...], ... }</c>. A text that is too long loses, in this order:</para>
/// <list type="number">
/// <item>the type names of its nested records;</item>
/// <item>parts of its longest values;</item>
/// <item>as a last resort, its middle.</item>
/// </list>
/// <para>A student's string can contain any punctuation, so the code must never take the inside of a quoted string for structure.</para>
/// </remarks>
internal static partial class ShortText
{
    // The length to aim for. A record may stay twice as long, so that it keeps the names of all its fields.
    private const int GoalLength = 160;
    private const int LengthMax = 2 * GoalLength;

    // If a text exceeds even LengthMax, its middle is replaced by dots, and this many characters of its end remain.
    private const int TailLength = 35;

    // The least room for a field's value, and for the only item of a list.
    private const int ValueRoomMin = 20;
    private const int ItemRoomMin = 28;

    // A text that is too long by at most this many characters is not worth shortening.
    private const int Tolerance = 10;

    /// <summary>Shortens a record such as <c>Vote { Term = 3 }</c>, or a call with its arguments.</summary>
    public static string Of(string record)
    {
        string full = WithCutListAsCount(SurplusHexDigits().Replace(InReportNotation(record), ""));
        if (full.Length <= GoalLength + Tolerance)
            return full;
        string shorter = WithShorterValues(MemberType().Replace(full, DeleteUnlessQuoted));
        // InMiddle keeps at most the given lengths of the head and the tail, and leaves quotes and brackets balanced.
        return shorter.Length <= LengthMax ? shorter : Shortening.InMiddle(shorter, LengthMax - TailLength, TailLength);
    }

    /// <summary>Converts a record, and any JSON in it, to the notation of reports. Records in lists lose their type names, but no field is
    /// left out. For example, <c>Add { Log = [Entry { Op = {"k":1} }] }</c> becomes <c>Add(Log=[(Op={k=1})])</c>.</summary>
    public static string InReportNotation(string record)
    {
        // Compact turns Vote { Term = 3 } into Vote(Term=3), the only form that ItemType recognizes.
        string compact = RecordText.Compact(record);
        return JsonName().Replace(ItemType().Replace(compact, DeleteUnlessQuoted), AsRecordLabel);
    }

    // Gives all fields' values the same room (a number of characters), and lowers it until the record fits. So the longest values are
    // shortened first.
    private static string WithShorterValues(string record)
    {
        string name = record.Split('(')[0];
        // Split returns the top-level fields, each as a label such as "Term=" and a value.
        var fields = record[name.Length..] is ['(', .. var inner, ')'] ? ValueParts.Split(inner) : [];
        string text = record;
        for (int room = GoalLength; text.Length > GoalLength && fields.Count > 0 && room >= ValueRoomMin; room--)
            text = $"{name}({ShortenAll(fields, room, isInJson: false)})";
        return text;
    }

    // The trace cuts a very long message, usually inside a list. The length of that list says more than its first characters, so the list
    // becomes "[at least 61 items]". The + 1 counts the unfinished item in which the cut lies.
    private static string WithCutListAsCount(string text)
    {
        // BeforeCut returns the text up to the trace's cut. OpenListIn finds the outermost list that is still open there.
        if (RecordText.BeforeCut(text) is not { } kept || RecordText.OpenListIn(kept) is not { } start)
            return text;
        var items = RecordText.Items(kept[start..]);
        string list = items.Count == 0 ? "[...]" : $"[at least {items.Sum(CountOf) + 1} items]";
        return text[..start] + list + text[RecordText.EndOfList(text, start)..];
    }

    // Deletes a matched type name. MemberType and ItemType also match a whole quoted string, so that nothing inside it is taken for a type.
    // Such a match is put back unchanged.
    private static string DeleteUnlessQuoted(Match match) => match.Groups["quoted"].Value;

    // Rewrites a match of JsonName: {"Key": becomes {Key=, and ,"Key": likewise, with a space after the comma.
    private static string AsRecordLabel(Match match)
    {
        if (match.Groups["quoted"].Success)
            return match.Value;
        return $"{(match.Value[0] == ',' ? ", " : "{")}{match.Groups["name"].Value}=";
    }

    private static string ShortenAll(List<(string Label, string Value)> parts, int room, bool isInJson) =>
        string.Join(", ", parts.Select(part => part.Label + Shorten(part.Value, room, isInJson)));

    // Shortens one value according to what it looks like, so the order of the cases matters. isInJson says that the value is nested in
    // JSON. The trace ends long strings, bytes and JSON with their full size, and three cases must match those suffixes as
    // Labs.Wire.Notation.Abbreviate writes them.
    private static string Shorten(string value, int room, bool isInJson = false)
    {
        if (value.Length <= room + Tolerance)
            return value;

        // A tuple, such as [7,"put",{Key=1}], keeps all its members. JSON writes lists alike, so IsTuple guesses from the items' types.
        // An array that is nested in other JSON is always treated as a list.
        if (!isInJson && ValueParts.Parse(value) is { } tuple && tuple.IsTuple())
            return $"[{ShortenAll(tuple.Members, room, isInJson: true)}]";
        if (value.StartsWith('[') && value.EndsWith(']'))
            return ShortenList(RecordText.Items(value), room);

        // JSON with its size, such as {Key=1, ...} of 300 bytes, loses the size.
        if (value.StartsWith('{') && !value.EndsWith('}') && value.Contains('}'))
            return Shorten(value[..(value.LastIndexOf('}') + 1)], room);

        // Other bytes, such as 0x0A1B... 300 bytes, keep only the size.
        if (value.EndsWith(" bytes", StringComparison.Ordinal))
            return string.Join(' ', value.Split(' ').TakeLast(2));

        // A string with its size, such as "abcd"... 300 characters, keeps the size and less of its beginning. A trailing backslash is
        // removed, because it could escape the closing quotation mark.
        if (value.EndsWith(" characters", StringComparison.Ordinal) && value.LastIndexOf('"') is > 0 and int quote)
            return value[..Math.Min(quote, room / 2)].TrimEnd('\\') + value[quote..];

        // A nested record, such as Command.Put(Key=1), keeps the name of its subtype (its "kind") and the names of its fields.
        if (RecordText.KindOf(value) is { Length: > 0 } kind)
            return kind + Shorten(value[kind.Length..], room);
        if (value is ['(' or '{', .. var inner, ')' or '}'] && ValueParts.Split(inner) is [{ Label.Length: > 0 }, ..] fields)
            return $"{value[0]}{ShortenAll(fields, room, isInJson: value[0] == '{')}{value[^1]}";

        // Anything else loses its middle.
        int tail = room / 3;
        return Shortening.InMiddle(value, room - tail - "...".Length, tail);
    }

    // Returns "[first, ... 19 more]" if that fits, and otherwise "[20 items]". A single item is shortened instead.
    private static string ShortenList(IReadOnlyList<string> items, int room)
    {
        int count = items.Sum(CountOf);
        if (count == 1)
            return $"[{Shorten(items[0], Math.Max(ItemRoomMin, room - "[]".Length))}]";
        string withFirst = $"[{items.ElementAtOrDefault(0)}, ... {count - 1} more]";
        return withFirst.Length <= room ? withFirst : $"[{count} items]";
    }

    // The item "... 59 more" counts as 59.
    private static int CountOf(string item)
    {
        var omitted = OmittedItems().Match(item);
        return omitted.Success ? int.Parse(omitted.Groups["count"].Value, CultureInfo.InvariantCulture) : 1;
    }

    // Matches the hexadecimal digits after the first six bytes of a binary value that the trace has already cut.
    [GeneratedRegex(@"(?<=\b0x[0-9A-F]{12})[0-9A-F]+(?=\.\.\. )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SurplusHexDigits();

    // Matches {"Key": and ,"Key": in JSON, or else a quoted string, to skip it. Reports show JSON in the notation of records, because that
    // has spaces at which a line can wrap.
    [GeneratedRegex("""[{,]"(?<name>[$\w]+)":|(?<quoted>"(?:[^"\\]|\\.)*")""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex JsonName();

    // Matches the type of a record in a field, such as Entry in Last=Entry(Term=1).
    [GeneratedRegex("""(?<quoted>"(?:[^"\\]|\\.)*")|(?<==)[A-Z]\w*(?=\()""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MemberType();

    // Matches the type of a record in a list, where all records usually have the same one.
    [GeneratedRegex("""(?<quoted>"(?:[^"\\]|\\.)*")|(?<=\[|\), )[A-Z]\w*(?=\()""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ItemType();

    // Matches the item that stands for the omitted part of a list, such as "... 59 more".
    [GeneratedRegex(@"\A\.\.\. (?<count>[0-9]{1,8}) more", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OmittedItems();
}
