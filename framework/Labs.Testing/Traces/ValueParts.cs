using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>The text of a student's record, JSON object, tuple or list, split into its top-level members, so that a report can compare or
/// shorten them one by one.</summary>
/// <remarks>For example, <c>Put(Key="a", Version=2)</c> has the opening <c>Put(</c>, the labels <c>Key=</c> and <c>Version=</c>, and the
/// closing <c>)</c>. The text must already be in the notation of reports (<see cref="ShortText.InReportNotation"/>), which writes records
/// like that and JSON objects like <c>{Key="a"}</c>. The trace may have <i>cut</i> (truncated) the text, as in
/// <c>Put(Key="a", ...)</c>.</remarks>
/// <param name="Opening">The text before the first member.</param>
/// <param name="Members">At least one member. A label is a name with its '=' or colon, and is empty for an item of a list or tuple.</param>
internal sealed partial record ValueParts(string Opening, List<(string Label, string Value)> Members, char Closing)
{
    /// <summary>The placeholder for the members that were cut off.</summary>
    public const string Ellipsis = "...";

    // Limits for IsTuple: the most items in any tuple, and in a tuple whose items all look alike.
    private const int TupleItemsMax = 8;
    private const int UniformTupleItemsMax = 3;

    /// <summary>Whether members may be missing, because the text was cut inside or after the last member.</summary>
    public bool IsCut => Members[^1].Value.TrimEnd('"', ')', ']', '}').EndsWith(Ellipsis, StringComparison.Ordinal);

    /// <summary>The members without <see cref="Ellipsis"/>.</summary>
    public List<(string Label, string Value)> KeptMembers => Members[^1].Value == Ellipsis ? Members[..^1] : Members;

    /// <summary>Splits a value; null if it is a quoted string or has no brackets.</summary>
    /// <remarks>Empty brackets yield one empty member. Text after the closing bracket, such as the size of cut JSON, is dropped.</remarks>
    public static ValueParts? Parse(string value)
    {
        int open = value.AsSpan().IndexOfAny("([{\"");
        int close = value.AsSpan().LastIndexOfAny(")]}");
        if (open < 0 || value[open] == '"' || close < open)
            return null;
        var members = Split(value[(open + 1)..close]);
        return members.Count == 0 ? null : new ValueParts(value[..(open + 1)], members, value[close]);
    }

    /// <summary>Splits the text between a pair of brackets into its fields or arguments.</summary>
    public static List<(string Label, string Value)> Split(string inner) =>
    [
        // Items splits a list at its top-level commas, and ignores commas in strings. It expects square brackets around the text.
        .. from part in RecordText.Items($"[{inner}]")
           let label = Label().Match(part).Value
           select (label, part[label.Length..]),
    ];

    /// <summary>Guesses whether a JSON array is a tuple, in which each position has its own meaning, rather than a list.</summary>
    /// <remarks>JSON writes both alike. A short array counts as a tuple if its items have different types, as in <c>[7,"put"]</c>. A very
    /// short one also counts if it has several strings or objects, as in <c>["put","k"]</c>.</remarks>
    public bool IsTuple()
    {
        if (Opening != "[" || Members.Count > TupleItemsMax)
            return false;
        // Nulls and the dots for omitted items reveal no type.
        var items = Members.Select(member => member.Value).Where(item => item is not ("null" or "" or ['.', ..]));
        var types = items.Select(ApparentTypeOf).Distinct().ToList();
        // Either the types differ, or the only type is that of a string or an object.
        return types.Count > 1 || (types is [['"' or '{', ..]] && Members.Count is > 1 and <= UniformTupleItemsMax);
    }

    /// <summary>Joins other members into a text with the same opening and closing.</summary>
    public string JoinMembers(IEnumerable<string> members) => $"{Opening}{string.Join(", ", members)}{Closing}";

    // Approximates an item's type by its first character and, for an object, its first label. Numbers, Booleans and the rest yield "".
    private static string ApparentTypeOf(string item) => item[0] switch
    {
        '{' => "{" + Label().Match(item[1..]).Value,
        '"' or '[' => item[..1],
        _ => "",
    };

    // Matches a label at the start of a member, such as "Term=", "$type=" or a dictionary's "3: ".
    [GeneratedRegex(@"\A[$\w]+(?:=|: )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Label();
}
