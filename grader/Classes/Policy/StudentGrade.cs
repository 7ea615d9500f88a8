namespace Labs.Grader.Classes;

/// <summary>The points that count for one student, and how they come about.</summary>
/// <param name="Score">The points after the penalty and the adjustments; null if none can be entered.</param>
/// <param name="State">Why there is a score or none; one of <see cref="GradeState"/>.</param>
internal sealed record StudentGrade(Recipient Recipient, decimal? Score, int MaxScore, string State)
{
    /// <summary>The scores that the student would have with one more free late day, with two, and so on while they help.</summary>
    public IReadOnlyList<decimal> WithLateDays { get; init; } = [];

    /// <summary>The fewest shared late days with which the score is not settled, and the question; null for most.</summary>
    public (int Days, OpenQuestion Question)? OpenLateDays { get; init; }

    /// <summary>The score with its terms, as in "24 = 30 - 6"; empty if there is no score.</summary>
    public string Sum { get; init; } = "";

    /// <summary>The score before the points that the instructor adds or takes away.</summary>
    public decimal AfterPenalty { get; init; }

    /// <summary>The most points that other graded work would get; null unless that is more.</summary>
    public decimal? BetterPoints { get; init; }

    /// <summary>The facts behind the score.</summary>
    public IReadOnlyList<Fact> Facts { get; init; } = [];

    /// <summary>The facts, in one line.</summary>
    public string Explanation => string.Join("; ", Facts.Select(fact => fact.Text));

    /// <summary>The sum and the facts, as in "24 = 30 - 6 (2 days late)".</summary>
    public string Arithmetic => Sum.Length > 0 && Facts.Count > 0 ? $"{Sum} ({Explanation})" : Sum + Explanation;

    /// <summary>The main reason to check the score; null if it is simply the points of the student's own work, handed in on time.</summary>
    public string? Reason => Array.Find(Reasons.All, reason => Facts.Any(fact => fact.Reason == reason));

    /// <summary>Turns the facts about a student into the score. Every gradebook's score, and so every total, comes from here.</summary>
    /// <param name="recipient">The student, with the adjustments.</param>
    /// <param name="points">The points of the scenarios; null if there are none that count.</param>
    /// <param name="work">The work that counts; null if there is none.</param>
    /// <param name="facts">What else is known about the work.</param>
    /// <param name="state">The state if there is no score.</param>
    public static StudentGrade Of(Recipient recipient, int? points, int maxScore, CountedWork? work, IEnumerable<Fact> facts, string state)
    {
        if (recipient.Excuse is { } excuse)
            return new StudentGrade(recipient, null, maxScore, GradeState.Excused) { Facts = [new Fact(excuse, Reasons.Excused)] };

        // A score that the instructor has set doesn't depend on the work, or on its time.
        decimal[] added = [.. recipient.Adjustments.Where(one => !one.IsOverride).Select(one => one.Points)];
        if (recipient.ScoreOverride is { } set)
            return Graded(recipient, new ScoreSum(set.Points, AfterPenalty: set.Points, added), maxScore, facts: []);

        if (points is not { } earned)
            return new StudentGrade(recipient, null, maxScore, state) { Facts = WithAdjustments(facts, recipient) };

        var sum = new ScoreSum(earned, AfterPenalty: work?.Counted.Lateness.ScoreOf(earned) ?? earned, added);
        var later = work?.WithLateDays ?? LateDayScores.None;
        return Graded(recipient, sum, maxScore, facts) with
        {
            WithLateDays = ScoresWithLateDays(sum, later),
            OpenLateDays = later.Question is { } question ? (later.Points.Count + 1, question) : null,
        };
    }

    /// <summary>Names the work that would get more points. A set score sets no work aside, because it may be older than the work.</summary>
    public StudentGrade With(IReadOnlyList<BetterWork> better)
    {
        var facts = better.Select(work =>
            new Fact(work.Text, work.IsLeftOutOnPurpose && Recipient.ScoreOverride is null ? null : Reasons.Better));
        return this with { Facts = [.. Facts, .. facts], BetterPoints = better.Max(work => (decimal?)work.Points) };
    }

    private static StudentGrade Graded(Recipient recipient, ScoreSum sum, int maxScore, IEnumerable<Fact> facts) =>
        new(recipient, sum.Total, maxScore, GradeState.Graded)
        {
            Sum = sum.ToString(),
            AfterPenalty = sum.AfterPenalty,
            Facts = WithAdjustments(facts, recipient),
        };

    // What needs a check comes first.
    private static Fact[] WithAdjustments(IEnumerable<Fact> facts, Recipient recipient)
    {
        var adjustments = recipient.Adjustments.Select(one => new Fact(one.Fact, Reasons.Adjusted));
        return [.. facts.Concat(adjustments).OrderBy(fact => fact.Reason is null)];
    }

    private static List<decimal> ScoresWithLateDays(ScoreSum sum, LateDayScores later)
    {
        List<decimal> scores = [sum.Total, .. later.Points.Select(points => (sum with { AfterPenalty = points }).Total)];
        int useful = scores.IndexOf(scores.Max());
        return scores.GetRange(1, useful);
    }
}

/// <summary>Something that decides a score.</summary>
/// <param name="Text">The fact and its source, as a clause.</param>
/// <param name="Reason">Why the instructor should check it, one of <see cref="Reasons"/>; null if there is no need.</param>
internal sealed record Fact(string Text, string? Reason = null);

/// <summary>The reasons to check a score, as headings.</summary>
internal static class Reasons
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

/// <summary>The values of the gradebook's column <c>state</c>. Programs read them, so they never change.</summary>
internal static class GradeState
{
    public const string Graded = "graded";
    public const string NoSubmission = "no submission";
    public const string Unresolved = "unresolved";
    public const string Failed = "grader failed";
    public const string Excused = "excused";
    public const string NotGraded = "not graded";
}
