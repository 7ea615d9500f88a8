using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Shortens the text of a student's message or command to fit into a row of a failure report, by dropping the least informative
/// parts first.</summary>
/// <remarks>
/// <para>Only the text of the message is left after a run, so this class works on strings. Take a message whose log has 30 entries: <c>Add
/// { Last = Entry { Op = {"k":1} }, Log = [Entry { Term = 1 }, etc.] }</c>. It goes through these stages, of which the last three run only
/// while the text is too long:</para>
/// <list type="number">
/// <item>The notation becomes compact: <c>Add(Last=Entry(Op={k=1}), Log=[(Term=1), etc.])</c>.</item>
/// <item>Values that the trace has already <i>cut</i> (truncated) are tidied: bytes lose most of their digits, and a list becomes a count.
/// The example has none.</item>
/// <item>Nested records lose their type names: <c>Last=(Op={k=1})</c>.</item>
/// <item>The longest values shrink: <c>Log=[(Term=1), ... 29 more]</c>. <see cref="Shorten"/> has an example of each form of value.</item>
/// <item>As a last resort, the whole text loses its middle.</item>
/// </list>
/// <para>A student's string can contain any punctuation. So find commas and matching brackets only with <see cref="RecordText"/>, or with
/// <see cref="ValueParts"/>, which builds on it and also splits off field names. Both skip quoted strings. Check a change with
/// <c>ReportTextTests</c> and <c>KindTextTests</c>.</para>
/// </remarks>
internal static partial class ShortText
{
    // All lengths in this file, including the fractions of "room" in Shorten, are heuristics that trade detail for shorter rows.
    // A record should fit into GoalLength. It may stay twice as long, so that it keeps the names of all its fields.
    private const int GoalLength = 160;
    private const int LengthMax = 2 * GoalLength;

    // If a text exceeds even LengthMax, its middle is replaced by dots, and this many characters of its end remain.
    private const int TailLength = 35;

    // The fewest characters that a field's value, and the only item of a list, are asked to fit into.
    private const int ValueRoomMin = 20;
    private const int ItemRoomMin = 28;

    // A text that is too long by at most this many characters is not worth shortening.
    private const int Tolerance = 10;

    /// <summary>Shortens a record such as <c>Vote { Term = 3 }</c>, or a call with its arguments.</summary>
    public static string Of(string record)
    {
        // Stages 1 and 2, from the innermost call outward.
        string tidied = WithCutListAsCount(SurplusHexDigits().Replace(InReportNotation(record), ""));
        if (tidied.Length <= GoalLength + Tolerance)
            return tidied;
        // Stages 3 and 4.
        string shorter = WithShorterValues(MemberType().Replace(tidied, DeleteUnlessQuoted));
        // Stage 5. InMiddle keeps at most the given lengths of the head and the tail, and leaves quotes and brackets balanced.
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
        // A record's name comes before any quoted string, so its parenthesis is the first one.
        string name = record.Split('(')[0];
        // Each field is a label, such as "Term=", and a value. A text that is not of the form Name(...) has none, and stays as it is.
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
        // For Add(Log=[1, 2, "ab..."], ...), keptPrefix is Add(Log=[1, 2, "ab and listStart is the position of its unclosed bracket.
        // keptPrefix is a prefix of the text, so that position is valid in both. Items finds the two finished items.
        if (RecordText.BeforeCut(text) is not { } keptPrefix || RecordText.OpenListIn(keptPrefix) is not { } listStart)
            return text;
        var items = RecordText.Items(keptPrefix[listStart..]);
        string list = items.Count == 0 ? "[...]" : $"[at least {items.Sum(CountOf) + 1} items]";
        return text[..listStart] + list + text[RecordText.EndOfList(text, listStart)..];
    }

    // Returns the replacement for a match of MemberType or ItemType. Each matches either a type name or, to skip it, a whole quoted string.
    // A string is put back unchanged. For a type name, the group "quoted" is empty, so the name is deleted.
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

    // Shortens one value to about "room" characters. The first case that matches wins, which matters twice:
    // - A tuple also looks like a list, so it is tested first.
    // - JSON with its size also ends in " bytes" or " characters", so it is tested before those suffixes.
    // The suffixes must match what Labs.Wire.Notation.Abbreviate writes.
    // isInJson only keeps this one value from being taken for a tuple. It is true for the direct members of a JSON object or a tuple, and
    // is not inherited by what they contain.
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

        // JSON with its size, such as {Key=1, ...} of 300 bytes, loses the size. The last brace closes the JSON, so it is not in a string.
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

    // Matches the hexadecimal digits after the first six bytes of a binary value that the trace has already cut. This pattern doesn't skip
    // quoted strings, so a string that imitates such a value loses digits too.
    [GeneratedRegex(@"(?<=\b0x[0-9A-F]{12})[0-9A-F]+(?=\.\.\. )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SurplusHexDigits();

    // Matches {"Key": and ,"Key": in JSON, or else a quoted string, to skip it. Reports show JSON in the notation of records, because that
    // has spaces at which a line can wrap.
    [GeneratedRegex("""[{,]"(?<name>[$\w]+)":|(?<quoted>"(?:[^"\\]|\\.)*")""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex JsonName();

    // Matches the type of a record in a field, such as Entry in Last=Entry(Term=1).
    [GeneratedRegex("""(?<quoted>"(?:[^"\\]|\\.)*")|(?<==)[A-Z]\w*(?=\()""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MemberType();

    // Matches the type of a record in a list, such as each Entry in [Entry(Term=1), Entry(Term=2)]. The lookbehind accepts the list's
    // opening bracket or the end of the previous record. These names say little, because the items usually share one type.
    [GeneratedRegex("""(?<quoted>"(?:[^"\\]|\\.)*")|(?<=\[|\), )[A-Z]\w*(?=\()""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ItemType();

    // Matches the item that stands for the omitted part of a list, such as "... 59 more".
    [GeneratedRegex(@"\A\.\.\. (?<count>[0-9]{1,8}) more", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OmittedItems();
}
