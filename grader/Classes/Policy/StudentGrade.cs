namespace Labs.Grader.Classes;

/// <summary>One student's final score for a lab, with the arithmetic and the facts that explain it to the instructor.</summary>
/// <remarks>
/// <para>The score is the points of the scenarios, minus the late penalty, plus the instructor's adjustments. The instructor can also set a
/// score outright, or excuse the student.</para>
/// <para>A course may give each student <i>shared late days</i>: penalty-free days to spend on any lab. They are spent only when the term's
/// total is calculated, so <see cref="Score"/> ignores them, and <see cref="WithLateDays"/> records what they would gain.</para>
/// </remarks>
/// <param name="Recipient">The student, with any adjustments and excuse.</param>
/// <param name="Score">The points after the penalty and the adjustments, or null if the student has no score.</param>
/// <param name="State">Whether there is a score, or why there is none. It is a constant of <see cref="GradeState"/>.</param>
internal sealed record StudentGrade(GradeRecipient Recipient, decimal? Score, int MaxScore, string State)
{
    /// <summary>The scores with one shared late day, with two, and so on, up to the last day that raises the score.</summary>
    public IReadOnlyList<decimal> WithLateDays { get; init; } = [];

    /// <summary>The smallest number of shared late days at which the score would depend on a question for the instructor, and that
    /// question; null if late days raise no question.</summary>
    /// <remarks>For example, late days can let a later upload compete, and that upload may be an archive that can't be opened.</remarks>
    public (int Days, OpenQuestion Question)? OpenLateDays { get; init; }

    /// <summary>The score with its terms, as in "24 = 30 - 6"; empty if there is no score.</summary>
    public string Sum { get; init; } = "";

    /// <summary>The points after the late penalty, or the score that the instructor has set, before points are added or deducted.</summary>
    public decimal AfterPenalty { get; init; }

    /// <summary>The most points that another graded version (upload, folder or commit) of the student's work would get, or null if none
    /// beats <see cref="AfterPenalty"/>.</summary>
    public decimal? BetterPoints { get; init; }

    /// <summary>The facts behind the score.</summary>
    public IReadOnlyList<ScoreFact> Facts { get; init; } = [];

    /// <summary>The facts, in one line.</summary>
    public string Explanation => string.Join("; ", Facts.Select(fact => fact.Text));

    /// <summary>The sum and the facts, as in "24 = 30 - 6 (2 days late)".</summary>
    public string Arithmetic => Sum.Length > 0 && Facts.Count > 0 ? $"{Sum} ({Explanation})" : Sum + Explanation;

    /// <summary>The most important of the <see cref="ReviewReasons"/> why the instructor should check this score. It is null if the score
    /// is simply the points of the student's own work, handed in on time.</summary>
    public string? ReviewReason => Array.Find(ReviewReasons.All, reason => Facts.Any(fact => fact.ReviewReason == reason));

    /// <summary>Calculates a student's grade. Every score in a gradebook, and so every total, comes from here.</summary>
    /// <param name="points">The points of the scenarios before the penalty, or null if no points count.</param>
    /// <param name="work">The chosen version of the student's work, which supplies the late penalty, or null if there is no work.</param>
    /// <param name="facts">Facts about the work. They are dropped if the instructor has set the score or excused the student.</param>
    /// <param name="state">The <see cref="GradeState"/> to report if there turns out to be no score.</param>
    public static StudentGrade Calculate(GradeRecipient recipient, int? points, int maxScore, CountedWork? work,
        IEnumerable<ScoreFact> facts, string state)
    {
        if (recipient.Excuse is { } excuse)
            return new StudentGrade(recipient, Score: null, maxScore, GradeState.Excused)
            { Facts = [new ScoreFact(excuse, ReviewReasons.Excused)] };

        // An adjustment is a row of adjustments.csv, which either adds points or sets the score (IsOverride, ScoreOverride). A set score
        // replaces the work's points and the late penalty, but the other adjustments still add to it.
        decimal[] added = [.. recipient.Adjustments.Where(adjustment => !adjustment.IsOverride).Select(adjustment => adjustment.Points)];
        if (recipient.ScoreOverride is { } set)
            return Graded(recipient, new ScoreSum(set.Points, AfterPenalty: set.Points, added), maxScore, facts: []);

        if (points is not { } earned)
            return new StudentGrade(recipient, Score: null, maxScore, state) { Facts = WithAdjustments(facts, recipient) };

        // ScoreSum adds the adjustments after the penalty, and keeps the total from going below 0.
        var sum = new ScoreSum(earned, AfterPenalty: work?.Counted.Lateness.ScoreAfterPenalty(earned) ?? earned, added);
        var lateDayScores = work?.WithLateDays ?? LateDayScores.None;
        return Graded(recipient, sum, maxScore, facts) with
        {
            WithLateDays = ScoresWithLateDays(sum, lateDayScores),
            // Points covers 1 to Count late days, and the question arises with the next day.
            OpenLateDays = lateDayScores.Question is { } question ? (lateDayScores.Points.Count + 1, question) : null,
        };
    }

    /// <summary>Adds a fact for each graded version of the student's work that would get more points than this grade.</summary>
    /// <remarks>Such a fact gets a review reason, unless the instructor left the version out on purpose. If the instructor has set the
    /// score, the fact gets a review reason even then, because the better work may have arrived after the score was set. The exception
    /// is the student's only such work, if the score was presumably set for it.</remarks>
    public StudentGrade WithBetterWork(IReadOnlyList<BetterWork> better)
    {
        bool isSet = Recipient.ScoreOverride is not null;
        var facts = isSet && better is [{ TextIfReplaced: { } replaced }]
            ? [new ScoreFact(replaced)]
            : better.Select(work => new ScoreFact(work.Text, work.IsLeftOutOnPurpose && !isSet ? null : ReviewReasons.Better));
        return this with { Facts = [.. Facts, .. facts], BetterPoints = better.Max(work => (decimal?)work.Points) };
    }

    private static StudentGrade Graded(GradeRecipient recipient, ScoreSum sum, int maxScore, IEnumerable<ScoreFact> facts) =>
        new(recipient, sum.Total, maxScore, GradeState.Graded)
        {
            Sum = sum.ToString(),
            AfterPenalty = sum.AfterPenalty,
            Facts = WithAdjustments(facts, recipient),
        };

    // Appends a fact for each adjustment, and moves the facts that need checking to the front.
    private static ScoreFact[] WithAdjustments(IEnumerable<ScoreFact> facts, GradeRecipient recipient)
    {
        var adjustments = recipient.Adjustments.Select(adjustment => new ScoreFact(adjustment.Fact, ReviewReasons.Adjusted));
        return [.. facts.Concat(adjustments).OrderBy(fact => fact.ReviewReason is null)];
    }

    private static List<decimal> ScoresWithLateDays(ScoreSum sum, LateDayScores lateDayScores)
    {
        // Points has the points after the penalty with 1, 2, ... late days. With the score for 0 days in front, the index is the number of
        // days. Drop the entry for 0 days again, and those after the first maximum, where more days gain nothing.
        List<decimal> scores = [sum.Total, .. lateDayScores.Points.Select(points => (sum with { AfterPenalty = points }).Total)];
        int usefulDays = scores.IndexOf(scores.Max());
        return scores.GetRange(1, usefulDays);
    }
}

/// <summary>One item in the explanation of a score, such as the submission time or an adjustment.</summary>
/// <param name="Text">The fact and its source, as a clause.</param>
/// <param name="ReviewReason">Why the instructor should check it, as a constant of <see cref="ReviewReasons"/>, or null if it needs no
/// check.</param>
internal sealed record ScoreFact(string Text, string? ReviewReason = null);

/// <summary>The reasons to check a score. Each is a heading in the list that the instructor reviews before uploading grades.</summary>
internal static class ReviewReasons
{
    public const string Open = "No final score yet";
    public const string Excused = "Excused";
    public const string Better = "Graded work would get more points";
    public const string NoPoints = "No points";
    public const string Adjusted = "Adjusted";
    public const string Penalty = "Late, with a penalty";
    public const string Waived = "After the deadline, without a penalty";
    public const string DecidedTime = "On time by your decision";
    public const string Version = "One of several versions, or a draft";
    public const string Team = "A team's points";
    public const string NoTime = "Time unknown";

    /// <summary>All reasons, the most important first.</summary>
    public static readonly string[] All = [Open, Excused, Better, NoPoints, Adjusted, Penalty, Waived, DecidedTime, Version, Team, NoTime];
}

/// <summary>The values of the gradebook's column <c>state</c>. Other programs read these strings, so they must not change.</summary>
internal static class GradeState
{
    public const string Graded = "graded";
    public const string NoSubmission = "no submission";
    public const string Unresolved = "unresolved";
    public const string Failed = "grader failed";
    public const string Excused = "excused";
    public const string NotGraded = "not graded";
}
