using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>What is known about one part of a lab, from three commands: the last grade, <c>watch</c>, and <c>dotnet test</c>.</summary>
/// <remarks>
/// <para>Each command stores its result for each part, without a time. Their order follows from which files exist: a grade deletes the
/// other two (<see cref="LastGrades.Keep"/>), and <c>watch</c> usually deletes that of <c>dotnet test</c>
/// (<see cref="WatchRecords.Keep"/>). So the grade counts as the oldest, and <c>dotnet test</c> as the latest.</para>
/// <para><see cref="Read"/> applies the results in that order, and drops each one that is not <i>news</i>. For example, if <c>watch</c> has
/// passed one trial of each scenario, that says nothing new about sources that were graded.</para>
/// </remarks>
internal sealed record PartStatus(LabPart Part, Staleness Staleness)
{
    /// <summary>The last grade; null if there is none, or if all trials have since passed in <c>watch</c>, which replaces it.</summary>
    public LabResult? Grade { get; private init; }

    /// <summary>The last pass of all trials in <c>watch</c>; null if there is none. Like a grade, it keeps its points after an
    /// edit.</summary>
    public WatchRecord? WatchedPass { get; private init; }

    /// <summary>What <c>watch</c> has found last, which may be that pass; null if nothing, or nothing new.</summary>
    public WatchRecord? Watched { get; private init; }

    /// <summary>What <c>dotnet test</c> has found; null if nothing, or nothing new. It never gives points.</summary>
    public TestedPart? Tested { get; private init; }

    /// <summary>The points that the part has got, either in <c>watch</c> or in the grade. At most one of them has any.</summary>
    public int Score => (WatchedPass?.Points ?? 0) + (Grade?.Score ?? 0);

    /// <summary>The points that the part could have got; 0 if it was not graded.</summary>
    public int GradedPoints => Grade?.MaxScore ?? WatchedPass?.Points ?? 0;

    /// <summary>The models that <c>watch</c> has used, or else the grade, or else those of the course.</summary>
    public string[] Models => Staleness.ExistingModels(Watched?.Models ?? Grade?.Models);

    public static PartStatus Read(LabCatalog catalog, Lab lab, LabPart part, Staleness staleness)
    {
        var graded = new PartStatus(part, staleness) { Grade = new LastGrades(catalog).Find(lab.Name, part.Name) };
        var records = new WatchRecords(catalog, lab.Name);
        return graded
            .AfterWatch(records.FindEarlierPass(part.Name))
            .AfterWatch(records.Find(part.Name))
            .AfterTests(TestedPart.Find(catalog, lab, part.Name));
    }

    /// <summary>Drops the grade if nothing passed because the part was not written yet, and the sources have changed since.</summary>
    public PartStatus WithoutGradeOfSkeleton()
    {
        if (Grade is null || Staleness.HasSameSources(Grade)) return this;
        bool wasUnwritten = Grade.Tests.Any(test => test.Failures is [{ IsUnwritten: true }, ..]);
        bool hasPassedNothing = Grade.Tests.All(test => test.Verdict != TestVerdict.Passed);
        return wasUnwritten && hasPassedNothing ? this with { Grade = null } : this;
    }

    /// <summary>Whether the latest result is a pass, even a stale one.</summary>
    public bool HasPassed()
    {
        if (Tested is not null) return Tested.Outcome.HasPassed;
        if (Watched is not null) return Watched.Outcome is WatchOutcome.OneTrial or WatchOutcome.AllTrials;
        return Grade is not null && Grade.Score == Grade.MaxScore;
    }

    /// <summary>Whether a grade today may give other points than <see cref="Score"/>.</summary>
    public bool HasStalePoints() =>
        (Grade is { MaxScore: not 0 } && (Staleness.IsStale(Grade) || Staleness.HasFewTrials(Grade)))
        || (WatchedPass is { Points: > 0 } && Staleness.IsStale(WatchedPass));

    private PartStatus AfterWatch(WatchRecord? watched)
    {
        if (watched is null) return this;
        if (watched.Outcome == WatchOutcome.AllTrials) return this with { Grade = null, WatchedPass = watched, Watched = watched };
        return IsNews(watched) ? this with { Watched = watched } : this;
    }

    private PartStatus AfterTests(TestedPart? tested) => tested is not null && IsNews(tested) ? this with { Tested = tested } : this;

    private bool IsNews(WatchRecord watched)
    {
        bool hasFailed = watched.Outcome is not WatchOutcome.OneTrial;
        if (WatchedPass is { } pass) return hasFailed || (watched.SourceHash, watched.Release) != (pass.SourceHash, pass.Release);
        if (Grade is null || watched.SourceHash != Grade.SubmissionHash) return true;
        bool hasGradeLeftWork = Grade.Tests.Any(test => test.IsOpen);
        return hasFailed && !hasGradeLeftWork;
    }

    // A failure of today's sources is always news. Any other result is news only if the one before it is missing, stale or had few trials.
    private bool IsNews(TestedPart tested)
    {
        bool failsToday = tested is { Outcome.HasFailed: true, Change: null };
        if (failsToday) return true;
        if (Watched is not null) return Watched.Outcome == WatchOutcome.OneTrial || Staleness.IsStale(Watched);
        if (Grade is null || Staleness.IsStale(Grade)) return true;
        bool hasPassedFewTrials = Grade.Score == Grade.MaxScore && Staleness.HasFewTrials(Grade);
        return hasPassedFewTrials && tested.IsDone;
    }
}
