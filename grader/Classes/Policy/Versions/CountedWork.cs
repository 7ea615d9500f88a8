using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The version of a submission that counts, and the points that it would get with late days.</summary>
/// <remarks>
/// <para>A <i>version</i> is an upload, a folder or a commit (<see cref="WorkVersion"/>). <see cref="VersionFinder"/> lists them, and sets
/// aside those that the instructor has excluded. <see cref="StoredWork"/> adds the uploads that a newer download has replaced. <i>Shared
/// late days</i> are free days that a student can spend on any lab, and each day may let a later version count.</para>
/// <para>For each number of late days, <see cref="VersionChoice"/> returns the version that counts, and any <i>rivals</i>: versions that
/// should perhaps count instead. Work that is newer than an answer of the instructor can be a rival, too (<see cref="SeenWork"/>). This
/// class turns a rival or an unclear time into a question for the instructor. For example, a time that is listed beside a student's name
/// may fit several versions (<see cref="TimeOwners"/>, <see cref="TimeMeanings"/>).</para>
/// <para>A change must preserve this: a version is graded only if it can change the score (<see cref="VersionSearch"/>), because a grade
/// may take minutes. In this folder, a public method may start one only if its name begins with <c>Grade</c>. The dry run, the grading and
/// the gradebook all use this code, and differ only in how they supply the results.</para>
/// <para>Within one day, a commit that compiles replaces those that it builds on; all time before the deadline is one day. Otherwise
/// <c>--attempts best</c> would have to grade each student's whole history. Uploads don't replace each other in this way. An unmerged
/// branch never counts by itself, because it may be somebody else's work.</para>
/// </remarks>
internal sealed class CountedWork
{
    private const int LateDaysMax = 60;

    private readonly string _name;
    private readonly VersionList _versions;
    private readonly VersionResults _results;
    private readonly AttemptPolicy _policy;
    private readonly bool _othersHaveTimes;
    private readonly Choice _choice;

    private CountedWork(string name, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
    {
        _name = name;
        _versions = versions;
        _results = results;
        _policy = policy;
        _othersHaveTimes = othersHaveTimes;

        _choice = VersionChoice.GradeAndChoose(versions, policy, lateDays: 0);
        Counted = Version.Open();
        Question = GradeAndCheckNamedTime() ?? GradeAndAsk(_choice, lateDays: 0);
        WithLateDays = Question is null ? GradeWithLateDays() : LateDayScores.None;
        // A question about late days holds back only the total. But a 0 is not final while another version could get points.
        if (WithLateDays.HasRivals && Version.RecallPoints(lateDays: 0) == 0) Question ??= WithLateDays.Question;
    }

    /// <summary>The version that counts without shared late days.</summary>
    public WorkVersion Version => _choice.Counted;

    /// <summary>The versions that it was chosen from.</summary>
    public VersionList Versions => _versions;

    /// <summary>The sources that count.</summary>
    public SubmittedVersion Counted { get; }

    /// <summary>What the instructor must decide before its points count; null for most.</summary>
    public OpenQuestion? Question { get; }

    /// <summary>The points with shared late days.</summary>
    public LateDayScores WithLateDays { get; }

    /// <inheritdoc cref="VersionResults.IsWaiting"/>
    public bool IsWaiting => _results.IsWaiting;

    /// <summary>Chooses a version for each number of late days. This grades all versions that matter, and no other.</summary>
    /// <param name="name">The submission's name.</param>
    /// <param name="versions">Its versions.</param>
    /// <param name="results">Their results.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    public static CountedWork GradeAndChoose(
        string name, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes) =>
        new(name, versions, results, policy, othersHaveTimes);

    /// <summary>Says what the instructor should know about the other versions.</summary>
    public IEnumerable<Fact> Describe() =>
        new[] { VersionText.AboutCommits(_versions, _choice, _policy), VersionText.AboutLaterWork(_versions, Version) }.OfType<Fact>();

    private LateDayScores GradeWithLateDays()
    {
        var newer = _versions.Answers.SelectMany(answer => answer.Others.HandedIn.Concat(answer.Others.History).Where(answer.IsNewer));
        var all = _versions.HandedIn.Concat(_versions.Commits).Concat(newer).Concat(_versions.Clones.SelectMany(clone => clone.Unpulled));
        int useful = Math.Min(LateDaysMax, all.Max(one => one.Lateness.Days));
        List<decimal> points = [];
        for (int days = 1; days <= useful; days++)
        {
            var choice = VersionChoice.GradeAndChoose(_versions, _policy, days);
            var question = GradeAndAsk(choice, days);
            if (question is not null)
            {
                string problem = $"with {Count(days, "shared late day")}, {question.Problem}";
                return new LateDayScores(points, question with { Problem = problem }) { HasRivals = choice.Rivals.Count > 0 };
            }

            points.Add(choice.Counted.RecallPoints(days) ?? 0);
        }

        return new LateDayScores(points, Question: null);
    }

    private OpenQuestion? GradeAndCheckNamedTime()
    {
        foreach (var clone in _versions.Clones)
        {
            var meant = clone.GradeOtherMeanings(_policy);
            if (meant.Count > 0 && !IsWaiting) return VersionText.WhichCommitHasTime(_name, meant, _policy);
        }

        foreach (var attempt in _versions.HandedIn)
        {
            var meant = TimeMeanings.GradeAttempts(attempt, _versions.HandedIn, Version);
            if (meant.Count > 0 && !IsWaiting) return VersionText.WhichAttemptHasTime(_name, meant, _policy);
        }

        return null;
    }

    private OpenQuestion? GradeAndAsk(Choice choice, int lateDays)
    {
        foreach (var clone in _versions.Clones)
        {
            var unpulled = clone.GradeUnpulled(choice.Counted, _policy, lateDays);
            if (unpulled.Count > 0) return VersionText.OutOfDate(_name, clone.Head, choice, unpulled, lateDays);
        }

        // Before the grading, the best version is not known. That needs no decision.
        bool needsResults = _policy == AttemptPolicy.Best || choice.Outdated is not null;
        var rivals = needsResults && IsWaiting ? [] : choice.Rivals;

        // The answer about a time may settle the choice, so it comes first. But to confirm an old answer must take only one step.
        var timed = choice.Outdated is null ? rivals : [];
        foreach (var version in timed.Prepend(choice.Counted))
        {
            var question = GradeAndCheckTime(version, lateDays);
            if (question is not null) return question;
        }

        if (rivals.Count > 0 && choice.Outdated is { } answer)
            return VersionText.WhichCountsNow(_name, choice, answer, lateDays);

        if (rivals.Count > 0)
            return VersionText.WhichCounts(_name, choice, _policy, lateDays);

        var counted = choice.Counted.Open();
        return counted.Refusal is null || counted.IsCloneWithoutLab ? null : VersionText.Unopened(_name, counted);
    }

    // The time of work without points doesn't matter.
    private OpenQuestion? GradeAndCheckTime(WorkVersion version, int lateDays)
    {
        var grade = version.Grade();
        if (grade.Stage == VersionStage.Unreadable || grade.Score == 0) return null;
        return version.Lateness.Question(grade.Score, _othersHaveTimes, lateDays);
    }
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
