namespace Labs.Grader.Classes;

/// <summary>A student who has a line in the gradebook.</summary>
/// <param name="Person">The name and all known ids.</param>
/// <param name="Member">The student's row of the roster; null if there is no roster.</param>
/// <param name="Submission">The submission that counts for the student; null if none does.</param>
internal sealed record Recipient(Person Person, RosterStudent? Member, ClassSubmission? Submission)
{
    /// <summary>The case that must be decided before a submission can count; null if there is none.</summary>
    public UnresolvedCase? Case { get; init; }

    /// <summary>The instructor's changes of the student's score.</summary>
    public IReadOnlyList<Adjustment> Adjustments { get; init; } = [];

    /// <summary>Whether the instructor has set the score, so that no question matters for it.</summary>
    public bool IsSet => Adjustments.Any(one => one.IsOverride);

    /// <summary>The name, for display.</summary>
    public string Name => Member?.Name ?? (Person.Name.Length > 0 ? Person.Name : Submission?.Name ?? "");

    /// <summary>Lists all students of a class, each with the instructor's changes.</summary>
    /// <exception cref="InputException">A change fits no student or several, or contradicts another.</exception>
    public static IReadOnlyList<Recipient> All(Authorship authorship, AdjustmentFile adjustments)
    {
        var submissions = authorship.Submissions;
        Recipient[] all =
        [
            .. submissions.Where(submission => authorship.CaseOf(submission) is null).SelectMany(submission => Of(authorship, submission)),
            .. authorship.Waiting.Select(one => new Recipient(one.Member.Person, one.Member, Submission: null) { Case = one.Case }),
            .. authorship.WithoutSubmission.Select(member => new Recipient(member.Person, member, Submission: null)),
        ];
        Adjustment[] rows = [.. adjustments.Rows.Where(row => row.Student.Length > 0)];
        if (rows.Length == 0) return all;
        var index = new PersonIndex<Recipient>(all, recipient => recipient.Person);
        var changes = rows.SelectMany(Find, (row, recipient) => (Row: row, Recipient: recipient))
            .ToLookup(one => one.Recipient, one => one.Row);
        foreach (var own in changes)
        {
            if (own.Where(row => row.IsOverride).ToArray() is [var first, var second, ..])
                throw adjustments.Wrong(second.Line, $"line {first.Line} already sets the score of {own.Key.Name}; keep one of them");
        }

        return [.. all.Select(recipient => recipient with { Adjustments = [.. changes[recipient].OrderBy(row => !row.IsOverride)] })];

        IReadOnlyList<Recipient> Find(Adjustment row)
        {
            if (index.Find(new Person("", [new(IdKind.Any, row.Student)])) is { IsCertain: true } byId) return byId.Rows;
            if (all.Where(one => Is(one.Submission?.Name, row)).ToArray() is [_, ..] authors) return authors;
            if (all.Where(one => Is(one.Member?.Group, row)).ToArray() is [_, ..] group) return group;
            if (index.Find(new Person(row.Student, [])) is { IsCertain: true } byName) return byName.Rows;
            if (submissions.Any(submission => Is(submission.Name, row)))
                throw adjustments.Wrong(row.Line, $"the submission '{row.Student}' counts for no student yet; write the student's login");
            var known = all.Select(one => one.Member?.Login ?? one.Submission?.Name).OfType<string>().Distinct();
            throw adjustments.Wrong(
                row.Line, $"'{row.Student}' is not exactly one student, group or submission; {Nearest.Hint(row.Student, known, "write the student's login")}");
        }
    }

    private static IEnumerable<Recipient> Of(Authorship authorship, ClassSubmission submission)
    {
        var members = authorship.Of(submission);
        var people = authorship.PeopleOf(submission);
        return people.Select((person, i) => new Recipient(person, members.Count == people.Count ? members[i] : null, submission));
    }

    private static bool Is(string? name, Adjustment row) => row.Student.Equals(name, StringComparison.OrdinalIgnoreCase);
}
