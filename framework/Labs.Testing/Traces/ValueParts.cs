using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>A student's record, JSON object, tuple or list in the notation of reports, split into its members.</summary>
/// <param name="Opening">The text before the first member, such as <c>Put(</c>.</param>
/// <param name="Members">The members. A label is a name with its '=' or colon, and may be empty.</param>
internal sealed partial record ValueParts(string Opening, List<(string Label, string Value)> Members, char Closing)
{
    /// <summary>The member that stands for those which were cut off.</summary>
    public const string Rest = "...";

    private const int TupleMax = 8;
    private const int AlikeMax = 3;

    /// <summary>Whether members may be missing, because a cut is after or inside the last one.</summary>
    public bool IsCut => Members[^1].Value.TrimEnd('"', ')', ']', '}').EndsWith(Rest, StringComparison.Ordinal);

    /// <summary>The members without <see cref="Rest"/>.</summary>
    public List<(string Label, string Value)> Kept => Members[^1].Value == Rest ? Members[..^1] : Members;

    /// <summary>Splits a value; null if it is a quoted text or has no brackets. The length that follows cut JSON is dropped.</summary>
    /// <remarks>Empty brackets have one empty member.</remarks>
    public static ValueParts? Of(string value)
    {
        int open = value.AsSpan().IndexOfAny("([{\"");
        int close = value.AsSpan().LastIndexOfAny(")]}");
        if (open < 0 || value[open] == '"' || close < open)
            return null;
        var members = Split(value[(open + 1)..close]);
        return members.Count == 0 ? null : new ValueParts(value[..(open + 1)], members, value[close]);
    }

    /// <summary>Splits the inside of brackets into fields or arguments.</summary>
    public static List<(string Label, string Value)> Split(string inner) =>
    [
        .. from part in RecordText.Items($"[{inner}]")
           let label = Label().Match(part).Value
           select (label, part[label.Length..]),
    ];

    /// <summary>Whether each item of an array has its own meaning. JSON writes a tuple like a list, so this is a guess.</summary>
    public bool IsTuple()
    {
        if (Opening != "[" || Members.Count > TupleMax)
            return false;
        var items = Members.Select(member => member.Value).Where(item => item is not ("null" or "" or ['.', ..]));
        var sorts = items.Select(SortOf).Distinct().ToList();
        return sorts.Count > 1 || (sorts is [['"' or '{', ..]] && Members.Count is > 1 and <= AlikeMax);
    }

    /// <summary>Writes a value of the same type with other members.</summary>
    public string With(IEnumerable<string> members) => $"{Opening}{string.Join(", ", members)}{Closing}";

    // The items of a list have the same bracket and first member.
    private static string SortOf(string item) => item[0] switch
    {
        '{' => "{" + Label().Match(item[1..]).Value,
        '"' or '[' => item[..1],
        _ => "",
    };

    [GeneratedRegex(@"\A[$\w]+(?:=|: )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Label();
}
