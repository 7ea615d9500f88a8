using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Reads the notation in which <c>Labs.Wire</c> describes a student's messages and saved states, such as
/// <c>Vote { Term = 3 }</c>.</summary>
/// <remarks>A trace can't contain the student's objects, so this notation is their only form outside the run.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class RecordText
{
    /// <summary>Returns a record with less punctuation, such as <c>Vote(Term=3)</c>. The braces of dictionaries and of JSON stay.</summary>
    public static string Compact(string text)
    {
        // Whether each open brace is a record's.
        var open = new Stack<bool>();
        return Punctuation().Replace(text, part =>
        {
            var type = part.Groups["type"];
            if (type.Success || part.Value == "{")
                open.Push(type.Success);
            if (type.Success)
                return $"{type.Value}(";
            return part.Value == " = " ? "=" : part.Value is "}" or " }" && open.TryPop(out bool isRecord) && isRecord ? ")" : part.Value;
        });
    }

    /// <summary>Splits a compact record such as <c>Vote(Term=3, Log=[1, 2])</c> into its fields; empty if the text is not one.</summary>
    public static IReadOnlyList<(string Name, string Value)> Fields(string record)
    {
        ArgumentNullException.ThrowIfNull(record);
        List<(string Name, string Value)> fields = [];
        var (depth, start) = (0, 0);
        foreach (var part in Structure().EnumerateMatches(record))
        {
            char mark = record[part.Index];
            if (mark is '(' or '[' or '{' && depth++ == 0)
                start = part.Index + 1;
            if (mark is ')' or ']' or '}')
                depth--;
            if ((mark, depth) is not ((',', 1) or (')', 0)))
                continue;
            if (record[start..part.Index].Trim().Split('=', 2) is not [var name, var value])
                return [];
            fields.Add((name, value));
            if (depth == 0)
                return fields;
            start = part.Index + 1;
        }

        return [];
    }

    /// <summary>Splits a compact list such as <c>[1, (Term=2, Text="a, b")]</c> into its items.</summary>
    internal static IReadOnlyList<string> Items(string list)
    {
        List<string> items = [];
        int depth = 0;
        int start = 1;
        foreach (var part in Structure().EnumerateMatches(list))
        {
            char mark = list[part.Index];
            if (mark is '(' or '[' or '{')
                depth++;
            if (depth == 1 && mark is ',' or ']')
            {
                items.Add(list[start..part.Index].Trim());
                start = part.Index + 1;
            }

            if (mark is ')' or ']' or '}')
                depth--;
        }

        return items;
    }

    /// <summary>Returns the position of the outermost list whose end is cut off; null if all lists are closed.</summary>
    internal static int? OpenListIn(string record)
    {
        List<int> open = [];
        foreach (var part in Structure().EnumerateMatches(record))
        {
            if (record[part.Index] == '[')
                open.Add(part.Index);
            else if (record[part.Index] == ']' && open.Count > 0)
                open.RemoveAt(open.Count - 1);
        }

        return open.Count == 0 ? null : open[0];
    }

    /// <summary>Returns the position after the list that begins at a position; the record's length if the list is not closed.</summary>
    internal static int EndOfList(string record, int start)
    {
        int depth = 0;
        foreach (var part in Structure().EnumerateMatches(record, start))
        {
            if (record[part.Index] == '[')
                depth++;
            if (record[part.Index] == ']')
                depth--;
            if (depth == 0)
                return part.Index + 1;
        }

        return record.Length;
    }

    /// <summary>Returns a record up to the place where its end was cut off; null if it has its end.</summary>
    internal static string? BeforeCut(string record) => CutEnd().Match(record) is { Success: true } end ? record[..end.Index] : null;

    /// <summary>Lists the names of all fields in a record, at any depth, that have a number as their value.</summary>
    internal static IEnumerable<string> FieldsWith(string text, string number) =>
        NumberField().Matches(text).Where(field => field.Groups["number"].Value == number).Select(field => field.Groups["name"].Value);

    /// <summary>Whether a record lacks its end, or a part of a long list.</summary>
    public static bool IsShortened(string text) => Omission().IsMatch(text) || CutEnd().IsMatch(text);

    /// <summary>Returns a record's kind, and its fields that are Booleans, enums or kinds, such as <c>Granted=false</c>.</summary>
    internal static string Flags(string text)
    {
        string record = Compact(text);
        var flags =
            from field in Fields(record)
            let flag = IsWord(field.Value) ? field.Value : KindOf(field.Value)
            where flag.Length > 0
            select $"{field.Name}={flag}";
        return string.Join(", ", flags.Prepend(KindOf(record)).Where(flag => flag.Length > 0));
    }

    /// <summary>Returns the name of a compact record if it is a kind of an abstract one, such as <c>Command.Put</c>; else empty.</summary>
    internal static string KindOf(string record) => Kind().Match(record).Value;

    private static bool IsWord(string value) =>
        value is not "null" and [var first, ..] && char.IsLetter(first) && value.All(char.IsLetterOrDigit);

    [GeneratedRegex(@"\A\w+(?:\.\w+)+(?=\()", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Kind();

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"| = |\b(?<type>[A-Z][\w<>]*) \{ | ?\}|\{
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Punctuation();

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|[(\[{}\]),]
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Structure();

    [GeneratedRegex(@"\b(?<name>\w+) = (?<number>-?\d+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NumberField();

    [GeneratedRegex(@"\.\.\. \d+ more", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Omission();

    [GeneratedRegex("""(?:\.\.\.[")\]} ]+, )?\.\.\.[)} ]*\z""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CutEnd();
}
