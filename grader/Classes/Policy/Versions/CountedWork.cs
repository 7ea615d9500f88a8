using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The version of a submission that counts, and the points that shared late days would give.</summary>
internal sealed class CountedWork
{
    private const int LateDaysMax = 60;

    private readonly string _name;
    private readonly VersionList _versions;
    private readonly VersionResults _results;
    private readonly AttemptPolicy _policy;
    private readonly bool _othersHaveTimes;

    /// <summary>Chooses a version for each number of late days. This asks for all results that matter, and for no other.</summary>
    /// <param name="name">The submission's name.</param>
    /// <param name="versions">Its versions.</param>
    /// <param name="results">Their results.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    public CountedWork(string name, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
    {
        _name = name;
        _versions = versions;
        _results = results;
        _policy = policy;
        _othersHaveTimes = othersHaveTimes;

        var choice = VersionChoice.Of(versions, policy, lateDays: 0);
        Version = choice.Counted;
        Question = QuestionAbout(choice, lateDays: 0);
        WithLateDays = Question is null ? TryLateDays() : LateDayScores.None;
        // A question about late days holds back only the total. But a 0 is not final while another version could get points.
        if (WithLateDays.HasRivals && Version.Points(lateDays: 0) == 0) Question ??= WithLateDays.Question;
    }

    /// <summary>The version that counts without shared late days.</summary>
    public WorkVersion Version { get; }

    /// <summary>Its sources.</summary>
    public Candidate Counted => Version.Sources;

    /// <summary>What the instructor must decide before its points count; null for most.</summary>
    public OpenQuestion? Question { get; }

    /// <summary>The points with shared late days.</summary>
    public LateDayScores WithLateDays { get; }

    /// <inheritdoc cref="VersionResults.IsWaiting"/>
    public bool IsWaiting => _results.IsWaiting;

    /// <inheritdoc cref="VersionText.AboutCommits"/>
    public Fact? DescribeCommits() => VersionText.AboutCommits(_versions, Version, _policy);

    private LateDayScores TryLateDays()
    {
        int useful = Math.Min(LateDaysMax, _versions.HandedIn.Concat(_versions.Commits).Max(version => version.Lateness.Days));
        List<decimal> points = [];
        for (int days = 1; days <= useful; days++)
        {
            var choice = VersionChoice.Of(_versions, _policy, days);
            if (QuestionAbout(choice, days) is { } question)
            {
                string problem = $"with {Count(days, "shared late day")}, {question.Problem}";
                return new LateDayScores(points, question with { Problem = problem }) { HasRivals = choice.Rivals.Count > 0 };
            }

            points.Add(choice.Counted.Lateness.ScoreOf(choice.Counted.Result?.Score ?? 0, days));
        }

        return new LateDayScores(points, Question: null);
    }

    private OpenQuestion? QuestionAbout(Choice choice, int lateDays)
    {
        // Before the grading, the best version is not known. That needs no decision.
        var rivals = _policy == AttemptPolicy.Best && IsWaiting ? [] : choice.Rivals;

        // The answer about a time may settle the choice, so it comes first.
        foreach (var version in rivals.Prepend(choice.Counted))
        {
            if (TimeQuestion(version, lateDays) is { } question) return question;
        }

        if (rivals.Count > 0)
            return VersionText.WhichCounts(_name, choice, _policy, lateDays);

        return choice.Counted.Sources.Refusal is { } refusal ? VersionText.Unopened(_name, refusal) : null;
    }

    // The time of work without points doesn't matter.
    private OpenQuestion? TimeQuestion(WorkVersion version, int lateDays) =>
        version.IsGradable && version.AssumedScore > 0 ? version.Lateness.Question(version.AssumedScore, _othersHaveTimes, lateDays) : null;
}

/// <summary>What shared late days would give a submission.</summary>
/// <param name="Points">The points after the penalty with one day, with two, and so on.</param>
/// <param name="Question">What must be decided before more days can be spent; null if more days change nothing.</param>
internal sealed record LateDayScores(IReadOnlyList<decimal> Points, OpenQuestion? Question)
{
    /// <summary>The scores of a student whom late days don't help.</summary>
    public static readonly LateDayScores None = new([], Question: null);

    /// <summary>Whether the question is about another version than the one that counts.</summary>
    public bool HasRivals { get; init; }
}
