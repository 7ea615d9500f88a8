using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds the students whom the instructor has named in a decision, as in 'ana bo', 'Rivera, Ana; Dan Bo' or 'Team 7'.</summary>
internal static class DecidedStudents
{
    /// <summary>Lists the students of a decision, each once.</summary>
    /// <exception cref="InputException">A name is not on the roster, or has two meanings.</exception>
    public static IEnumerable<RosterStudent> Of(Decision decision, Roster roster) =>
        NamesIn(decision.StudentCell, roster).SelectMany(name => StudentsCalled(name, roster, decision.Place)).Distinct();

    // A full name contains spaces or a comma. So a cell that the roster knows is not split, and a cell with a semicolon is split only at
    // semicolons. Any other cell is split at spaces and commas.
    private static string[] NamesIn(string cell, Roster roster)
    {
        if (roster.Knows(cell)) return [cell];
        char[] separators = cell.Contains(';') ? [';'] : [',', ' '];
        return cell.Split(separators, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    private static IReadOnlyList<RosterStudent> StudentsCalled(string name, Roster roster, string place)
    {
        // Without a roster, any name is taken as a login.
        if (roster.Members.Count == 0) return [new RosterStudent(name, name, Email: "", Section: "", Group: "")];

        var withId = StudentsWithId(name, roster);
        // A login is often made from a name that other students have, too. So if the text is somebody's id, it is also read as a name only
        // if a student's name is spelled exactly like it.
        var withName = roster.Index.Find(new Person(name, [])).Rows.Where(member => withId.Count == 0 || member.Name == name);
        (string, IReadOnlyList<RosterStudent>)[] meanings =
        [
            .. withId.Select(member => ("an id of", new[] { member })),
            .. withName.Select(member => ("the name of", new[] { member })),
            .. roster.TeamsCalled(name).Select(team => ("the group of", team)),
        ];
        if (Meaning.Only(place, name, member => member.Label, meanings) is [_, ..] found) return found;

        string hint = Nearest.Hint(name, roster.Members.Select(member => member.Login), "add the student to it, or write 'ignore'");
        throw new InputException($"{place}: '{PlainText.Line(name)}' is not on the roster; {hint}");
    }

    // An exact login comes before all other ids.
    private static IReadOnlyList<RosterStudent> StudentsWithId(string id, Roster roster)
    {
        RosterStudent[] withLogin = [.. roster.Members.Where(member => member.Login == id)];
        return withLogin.Length == 1 ? withLogin : roster.Index.Find(new Person("", [new(IdKind.Any, id)])).Rows;
    }
}
