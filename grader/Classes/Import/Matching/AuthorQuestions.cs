namespace Labs.Grader.Classes;

/// <summary>Writes the open questions about whose work a submission is.</summary>
internal static class AuthorQuestions
{
    /// <summary>The advice about a student with several submissions.</summary>
    public const string HowToChoose = $"in {Decisions.FileName}, write 'counts' beside the one that counts, or the logins of its authors beside each";

    private const string HowToConfirm = $"in {Decisions.FileName}, write the student's login or 'ignore' beside it";

    /// <summary>Asks about the students whose contests are open. Students who wait for the same submissions share a question.</summary>
    public static IEnumerable<OpenQuestion> AboutContests(IEnumerable<ClaimContest> contests) =>
        from contest in contests
        where contest.IsOpen
        let submissions = contest.Finalists.Select(claim => claim.Submission.Name).Order(StringComparer.Ordinal)
        group contest by string.Join('/', submissions) into alike
        select AboutFinalists(alike.First().Finalists, [.. alike.Select(contest => contest.Member)]);

    /// <summary>Asks about a submission that counts for nobody, and that no student waits for.</summary>
    /// <param name="claims">The claims of the students whom it names itself.</param>
    public static OpenQuestion AboutUnused(ClassSubmission submission, IReadOnlyList<Claim> claims)
    {
        string fix = claims.Count == 0 ? $"add the student to the roster, or, {HowToConfirm}" : HowToConfirm;
        return new OpenQuestion(QuestionKind.Author, WhyUnused(submission, claims), fix, [submission.Name]);
    }

    /// <summary>Asks about the students without a submission for whom the roster has a time; null if there are none. The download may be
    /// older than the roster, or incomplete.</summary>
    public static OpenQuestion? AboutMissingFiles(IEnumerable<RosterStudent> absent)
    {
        RosterStudent[] withTime = [.. absent.Where(member => member.ListedTime() is not null)];
        if (withTime.Length == 0) return null;

        string names = NameList.Of(withTime.Select(member => member.Label));
        return new OpenQuestion(
            QuestionKind.Author,
            $"the roster has a submission time, but the download has no files, for {names}",
            $"download the submissions again, or set these students' scores in {ResultsLayout.Adjustments}",
            Rows: [],
            withTime);
    }

    private static OpenQuestion AboutFinalists(IReadOnlyList<Claim> finalists, IReadOnlyList<RosterStudent> members)
    {
        string[] submissions = [.. finalists.Select(claim => claim.Submission.Name)];
        string who = NameList.Of(members.Select(member => member.Label), " and ");
        if (finalists.FirstOrDefault(claim => claim.Kind == ClaimKind.DoubtfulTeammate) is { } doubtful)
            return Ask($"{who} may share the points of {doubtful.Submission.Name}, but {doubtful.Doubt}", Teams.HowToSettleDoubt);

        if (finalists is [var guess])
            return Ask(guess.Doubt, HowToConfirm);

        bool areAllTheirOwn = finalists.All(claim => claim.IsCertain && claim.Kind != ClaimKind.Teammate);
        string have = members.Count == 1 ? "has" : "have";
        return Ask($"{who} {(areAllTheirOwn ? have : "may have")} several submissions: {NameList.Of(submissions)}", HowToChoose);

        OpenQuestion Ask(string problem, string fix) => new(QuestionKind.Author, problem, fix, submissions, members);
    }

    private static string WhyUnused(ClassSubmission submission, IReadOnlyList<Claim> claims)
    {
        if (submission.Doubt is { } doubt) return $"{submission.Name} {doubt}";
        if (claims.Count == 0) return $"{submission.Name} is not on the roster";
        if (claims.FirstOrDefault(claim => claim.Kind == ClaimKind.Guess) is { } guess) return guess.Doubt;
        return $"{submission.Name} counts for no student, because each of its authors has another submission";
    }
}
