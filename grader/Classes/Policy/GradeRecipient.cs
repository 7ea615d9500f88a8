namespace Labs.Grader.Classes;

/// <summary>A student who has a row in the gradebook, with the submission that counts for them and any adjustments or excuse.</summary>
/// <remarks>Students and submissions don't correspond one to one: a team shares a submission, and a student may have none. Scores are
/// therefore computed per recipient.</remarks>
/// <param name="Person">The name and all known ids.</param>
/// <param name="Member">The student's entry in the roster; null if there is no roster. Its <c>Rows()</c> also include the student's row in
/// the grade file, the table of grades that was exported from the learning platform.</param>
/// <param name="Submission">The submission that counts for the student; null if none does.</param>
internal sealed record GradeRecipient(Person Person, RosterStudent? Member, ClassSubmission? Submission)
{
    /// <summary>What the instructor must decide before a submission can count for the student; null if nothing is open.</summary>
    public OpenQuestion? Question { get; init; }

    /// <summary>The rows of <c>adjustments.csv</c> that apply to the student.</summary>
    public IReadOnlyList<Adjustment> Adjustments { get; init; } = [];

    /// <summary>The remarks in <c>adjustments.csv</c> that are meant for the student.</summary>
    public IReadOnlyList<Remark> Remarks { get; init; } = [];

    /// <summary>The adjustment that sets the score or excuses the student; null if there is none.</summary>
    public Adjustment? ScoreOverride => Adjustments.FirstOrDefault(adjustment => adjustment.IsOverride);

    /// <summary>A text that says that the student is excused from the lab, and where that is recorded; null if not excused.</summary>
    /// <remarks>A score or an excuse in <c>adjustments.csv</c> takes precedence over the platform's marks.</remarks>
    public string? Excuse
    {
        get
        {
            if (ScoreOverride is { } set)
                return set.Excuses ? set.Fact : null;

            // Canvas also marks a lab as unassigned (N/A) if the student's section has its own assignment. So that mark excuses only a
            // student without work.
            var excused = Member?.Rows().FirstOrDefault(row => row.IsExcused || (row.IsUnassigned && !MayHaveWork));
            return excused is null ? null : $"excused ({excused.Place})";
        }
    }

    /// <summary>Whether the instructor has set the score or excused the student, so that no open question can affect the grade.</summary>
    public bool IsSetOrExcused => ScoreOverride is not null || Excuse is not null;

    /// <summary>The question to ask if the student is excused in a column that may or may not be this lab's; otherwise null.</summary>
    /// <remarks><c>PossibleExcuses</c> are the grade file's cells with a mark such as 'EX' or 'N/A' (unassigned) in such a column. Nothing
    /// is asked if the answer can't matter: the score is set, or the mark is N/A and the student may have work.</remarks>
    public OpenQuestion? QuestionAboutExcuse => (
        from cell in Member?.Rows().SelectMany(row => row.PossibleExcuses) ?? []
        where !IsSetOrExcused && !(MayHaveWork && GradeSheet.IsUnassigned(cell.Value!))
        select new OpenQuestion(QuestionKind.Score, $"{Name} may be excused, because {cell.Problem}", cell.Fix, DecisionRowNames: []))
        .FirstOrDefault();

    /// <summary>The name, for display.</summary>
    public string Name => Member?.Name ?? (Person.Name.Length > 0 ? Person.Name : Submission?.Name ?? "");

    // Whether the student may have handed in more than the starter code. Without a submission, an open question means that a submission may
    // still turn out to be this student's.
    private bool MayHaveWork => Submission?.MayHaveWork ?? Question is not null;

    /// <summary>Whether the student may read a remark: some row gives the student the same text.</summary>
    public bool Gets(Remark remark) => Remarks.Any(own => own.Text == remark.Text);

    /// <summary>Lists a class's students with their adjustments. A submission whose authors are in doubt counts for nobody.</summary>
    /// <exception cref="InputException">An adjustment matches no student, is ambiguous, or contradicts another.</exception>
    public static IReadOnlyList<GradeRecipient> All(Authorship authorship, AdjustmentFile adjustments)
    {
        var withKnownAuthors = authorship.Submissions.Where(submission => authorship.QuestionAbout(submission.Name) is null);
        GradeRecipient[] all =
        [
            .. withKnownAuthors.SelectMany(submission => AuthorsOf(submission, [.. authorship.WinningClaimsOf(submission)])),
            .. authorship.StudentsWithoutWork.Select(student =>
                new GradeRecipient(student.Member.Person, student.Member, Submission: null) { Question = student.Question }),
        ];
        return new AdjustmentMatcher(all, authorship, adjustments).AddAdjustments();
    }

    // Each claim links the submission to one student on the roster (Member) for whom it counts. Its Author holds the name and ids that the
    // download gives for that student. Author is null if the student was matched in another way, such as through a teammate.
    private static IEnumerable<GradeRecipient> AuthorsOf(ClassSubmission submission, Claim[] claims)
    {
        // Without a roster, only the download names the authors.
        if (claims.Length == 0)
            return submission.Authors.Select(author => new GradeRecipient(author, Member: null, submission));

        // Add the platform's own ids from the download. The grade file identifies students by them, and the roster may lack them.
        return
            from claim in claims
            let platformIds = claim.Author?.Ids.Where(id => id.IsOfPlatform) ?? []
            select new GradeRecipient(claim.Member.Person.MergeWith(new Person("", [.. platformIds])), claim.Member, submission);
    }
}
