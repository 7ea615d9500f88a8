namespace Labs.Grader.Classes;

/// <summary>Finds the submissions and the students that the contests of <see cref="ClassClaims"/> leave open, and asks about
/// them.</summary>
/// <remarks>
/// <para>There are three kinds of question, in this order: about a student with several claims or an uncertain one, about a submission that
/// counts for nobody, and about students without any claim.</para>
/// <para>A question <i>holds back</i> those of its submissions that count for nobody yet. Such a submission is <i>unmatched</i> if it may
/// have work, and has no certain author. For example, the folder 'Ana María Rivera' is unmatched if it is only guessed to be Ana Rivera's,
/// and so is 'final-version', which names no student at all.</para>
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

        // An enrolled student without any claim is absent. Unmatched work may be theirs, so the question about them must wait.
        var absent = claims.Contests.Where(contest => contest is { Finalists: [], Member.IsEnrolled: true })
            .Select(contest => contest.Member).ToList();
        if (!HasUnmatchedWork) AskAboutAbsent(absent);
        StudentsWithoutWork = ListStudentsWithoutWork(absent);
    }

    public IReadOnlyList<OpenQuestion> Questions => _questions;

    /// <summary>The names of the submissions that are held back, each with its first question.</summary>
    public IReadOnlyDictionary<string, OpenQuestion> HeldBack => _heldBack;

    /// <summary>The names of the submissions that need neither a grade nor a question, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Needless => _needless;

    /// <summary>Whether a submission's author is unknown, so that it may be that of any student without one.</summary>
    public bool HasUnmatchedWork { get; }

    /// <summary>The first unmatched submission that names no student at all, and so may be anybody's; null if there is none.</summary>
    public ClassSubmission? WorkOfStranger { get; }

    /// <summary>The students for whom no submission counts, each with the first question that they wait for, if any.</summary>
    public IReadOnlyList<(RosterStudent Member, OpenQuestion? Question)> StudentsWithoutWork { get; }

    // The submissions that count for nobody, and that no student waits for.
    private List<ClassSubmission> UnusedAmong(IEnumerable<ClassSubmission> submissions)
    {
        var finalists = _claims.Contests.SelectMany(contest => contest.Finalists).Select(claim => claim.Submission.Name);
        return [.. submissions.ExceptBy(finalists.Concat(_claims.Dropped.Keys), submission => submission.Name)];
    }

    // Without a roster, it is normal that a submission fits no student. It then counts under its own name.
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
        foreach (string submission in question.Rows.Where(name => !_claims.WinnersBySubmission.Contains(name)))
            _heldBack.TryAdd(submission, question);
    }

    // Absent students raise a question only if they may be in an unlisted team, or if the roster has a time for them.
    private void AskAboutAbsent(List<RosterStudent> absent)
    {
        var question = _claims.Teams.QuestionAboutUnlistedTeams(absent) ?? AuthorQuestions.AboutMissingFiles(absent);
        if (question is not null) _questions.Add(question);
    }

    private bool HasCertainAuthor(ClassSubmission submission) => _claims.DirectBySubmission[submission.Name].Any(claim => claim.IsCertain);

    private bool IsUnmatched(ClassSubmission submission) =>
        _heldBack.ContainsKey(submission.Name) && submission.MayHaveWork && !HasCertainAuthor(submission);

    private List<(RosterStudent Member, OpenQuestion? Question)> ListStudentsWithoutWork(List<RosterStudent> absent)
    {
        List<(RosterStudent Member, OpenQuestion? Question)> students = [];
        foreach (var question in _questions)
            students.AddRange((question.Members ?? []).Select(member => (member, (OpenQuestion?)question)));
        students.AddRange(absent.Select(member => (member, (OpenQuestion?)null)));
        return [.. students.DistinctBy(student => student.Member.Login)];
    }
}
