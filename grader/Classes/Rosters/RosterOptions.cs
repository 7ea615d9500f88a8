using System.Text;

namespace Labs.Grader.Classes;

/// <summary>The instructor's options for a roster's file.</summary>
internal sealed record RosterOptions
{
    /// <summary>The headings of columns that replace the usual ones. An empty heading switches a field off.</summary>
    public IReadOnlyDictionary<RosterField, string> Columns { get; init; } = new Dictionary<RosterField, string>();

    /// <summary>The encoding of a text that is not Unicode; null to guess it.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>The name of a workbook's sheet; null for the first.</summary>
    public string? Sheet { get; init; }

    /// <summary>Parses assignments such as <c>login=Account</c>.</summary>
    /// <exception cref="InputException">One has another form, or names an unknown field.</exception>
    public static IReadOnlyDictionary<RosterField, string> ColumnsOf(IEnumerable<string> assignments)
    {
        var fields = Enum.GetValues<RosterField>().ToDictionary(field => Names.Letters($"{field}"));
        var columns = new Dictionary<RosterField, string>();
        foreach (string assignment in assignments)
        {
            if (assignment.Split('=', 2) is not [var name, var heading])
                throw new InputException($"--roster-column {assignment} needs a field and a heading, as in --roster-column login={assignment}");
            if (!fields.TryGetValue(Names.Letters(name), out var field))
                throw new InputException($"a roster has no field '{name}'; {Nearest.Hint(name, fields.Values.Select(RosterColumns.NameOf))}");
            columns[field] = heading.Trim();
        }

        return columns;
    }
}
