using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Resolves a name that the instructor wrote in a file of decisions or score adjustments, and refuses it if it is
/// ambiguous.</summary>
/// <remarks>A name such as 'lee' may be one student's login, another's name, and the name of a team. Preferring one interpretation could
/// change the wrong student's grade, so all interpretations that match anyone must agree.</remarks>
internal static class NameResolver
{
    /// <summary>Returns the students on whom all matching interpretations agree; empty if no interpretation matches.</summary>
    /// <param name="place">The file and line of the name, for the error message.</param>
    /// <param name="label">Returns a student's name, for the error message.</param>
    /// <param name="meanings">The interpretations. Each has a phrase for the error message, such as "the group of", and the students that
    /// it matches, if any.</param>
    /// <exception cref="InputException">Two interpretations match different students.</exception>
    public static IReadOnlyList<T> ResolveUnambiguous<T>(
        string place, string name, Func<T, string> label, IEnumerable<(string What, IReadOnlyList<T> Students)> meanings)
    {
        var matching = meanings.Where(meaning => meaning.Students.Count > 0).ToList();
        if (matching is not [var first, ..]) return [];
        int conflictIndex = matching.FindIndex(meaning => !meaning.Students.ToHashSet().SetEquals(first.Students));
        if (conflictIndex < 0) return first.Students;
        var (what, others) = matching[conflictIndex];
        throw new InputException(
            $"{place}: '{PlainText.Line(name)}' is {first.What} {NameList.JoinShortened(first.Students.Select(label), " and ")}, but also "
            + $"{what} {NameList.JoinShortened(others.Select(label), " and ")}; write the login, address or full name of each student that you mean");
    }
}
