using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds the students whom the instructor means by a name in a decision or an adjustment.</summary>
internal static class Meaning
{
    /// <summary>Returns the students of the only meaning that a name has; none if it has no meaning.</summary>
    /// <param name="place">The file and the line, for messages.</param>
    /// <param name="label">Returns a student's name, for messages.</param>
    /// <param name="meanings">What the name may be, such as "the group of", each with the students that it then stands for.</param>
    /// <exception cref="InputException">Two meanings stand for different students.</exception>
    public static IReadOnlyList<T> Only<T>(
        string place, string name, Func<T, string> label, IEnumerable<(string What, IReadOnlyList<T> Students)> meanings)
    {
        var found = meanings.Where(one => one.Students.Count > 0).ToList();
        if (found is not [var first, ..]) return [];
        int rival = found.FindIndex(one => !one.Students.ToHashSet().SetEquals(first.Students));
        if (rival < 0) return first.Students;
        var (what, others) = found[rival];
        throw new InputException(
            $"{place}: '{PlainText.Line(name)}' is {first.What} {NameList.Of(first.Students.Select(label), " and ")}, but also "
            + $"{what} {NameList.Of(others.Select(label), " and ")}; write the login, address or full name of each student that you mean");
    }
}
