using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Translates the <c>student</c> cell of <c>decisions.csv</c>, in which the instructor says whose work a submission is, into
/// students on the roster.</summary>
/// <remarks>The cell is free text, such as 'ana bo', 'Rivera, Ana; Dan Bo' or 'Team 7'. It is split into names, and each name is looked up
/// as an id, as a student's name and as a group's name. If these lookups find different students, the name is rejected, because a wrong
/// guess would give the points to the wrong student.</remarks>
internal static class DecidedStudents
{
    /// <summary>Lists the students that a decision names, without duplicates.</summary>
    /// <exception cref="InputException">A name is not on the roster, or is ambiguous.</exception>
    /// <param name="submissions">The class's submissions. Without a roster, Labs calls the students by their names.</param>
    public static IEnumerable<RosterStudent> Resolve(Decision decision, Roster roster, IEnumerable<ClassSubmission> submissions)
    {
        return NamesIn(decision.StudentCell, IsKnown).SelectMany(name => StudentsCalled(name, roster, decision.Place)).Distinct();

        bool IsKnown(string name) => roster.Members.Count == 0
            ? submissions.Any(submission => submission.Name == name || submission.Authors.Any(author => author.Name == name))
            : roster.Knows(name) || roster.Printed.WithLabel(name) is not null || roster.Printed.WithName(name).Count > 0;
    }

    // Spaces and commas may separate names, but they also occur within a name, as in 'Rivera, Ana'. So a cell that is a known name as a
    // whole is not split, and a cell with a semicolon is split only at semicolons. Any other cell is split at its commas, and also at its
    // spaces unless each piece is known.
    private static string[] NamesIn(string cell, Func<string, bool> isKnown)
    {
        if (isKnown(cell)) return [cell];
        if (cell.Contains(';')) return Split(';');
        return Split(',').All(isKnown) ? Split(',') : Split(',', ' ');

        string[] Split(params char[] separators) =>
            cell.Split(separators, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    // Returns one student, or the members of a group. "place" is the file and line, for error messages.
    private static IReadOnlyList<RosterStudent> StudentsCalled(string name, Roster roster, string place)
    {
        // Without a roster, any name is taken as a login.
        if (roster.Members.Count == 0) return [new RosterStudent(name, name, Email: "", Section: "", Group: "")];

        if (roster.Printed.WithLabel(name) is { } labeled) return [labeled];

        var withId = StudentsWithId(name, roster);
        // Names are compared loosely, and a login is often derived from a name that other students have too. Such a login must stay usable.
        // So if the text is somebody's id, it matches only a name that is spelled exactly like it.
        var withName = roster.Index.Find(new Person(name, [])).Candidates.Where(member => withId.Count == 0 || member.Name == name);
        // TeamsCalled returns several teams if several sections each have a team of this name.
        (string What, IReadOnlyList<RosterStudent> Students)[] meanings =
        [
            .. withId.Select(member => ("an id of", new[] { member })),
            .. withName.Select(member => ("the name of", new[] { member })),
            .. roster.TeamsCalled(name).Select(team => ("the group of", team)),
        ];
        if (meanings.All(meaning => meaning.Students.Count == 0))
            meanings = [.. roster.Printed.WithName(name).Select(member => ("the name of", new[] { member }))];
        // NameResolver.ResolveUnambiguous throws if two meanings stand for different students, and uses the phrases above in its message.
        if (NameResolver.ResolveUnambiguous(place, name, member => member.Label, meanings) is [_, ..] found) return found;

        string hint = DidYouMean.Hint(name, roster.Members.Select(member => member.Login), "add the student to it, or write 'ignore'");
        throw new InputException($"{place}: '{PlainText.Line(name)}' is not on the roster; {hint}");
    }

    // An exact login takes precedence. Otherwise any kind of id may match, such as an e-mail address or a student number.
    private static IReadOnlyList<RosterStudent> StudentsWithId(string id, Roster roster)
    {
        RosterStudent[] withLogin = [.. roster.Members.Where(member => member.Login == id)];
        return withLogin.Length == 1 ? withLogin : roster.Index.Find(new Person("", [new(IdKind.Any, id)])).Candidates;
    }
}
