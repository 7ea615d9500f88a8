namespace Labs.Grader.Classes;

/// <summary>Turns the cases in which matching could not pair students with submissions into questions for the instructor.</summary>
/// <remarks>
/// <para>A <see cref="Claim"/> is a reason why a submission may count for a student, and <see cref="ClassClaims"/> has already weighed each
/// student's claims in a <see cref="ClaimContest"/>. This class asks about three things, in this order: students with competing claims or
/// only an uncertain claim, submissions that count for nobody, and students without any claim. The order matters, because the last step
/// depends on the first two, and because each student and each submission is linked only to the first question about it.</para>
/// <para>A submission is <i>held back</i> if a question of the first two kinds names it, and it counts for nobody yet. A held-back
/// submission is <i>unmatched</i> if it may contain work, but has no certain author. For example, the folder 'Ana María Rivera' is
/// unmatched if it is only guessed to be Ana Rivera's, and so is 'final-version', which names no student at all.</para>
/// </remarks>
internal sealed class UnclearAuthors
{
    private readonly ClassClaims _claims;
    private readonly List<OpenQuestion> _questions = [];
    private readonly Dictionary<string, OpenQuestion> _heldBack = [];
    private readonly Dictionary<string, string> _needless = [];

    public UnclearAuthors(ClassClaims claims, IReadOnlyList<ClassSubmission> submissions, bool hasRoster)
    {
        _claims = claims;
        foreach (var question in AuthorQuestions.AboutContests(claims.Contests)) AskAndHoldBack(question);
        foreach (var unused in UnusedAmong(submissions)) DropOrAskAbout(unused, hasRoster);

        var unmatched = submissions.Where(IsUnmatched).ToList();
        HasUnmatchedWork = unmatched.Count > 0;
        WorkOfStranger = unmatched.Find(submission => !claims.DirectBySubmission.Contains(submission.Name));

        // An enrolled student without any claim seems to have submitted nothing. But unmatched work may be that student's, so questions
        // about absent students wait until the instructor has assigned all such work.
        var absent = claims.Contests.Where(contest => contest is { Finalists: [], Member.IsEnrolled: true })
            .Select(contest => contest.Member).ToList();
        if (!HasUnmatchedWork) AskAboutAbsent(absent);
        StudentsWithoutWork = ListStudentsWithoutWork(absent);
    }

    public IReadOnlyList<OpenQuestion> Questions => _questions;

    /// <summary>Maps the name of each held-back submission to the first question about it.</summary>
    public IReadOnlyDictionary<string, OpenQuestion> HeldBack => _heldBack;

    /// <summary>Maps the name of each submission that needs neither a grade nor a question to the reason.</summary>
    public IReadOnlyDictionary<string, string> Needless => _needless;

    /// <summary>Whether some work has no certain author, and so may belong to any student who seems to have submitted nothing.</summary>
    public bool HasUnmatchedWork { get; }

    /// <summary>The first unmatched submission that names no student at all, and so may be anybody's; null if there is none.</summary>
    public ClassSubmission? WorkOfStranger { get; }

    /// <summary>The students for whom no submission counts yet, each with the first question about the student, if any.</summary>
    public IReadOnlyList<(RosterStudent Member, OpenQuestion? Question)> StudentsWithoutWork { get; }

    // Returns the submissions that are neither dropped nor a finalist in any contest, so that they neither count for a student nor appear
    // in a question about a student.
    private List<ClassSubmission> UnusedAmong(IEnumerable<ClassSubmission> submissions)
    {
        var finalists = _claims.Contests.SelectMany(contest => contest.Finalists).Select(claim => claim.Submission.Name);
        return [.. submissions.ExceptBy(finalists.Concat(_claims.Dropped.Keys), submission => submission.Name)];
    }

    // Without a roster, it is normal that a submission matches no student. The submission then counts under its own name, and raises a
    // question only if the import had a doubt about it, such as an ambiguous file name.
    private void DropOrAskAbout(ClassSubmission unused, bool hasRoster)
    {
        if (!unused.MayHaveWork && HasCertainAuthor(unused))
            _needless[unused.Name] = "it contains no work, and the student or the team has another submission";
        else if (hasRoster || unused.Doubt is not null)
            AskAndHoldBack(AuthorQuestions.AboutUnused(unused, [.. _claims.DirectBySubmission[unused.Name]]));
    }

    private void AskAndHoldBack(OpenQuestion question)
    {
        _questions.Add(question);
        foreach (string submission in question.DecisionRowNames.Where(name => !_claims.WinnersBySubmission.Contains(name)))
            _heldBack.TryAdd(submission, question);
    }

    // Submitting nothing is normally no reason to ask. The exceptions are students who may be in a team that the roster doesn't list, and
    // students for whom the roster has a submission time, which suggests that the download is incomplete.
    private void AskAboutAbsent(List<RosterStudent> absent)
    {
        var question = _claims.Teams.QuestionAboutUnlistedTeams(absent) ?? AuthorQuestions.AboutMissingFiles(absent);
        if (question is not null) _questions.Add(question);
    }

    private bool HasCertainAuthor(ClassSubmission submission) => _claims.DirectBySubmission[submission.Name].Any(claim => claim.IsCertain);

    private bool IsUnmatched(ClassSubmission submission) =>
        _heldBack.ContainsKey(submission.Name) && submission.MayHaveWork && !HasCertainAuthor(submission);

    // DistinctBy keeps each student's first entry, so the entries without a question must come last.
    private List<(RosterStudent Member, OpenQuestion? Question)> ListStudentsWithoutWork(List<RosterStudent> absent)
    {
        List<(RosterStudent Member, OpenQuestion? Question)> students = [];
        foreach (var question in _questions)
            students.AddRange((question.Members ?? []).Select(member => (member, (OpenQuestion?)question)));
        students.AddRange(absent.Select(member => (member, (OpenQuestion?)null)));
        return [.. students.DistinctBy(student => student.Member.Login)];
    }
}
