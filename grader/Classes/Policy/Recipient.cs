namespace Labs.Grader.Classes;

/// <summary>A student who has a line in the gradebook.</summary>
/// <param name="Person">The name and all known ids.</param>
/// <param name="Member">The student's row of the roster; null if there is no roster.</param>
/// <param name="Submission">The submission that counts for the student; null if none does.</param>
internal sealed record Recipient(Person Person, RosterStudent? Member, ClassSubmission? Submission)
{
    /// <summary>What the instructor must decide before a submission can count for the student; null for most.</summary>
    public OpenQuestion? Question { get; init; }

    /// <summary>The instructor's changes of the student's score.</summary>
    public IReadOnlyList<Adjustment> Adjustments { get; init; } = [];

    /// <summary>The adjustment that sets the score or excuses the student; null if there is none.</summary>
    public Adjustment? ScoreOverride => Adjustments.FirstOrDefault(adjustment => adjustment.IsOverride);

    /// <summary>The words that excuse the student from the lab, with their source; null for most. An adjustment comes first.</summary>
    public string? Excuse
    {
        get
        {
            if (ScoreOverride is { } set)
                return set.Excuses ? set.Fact : null;

            var excused = Member?.Rows().FirstOrDefault(row => row.IsExcused || (row.IsUnassigned && !MayHaveWork));
            return excused is null ? null : $"excused ({excused.Place})";
        }
    }

    /// <summary>Whether the instructor has set the score or excused the student, so that no question matters.</summary>
    public bool IsSet => ScoreOverride is not null || Excuse is not null;

    /// <summary>The question about a mark that excuses the student from what may be the lab; null for most.</summary>
    public OpenQuestion? QuestionAboutExcuse => (
        from cell in Member?.Rows().SelectMany(row => row.PossibleExcuses) ?? []
        where !IsSet && !(MayHaveWork && GradeSheet.IsUnassigned(cell.Value!))
        select new OpenQuestion(QuestionKind.Score, $"{Name} may be excused, because {cell.Problem}", cell.Fix, [])).FirstOrDefault();

    /// <summary>The name, for display.</summary>
    public string Name => Member?.Name ?? (Person.Name.Length > 0 ? Person.Name : Submission?.Name ?? "");

    private bool MayHaveWork => Submission?.MayHaveWork ?? Question is not null;

    /// <summary>Lists all students of a class, each with the instructor's changes.</summary>
    /// <exception cref="InputException">A change fits no student or several, or contradicts another.</exception>
    public static IReadOnlyList<Recipient> All(Authorship authorship, AdjustmentFile adjustments)
    {
        var withKnownAuthors = authorship.Submissions.Where(submission => authorship.QuestionAbout(submission.Name) is null);
        Recipient[] all =
        [
            .. withKnownAuthors.SelectMany(submission => AuthorsOf(submission, [.. authorship.WinningClaimsOf(submission)])),
            .. authorship.StudentsWithoutWork.Select(student =>
                new Recipient(student.Member.Person, student.Member, Submission: null) { Question = student.Question }),
        ];
        return new AdjustmentMatcher(all, authorship, adjustments).AddAdjustments();
    }

    private static IEnumerable<Recipient> AuthorsOf(ClassSubmission submission, Claim[] claims)
    {
        // Without a roster, only the download names the authors.
        if (claims.Length == 0)
            return submission.Authors.Select(author => new Recipient(author, Member: null, submission));

        // The platform's grade file needs the platform's own ids, which the roster may lack.
        return
            from claim in claims
            let platformIds = claim.Author?.Ids.Where(id => id.IsOfPlatform) ?? []
            select new Recipient(claim.Member.Person.With(new Person("", [.. platformIds])), claim.Member, submission);
    }
}
