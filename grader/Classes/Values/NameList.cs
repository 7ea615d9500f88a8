using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Writes lists of names for the instructor.</summary>
internal static class NameList
{
    private const int NamesMax = 20;

    /// <summary>Lists the first names, and the number of the others.</summary>
    public static string Of(IEnumerable<string> names, string separator = "; ")
    {
        string[] all = [.. names];
        return string.Join(separator, all.Take(NamesMax).Select(name => PlainText.Line(name)))
            + (all.Length > NamesMax ? $"; and {all.Length - NamesMax} more" : "");
    }

    /// <summary>Returns a sentence with the names; none if there are no names.</summary>
    public static IEnumerable<string> Note(string what, IEnumerable<string> names) =>
        Of(names) is { Length: > 0 } listed ? [$"{what}: {listed}."] : [];
}
