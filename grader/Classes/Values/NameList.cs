using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Formats lists of names for messages to the instructor, cut short so that a whole class doesn't flood a message.</summary>
internal static class NameList
{
    private const int NamesMax = 20;

    /// <summary>Joins the names, each reduced to one line. A long list ends with a count of the rest, as in "; and 12 more".</summary>
    public static string JoinShortened(IEnumerable<string> names, string separator = "; ")
    {
        string[] all = [.. names];
        return string.Join(separator, all.Take(NamesMax).Select(name => PlainText.Line(name)))
            + (all.Length > NamesMax ? $"; and {all.Length - NamesMax} more" : "");
    }

    /// <summary>Returns the single sentence "<paramref name="what"/>: Ana; Ben.", or an empty sequence if there are no names.</summary>
    public static IEnumerable<string> SentenceIfAny(string what, IEnumerable<string> names) =>
        JoinShortened(names) is { Length: > 0 } listed ? [$"{what}: {listed}."] : [];
}
