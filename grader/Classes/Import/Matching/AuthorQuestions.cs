namespace Labs.Grader.Classes;

/// <summary>Words the questions that the instructor must answer when it is unclear which students get a submission's points.</summary>
/// <remarks>
/// <para>Each question states the problem and how to fix it. It may also name the submissions that get a row in <c>decisions.csv</c>, where
/// the instructor answers, and the students whose scores wait for the answer.</para>
/// <para>The evidence comes as <see cref="Claim"/>s, each a reason why a submission may count for a student. A student's
/// <see cref="ClaimContest"/> narrows them down to <i>finalists</i>, and is <i>open</i> if several remain, or if the only finalist is
/// uncertain.</para>
/// </remarks>
internal static class AuthorQuestions
{
    /// <summary>The advice for the instructor when a student has several submissions.</summary>
    public const string HowToChoose = $"in {Decisions.FileName}, write 'counts' beside the one that counts, or the logins of its authors beside each";

    private const string HowToConfirm = $"in {Decisions.FileName}, write the student's login or 'ignore' beside it";

    /// <summary>Asks about the students whose contests are open. Students whose finalists are the same submissions, such as teammates,
    /// share one question.</summary>
    public static IEnumerable<OpenQuestion> AboutContests(IEnumerable<ClaimContest> contests) =>
        from contest in contests
        where contest.IsOpen
        let submissions = contest.Finalists.Select(claim => claim.Submission.Name).Order(StringComparer.Ordinal)
        group contest by string.Join('/', submissions) into sameFinalists
        select AboutFinalists(sameFinalists.First().Finalists, [.. sameFinalists.Select(contest => contest.Member)]);

    /// <summary>Asks about a submission that counts for nobody, and is not a finalist in any student's contest.</summary>
    /// <param name="claims">The claims of the students whom the submission itself names, without those of their teammates.</param>
    public static OpenQuestion AboutUnused(ClassSubmission submission, IReadOnlyList<Claim> claims)
    {
        string fix = claims.Count == 0 ? $"add the student to the roster, or, {HowToConfirm}" : HowToConfirm;
        return new OpenQuestion(QuestionKind.Author, WhyUnused(submission, claims), fix, [submission.Name]);
    }

    /// <summary>Asks about the students who have no submission although the roster lists a submission time for them; null if there are
    /// none.</summary>
    /// <remarks>This suggests that the download of the submissions is incomplete, or older than the roster.</remarks>
    public static OpenQuestion? AboutMissingFiles(IEnumerable<RosterStudent> absent)
    {
        RosterStudent[] withTime = [.. absent.Where(member => member.ListedTime() is not null)];
        if (withTime.Length == 0) return null;

        string names = NameList.JoinShortened(withTime.Select(member => member.Label));
        return new OpenQuestion(
            QuestionKind.Author,
            $"the roster has a submission time, but the download has no files, for {names}",
            $"download the submissions again, or set these students' scores in {ResultsLayout.Adjustments}",
            DecisionRowNames: [],
            withTime);
    }

    private static OpenQuestion AboutFinalists(IReadOnlyList<Claim> finalists, IReadOnlyList<RosterStudent> members)
    {
        string[] submissions = [.. finalists.Select(claim => claim.Submission.Name)];
        string who = NameList.JoinShortened(members.Select(member => member.Label), " and ");
        // A DoubtfulTeammate is in the author's group on the roster, but that group may not be a team that shares its points.
        if (finalists.FirstOrDefault(claim => claim.Kind == ClaimKind.DoubtfulTeammate) is { } doubtful)
            return Ask($"{who} may share the points of {doubtful.Submission.Name}, but {doubtful.Doubt}", Teams.HowToSettleDoubt);

        // The contest is open, so a lone finalist must be uncertain.
        if (finalists is [var guess])
            return Ask(guess.Doubt, HowToConfirm);

        bool areAllTheirOwn = finalists.All(claim => claim.IsCertain && claim.Kind != ClaimKind.Teammate);
        string have = members.Count == 1 ? "has" : "have";
        return Ask($"{who} {(areAllTheirOwn ? have : "may have")} several submissions: {NameList.JoinShortened(submissions)}", HowToChoose);

        OpenQuestion Ask(string problem, string fix) => new(QuestionKind.Author, problem, fix, submissions, members);
    }

    private static string WhyUnused(ClassSubmission submission, IReadOnlyList<Claim> claims)
    {
        // A submission's Doubt is a phrase that continues its name, whereas a claim's Doubt is a whole sentence.
        if (submission.Doubt is { } doubt) return $"{submission.Name} {doubt}";
        if (claims.Count == 0) return $"{submission.Name} is not on the roster";
        if (claims.FirstOrDefault(claim => claim.Kind == ClaimKind.Guess) is { } guess) return guess.Doubt;
        return $"{submission.Name} counts for no student, because each of its authors has another submission";
    }
}
