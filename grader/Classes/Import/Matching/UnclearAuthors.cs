namespace Labs.Grader.Classes;

/// <summary>Turns the cases in which matching could not pair students with submissions into questions for the instructor.</summary>
/// <remarks>
/// <para>A <see cref="Claim"/> is a reason why a submission may count for a student. It is <i>direct</i> if the submission itself names the
/// student, and not just a teammate. Each student's claims have already been narrowed down to <i>finalists</i> in a
/// <see cref="ClaimContest"/>. A lone finalist that is certain is the <i>winner</i>, and gives points. This class asks, in this order,
/// about:</para>
/// <list type="number">
/// <item>students who have finalists, but no winner;</item>
/// <item>submissions that are nobody's finalist;</item>
/// <item>students without any claim.</item>
/// </list>
/// <para>Keep that order: step 3 depends on the others, and each student and submission is linked only to the first question about
/// it.</para>
/// <para>A submission is <i>held back</i> if step 1 or 2 asks about it, and it counts for nobody yet. A held-back submission is
/// <i>unmatched</i> if it may contain work, but has no certain author. Examples are a folder 'Ana María Rivera' that is only guessed to be
/// Ana Rivera's, and 'final-version', which names no student at all.</para>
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

    // Returns the submissions that are no student's finalist, except for those that ClassClaims has already dropped, for example because
    // the instructor has chosen another submission.
    private List<ClassSubmission> UnusedAmong(IEnumerable<ClassSubmission> submissions)
    {
        var finalists = _claims.Contests.SelectMany(contest => contest.Finalists).Select(claim => claim.Submission.Name);
        return [.. submissions.ExceptBy(finalists.Concat(_claims.Dropped.Keys), submission => submission.Name)];
    }

    private void DropOrAskAbout(ClassSubmission unused, bool hasRoster)
    {
        // Drop a known author's submission if it has no sources, or only the starter code. Ask about any other submission. Without a
        // roster, however, it is normal to match no student. The submission then counts under its own name, unless it has a Doubt, such as
        // an ambiguous file name.
        if (!unused.MayHaveWork && HasCertainAuthor(unused))
            _needless[unused.Name] = "it contains no work, and the student or the team has another submission";
        else if (hasRoster || unused.Doubt is not null)
            AskAndHoldBack(AuthorQuestions.AboutUnused(unused, [.. _claims.DirectBySubmission[unused.Name]]));
    }

    private void AskAndHoldBack(OpenQuestion question)
    {
        _questions.Add(question);
        // DecisionRowNames lists the submissions that the question is about.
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
        // A question's Members are the students whose scores wait for the answer.
        foreach (var question in _questions)
            students.AddRange((question.Members ?? []).Select(member => (member, (OpenQuestion?)question)));
        students.AddRange(absent.Select(member => (member, (OpenQuestion?)null)));
        return [.. students.DistinctBy(student => student.Member.Login)];
    }
}
