namespace Labs.Grader.Classes;

/// <summary>Finds the students whom each row of <c>adjustments.csv</c> is about.</summary>
/// <remarks>A row's column <c>student</c> may have an id, a student's name, a group or a submission. If the text is several of these, all
/// must stand for the same students. For example, <c>lee</c> is refused if it is one student's login, and also the name of a group
/// with other members.</remarks>
internal sealed class AdjustmentMatcher(Recipient[] recipients, Authorship authorship, AdjustmentFile file)
{
    private PersonIndex<Recipient> Index => field ??= new(recipients, recipient => recipient.Person);

    /// <summary>Returns the recipients with their adjustments. One that sets the score comes before those that add to it.</summary>
    /// <exception cref="InputException">A row fits no student, has several meanings, or contradicts another row.</exception>
    public IReadOnlyList<Recipient> AddAdjustments()
    {
        // A row without a student changes the points of a scenario, and Rubric applies it.
        var rowsOf = file.Rows.Where(row => row.Student.Length > 0)
            .SelectMany(StudentsOf, (row, recipient) => (Row: row, Recipient: recipient))
            .ToLookup(match => match.Recipient, match => match.Row);
        foreach (var rows in rowsOf)
        {
            if (rows.Where(row => row.IsOverride).ToArray() is [var first, var second, ..])
                throw file.Wrong(second.Line, $"line {first.Line} already sets the score of {rows.Key.Name}; keep one of them");
        }

        return [.. recipients.Select(recipient => recipient with { Adjustments = [.. rowsOf[recipient].OrderBy(row => !row.IsOverride)] })];
    }

    private static bool IsSame(string text, string? name) => text.Equals(name, StringComparison.OrdinalIgnoreCase);

    private IReadOnlyList<Recipient> StudentsOf(Adjustment row)
    {
        string place = $"{file.Path}, line {row.Line}";
        var students = Meaning.Only(place, row.Student, student => student.Member?.Label ?? student.Name, MeaningsOf(row.Student));
        return students.Count > 0 ? students : throw Unknown(row);
    }

    // Each meaning has the words for a message, and the students for whom the text then stands.
    private List<(string What, IReadOnlyList<Recipient> Students)> MeaningsOf(string text)
    {
        var withId = CertainMatches(new Person("", [new(IdKind.Any, text)]));
        // If the text is an id, a name must be spelled exactly like it to be a second meaning.
        var withName = CertainMatches(new Person(text, [])).Where(student => withId.Count == 0 || IsSame(text, student.Name));
        List<(string What, IReadOnlyList<Recipient> Students)> meanings =
        [
            .. withId.Select(student => ("an id of", new[] { student })),
            .. withName.Select(student => ("the name of", new[] { student })),
            .. authorship.Roster.TeamsCalled(text).Select(team => ("the group of", RecipientsIn(team))),
        ];

        // A submission that is named after one of its authors, or after their group, is not a second meaning of that name.
        var authors = Array.FindAll(recipients, student => IsSame(text, student.Submission?.Name));
        bool isNamedAfterAuthor = meanings.SelectMany(meaning => meaning.Students).Intersect(authors).Any();
        if (!isNamedAfterAuthor) meanings.Add(("the submission of", authors));
        return meanings;
    }

    private IReadOnlyList<Recipient> CertainMatches(Person person) => Index.Find(person) is { Doubt: null } match ? match.Rows : [];

    private Recipient[] RecipientsIn(IEnumerable<RosterStudent> team) =>
        Array.FindAll(recipients, student => team.Any(member => member.Login == student.Member?.Login));

    private InputException Unknown(Adjustment row)
    {
        if (authorship.Submissions.Any(submission => IsSame(row.Student, submission.Name)))
            return file.Wrong(row.Line, $"the submission '{row.Student}' counts for no student yet; write the student's login");

        var known = recipients.Select(student => student.Member?.Login ?? student.Submission?.Name).OfType<string>().Distinct();
        string hint = Nearest.Hint(row.Student, known, "write the student's login");
        return file.Wrong(row.Line, $"'{row.Student}' is not exactly one student, group or submission; {hint}");
    }
}
