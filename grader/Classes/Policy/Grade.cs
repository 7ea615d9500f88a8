namespace Labs.Grader.Classes;

/// <summary>The points that count for one student, and how they come about.</summary>
/// <param name="Recipient">The student.</param>
/// <param name="Score">The points after the penalty and the adjustments; null if none can be entered.</param>
/// <param name="MaxScore">The maximum points.</param>
/// <param name="State">Why there is a score or none; one of <see cref="GradeState"/>.</param>
internal sealed record Grade(Recipient Recipient, decimal? Score, int MaxScore, string State)
{
    private const int LateDaysMax = 60;

    /// <summary>The scores that the student would have with one more free late day, with two, and so on while they help.</summary>
    public IReadOnlyList<decimal> WithLateDays { get; init; } = [];

    /// <summary>The score with its terms, as in "24 = 30 - 6"; empty if there is no score.</summary>
    public string Sum { get; init; } = "";

    /// <summary>The facts behind the score.</summary>
    public IReadOnlyList<Fact> Facts { get; init; } = [];

    /// <summary>The facts, in one line.</summary>
    public string Explanation => string.Join("; ", Facts.Select(fact => fact.Text));

    /// <summary>The sum and the facts, as in "24 = 30 - 6 (2 days late)".</summary>
    public string Arithmetic => Sum.Length > 0 && Facts.Count > 0 ? $"{Sum} ({Explanation})" : Sum + Explanation;

    /// <summary>The main reason to check the score; null if it is simply the points of the student's own work, handed in on time.</summary>
    public string? Reason => Array.Find(Reasons.All, reason => Facts.Any(fact => fact.Reason == reason));

    /// <summary>Turns the facts about a student into the score. Every final score, and so every total, comes from here.</summary>
    /// <param name="recipient">The student, with the adjustments.</param>
    /// <param name="points">The points of the scenarios; null if there are none that count.</param>
    /// <param name="maxScore">The maximum points.</param>
    /// <param name="lateness">The time of the work; null if there is no work.</param>
    /// <param name="facts">What else is known about the work.</param>
    /// <param name="state">The state if there is no score.</param>
    public static Grade Of(Recipient recipient, int? points, int maxScore, Lateness? lateness, IEnumerable<Fact> facts, string state)
    {
        if (recipient.Excuse is { } excuse)
            return new(recipient, null, maxScore, GradeState.Excused) { Facts = [new(excuse, Reasons.Excused)] };
        decimal? set = recipient.Adjustments.FirstOrDefault(one => one.IsOverride)?.Points;
        decimal[] added = [.. recipient.Adjustments.Where(one => !one.IsOverride).Select(one => one.Points)];
        // A score that is set doesn't depend on the work. What needs a check comes first.
        Fact[] all = [.. (set is null ? facts : []).Concat(recipient.Adjustments.Select(one => new Fact(one.Fact, Reasons.Adjusted)))
            .OrderBy(fact => fact.Reason is null)];
        if ((set ?? points) is not { } start) return new(recipient, null, maxScore, state) { Facts = all };
        decimal[] scores =
            [.. Enumerable.Range(0, Math.Min(lateness?.Days ?? 0, LateDaysMax) + 1).Select(days => Math.Max(0, Kept(days) + added.Sum()))];
        string terms = string.Concat(added.Prepend(Kept(0) - start).Where(term => term != 0)
            .Select(term => $" {(term < 0 ? '-' : '+')} {PointsText.Write(Math.Abs(term))}"));
        return new(recipient, scores[0], maxScore, GradeState.Graded)
        {
            WithLateDays = scores[1..(Array.IndexOf(scores, scores[^1]) + 1)],
            Sum = PointsText.Write(scores[0]) + (terms.Length == 0 ? "" : $" = {PointsText.Write(start)}{terms}")
                + (Kept(0) + added.Sum() < 0 ? ", but at least 0" : ""),
            Facts = all,
        };

        decimal Kept(int freeDays) => set ?? lateness?.ScoreOf(points!.Value, freeDays) ?? start;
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
    public const string NoPoints = "No points";
    public const string Adjusted = "Adjusted";
    public const string Penalty = "Late, with a penalty";
    public const string Waived = "After the deadline, without a penalty";
    public const string DecidedTime = "On time by your decision";
    public const string Version = "One of several versions, or a draft";
    public const string Team = "A team's points";
    public const string NoTime = "Time unknown";

    /// <summary>All reasons, the most important first.</summary>
    public static readonly string[] All = [Open, Excused, NoPoints, Adjusted, Penalty, Waived, DecidedTime, Version, Team, NoTime];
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
