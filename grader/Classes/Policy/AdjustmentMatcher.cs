namespace Labs.Grader.Classes;

/// <summary>Works out which students each row of <c>adjustments.csv</c> refers to, and attaches the row to those students.</summary>
/// <remarks>The instructor may fill the column <c>student</c> with an id (such as a login or an email address), a full name, a group or the
/// name of a submission. All four interpretations are tried, and those that match must agree on the students, so that points never go to
/// the wrong person. For example, <c>lee</c> is rejected if it is both a student's login and the name of a group with other
/// members.</remarks>
/// <param name="recipients">The students of the gradebook, without adjustments so far.</param>
/// <param name="authorship">The roster and the submissions, including those whose authors are not settled yet.</param>
internal sealed class AdjustmentMatcher(GradeRecipient[] recipients, Authorship authorship, AdjustmentFile file)
{
    private PersonIndex<GradeRecipient> Index => field ??= new(recipients, recipient => recipient.Person);

    /// <summary>Returns the recipients with their adjustments and remarks. A row that sets the score comes first.</summary>
    /// <exception cref="InputException">A row matches no student, is ambiguous, or sets a score that another row already sets.</exception>
    public IReadOnlyList<GradeRecipient> AddAdjustments()
    {
        // A row without a student changes the points of a scenario, and Rubric applies it.
        var rowsOf = file.Rows.Where(row => row.Student.Length > 0)
            .SelectMany(row => StudentsOf(row.Student, row.Line), (row, recipient) => (Row: row, Recipient: recipient))
            .ToLookup(match => match.Recipient, match => match.Row);
        foreach (var rows in rowsOf)
        {
            // IsOverride means that the row sets the score or excuses the student, rather than adding points.
            if (rows.Where(row => row.IsOverride).ToArray() is [var first, var second, ..])
                throw file.ErrorAt(second.Line, $"line {first.Line} already sets the score of {rows.Key.Name}; keep one of them");
        }

        var remarksOf = file.Remarks
            .SelectMany(remark => StudentsOf(remark.Student, remark.Line), (remark, recipient) => (Remark: remark, Recipient: recipient))
            .ToLookup(match => match.Recipient, match => match.Remark);
        return
        [
            .. recipients.Select(recipient => recipient with
            {
                Adjustments = [.. rowsOf[recipient].OrderBy(row => !row.IsOverride)],
                Remarks = [.. remarksOf[recipient]],
            }),
        ];
    }

    private static bool IsSameName(string text, string? name) => text.Equals(name, StringComparison.OrdinalIgnoreCase);

    private IReadOnlyList<GradeRecipient> StudentsOf(string name, int line)
    {
        string place = $"{file.Path}, line {line}";
        // ResolveUnambiguous ignores interpretations without students, and throws if the remaining ones disagree. Member is the student's
        // entry in the roster, or null if there is no roster.
        var students = NameResolver.ResolveUnambiguous(place, name, student => student.Member?.Label ?? student.Name, MeaningsOf(name));
        return students.Count > 0 ? students : throw UnknownNameError(name, line);
    }

    // Lists each interpretation of the text with the students that it selects. "What" describes it in the error about an ambiguity.
    private List<(string What, IReadOnlyList<GradeRecipient> Students)> MeaningsOf(string text)
    {
        var printed = authorship.Roster.Printed;
        if (printed.WithLabel(text) is { } labeled) return [("the name of", RecipientsIn([labeled]))];

        // Search once for a person with only this id, of any kind, and once for a person with only this name.
        var withId = CertainMatches(new Person("", [new(IdKind.Any, text)]));
        // Names are normally matched loosely. But if the text is also an id, a name competes with it only if it differs at most in case.
        var withName = CertainMatches(new Person(text, [])).Where(student => withId.Count == 0 || IsSameName(text, student.Name));
        List<(string What, IReadOnlyList<GradeRecipient> Students)> meanings =
        [
            .. withId.Select(student => ("an id of", new[] { student })),
            .. withName.Select(student => ("the name of", new[] { student })),
            // Usually one team, but the Monday and Tuesday sections may each have a 'Team 1'.
            .. authorship.Roster.TeamsCalled(text).Select(team => ("the group of", RecipientsIn(team))),
        ];

        // A submission is often named after an author or the group. If "ana" is a login and also the name of the submission that Ana shares
        // with Ben, it means only Ana, and is not ambiguous.
        var authors = Array.FindAll(recipients, student => IsSameName(text, student.Submission?.Name));
        bool isNamedAfterAuthor = meanings.SelectMany(meaning => meaning.Students).Intersect(authors).Any();
        if (!isNamedAfterAuthor) meanings.Add(("the submission of", authors));
        return meanings.Exists(meaning => meaning.Students.Count > 0)
            ? meanings
            : [.. printed.WithName(text).Select(student => ("the name of", RecipientsIn([student])))];
    }

    // A match with a Doubt is only a guess, and is discarded. Several students may still match, such as two with the same name.
    private IReadOnlyList<GradeRecipient> CertainMatches(Person person) => Index.Find(person) is { Doubt: null } match
        ? match.Candidates
        : [];

    private GradeRecipient[] RecipientsIn(IEnumerable<RosterStudent> team) =>
        Array.FindAll(recipients, student => team.Any(member => member.Login == student.Member?.Login));

    private InputException UnknownNameError(string name, int line)
    {
        // The submission exists but has no recipients, because its authors are not settled.
        if (authorship.Submissions.Any(submission => IsSameName(name, submission.Name)))
            return file.ErrorAt(line, $"the submission '{name}' counts for no student yet; write the student's login");

        var known = recipients.Select(student => student.Member?.Login ?? student.Submission?.Name).OfType<string>().Distinct();
        string hint = DidYouMean.Hint(name, known, "write the student's login");
        return file.ErrorAt(line, $"'{name}' is not exactly one student, group or submission; {hint}");
    }
}
