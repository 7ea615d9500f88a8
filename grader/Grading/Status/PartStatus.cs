using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Merges the stored results of <c>labs grade</c>, <c>labs watch</c> and <c>dotnet test</c> for one part of a lab into what
/// <c>labs status</c> should show.</summary>
/// <remarks>
/// <para>The stored results have no timestamps. Their order follows from which files exist: a grade deletes the other two results
/// (<see cref="LastGrades.Store"/>), and <c>watch</c> usually deletes the result of <c>dotnet test</c> (<see cref="WatchRecords.Store"/>).
/// So the grade counts as the oldest, and <c>dotnet test</c> as the latest.</para>
/// <para><c>watch</c> first runs one trial of each scenario, and only then all trials of a grade. Its outcomes <c>OneTrial</c> and
/// <c>AllTrials</c> mean that these stages have passed. Its other outcomes are failures.</para>
/// <para><see cref="Read"/> applies the results from the oldest to the latest, and ignores any that adds no information. For example,
/// <c>OneTrial</c> says nothing new about sources that were already graded.</para>
/// <para>A result is <i>stale</i> if the sources or the lab have changed since. A stale result keeps its points.</para>
/// </remarks>
internal sealed record PartStatus(LabPart Part, Staleness Staleness)
{
    /// <summary>The last grade; null if there is none, or if all trials have since passed in <c>watch</c>, which replaces it.</summary>
    public LabResult? Grade { get; private init; }

    /// <summary>The last pass of all trials in <c>watch</c>; null if there is none. Like a grade, it keeps its points after an
    /// edit.</summary>
    public WatchRecord? WatchedPass { get; private init; }

    /// <summary>The latest result of <c>watch</c>, which may be <see cref="WatchedPass"/>; null if there is none that adds
    /// information.</summary>
    public WatchRecord? Watched { get; private init; }

    /// <summary>The result of <c>dotnet test</c>, which never gives points; null if there is none that adds information.</summary>
    public TestedPart? Tested { get; private init; }

    /// <summary>The part's points. They come from <see cref="WatchedPass"/> or from <see cref="Grade"/>, which are never both
    /// set.</summary>
    public int Score => (WatchedPass?.Points ?? 0) + (Grade?.Score ?? 0);

    /// <summary>The maximum that <see cref="Score"/> could have reached; 0 if the part was not graded.</summary>
    public int GradedPoints => Grade?.MaxScore ?? WatchedPass?.Points ?? 0;

    /// <summary>The earlier labs whose solutions were replaced by models (fakes).</summary>
    /// <remarks>The list comes from <see cref="Watched"/>, or else from <see cref="Grade"/>, or else is the course's default.</remarks>
    public string[] Models => Staleness.ExistingModels(Watched?.Models ?? Grade?.Models);

    public static PartStatus Read(LabCatalog catalog, Lab lab, LabPart part, Staleness staleness)
    {
        var graded = new PartStatus(part, staleness) { Grade = new LastGrades(catalog).Find(lab.Name, part.Name) };
        var records = new WatchRecords(catalog, lab.Name);
        // watch keeps up to two records: its latest result, and an earlier pass of all trials that this result has replaced.
        return graded
            .AfterWatch(records.FindEarlierPass(part.Name))
            .AfterWatch(records.Find(part.Name))
            .AfterTests(TestedPart.Find(catalog, lab, part.Name));
    }

    /// <summary>Drops an outdated grade of the starter code: nothing passed, code was missing, and the sources have changed
    /// since.</summary>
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

    /// <summary>Whether a new grade might differ from <see cref="Score"/>, because the points are stale or were earned with too few
    /// trials.</summary>
    public bool HasStalePoints() =>
        (Grade is { MaxScore: not 0 } && (Staleness.IsStale(Grade) || Staleness.HasFewTrials(Grade)))
        || (WatchedPass is { Points: > 0 } && Staleness.IsStale(WatchedPass));

    private PartStatus AfterWatch(WatchRecord? watched)
    {
        if (watched is null) return this;
        if (watched.Outcome == WatchOutcome.AllTrials) return this with { Grade = null, WatchedPass = watched, Watched = watched };
        return AddsInformation(watched) ? this with { Watched = watched } : this;
    }

    private PartStatus AfterTests(TestedPart? tested) =>
        tested is not null && AddsInformation(tested) ? this with { Tested = tested } : this;

    // Compares a record whose outcome is not AllTrials with the result that gave the points. The record adds information if:
    // - there is no such result; or
    // - the record is about other sources (or, compared with WatchedPass, about another release of Labs or of the course); or
    // - the record is a failure, and that result shows none.
    private bool AddsInformation(WatchRecord watched)
    {
        bool hasFailed = watched.Outcome is not WatchOutcome.OneTrial;
        if (WatchedPass is { } pass) return hasFailed || (watched.SourceHash, watched.Release) != (pass.SourceHash, pass.Release);
        if (Grade is null || watched.SourceHash != Grade.SubmissionHash) return true;
        bool gradeShowsFailure = Grade.Tests.Any(test => test.NeedsWork);
        return hasFailed && !gradeShowsFailure;
    }

    // A failure of the current sources always adds information. Any other result of dotnet test does so only if the previous result is
    // missing, is stale, or passed with fewer trials than a full grade.
    private bool AddsInformation(TestedPart tested)
    {
        // Change is null if neither the sources nor the lab have changed since dotnet test ran.
        bool failsWithCurrentSources = tested is { Outcome.HasFailed: true, Change: null };
        if (failsWithCurrentSources) return true;
        if (Watched is not null) return Watched.Outcome == WatchOutcome.OneTrial || Staleness.IsStale(Watched);
        if (Grade is null || Staleness.IsStale(Grade)) return true;
        bool hasPassedFewTrials = Grade.Score == Grade.MaxScore && Staleness.HasFewTrials(Grade);
        // To improve on such a grade, the current sources must have passed all trials in dotnet test (IsDone).
        return hasPassedFewTrials && tested.IsDone;
    }
}
