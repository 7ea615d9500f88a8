using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Decides what <c>labs status</c> shows for one part of a lab, which a student may have tested with three commands:
/// <c>labs grade</c>, <c>labs watch</c> and <c>dotnet test</c>.</summary>
/// <remarks>
/// <para>Showing only the latest result would lose points at every edit, and a quick check could hide a rare failure. So <see cref="Read"/>
/// applies the stored results from the oldest to the latest, and ignores any that adds no information. For example, after a grade:</para>
/// <code>
/// watch then finds                           shown            why
/// a pass of one trial, same sources          the grade        the grade has tested at least as much
/// a failure, same sources; the grade failed  the grade        the student already knows that the part fails
/// a failure, same sources; the grade passed  both             the grade has missed a bug
/// a failure or one trial, edited sources     both             the grade keeps its points, but is about old code
/// a pass of all trials                       only that pass   it is as good as a grade, and gives the points
/// </code>
/// <para>The results have no timestamps. Storing one deletes others, so that those that remain can be taken in the order grade,
/// <c>watch</c>, <c>dotnet test</c> (<see cref="LastGrades.Store"/>, <see cref="WatchRecords.Store"/>). The exception is a pass of one
/// trial in <c>watch</c>: it leaves an up-to-date result of <c>dotnet test</c> in place, which then counts as the later one.</para>
/// <para>A result is <i>stale</i> if the sources or the lab differ today from those that it tested. Check changes with
/// <c>StatusTests</c>.</para>
/// </remarks>
/// <param name="Staleness">Compares stored results with today's sources and lab.</param>
internal sealed record PartStatus(LabPart Part, Staleness Staleness)
{
    /// <summary>The last grade; null if there is none, or if all trials have since passed in <c>watch</c>, which replaces it.</summary>
    public LabResult? Grade { get; private init; }

    /// <summary>The last pass of all trials in <c>watch</c>, which keeps its points after an edit; null if there is none.</summary>
    public WatchRecord? WatchedPass { get; private init; }

    /// <summary>The latest result of <c>watch</c> that adds information, which may be <see cref="WatchedPass"/>; null if there is
    /// none.</summary>
    public WatchRecord? Watched { get; private init; }

    /// <summary>The result of <c>dotnet test</c>, which never gives points; null if there is none that adds information.</summary>
    public TestedPart? Tested { get; private init; }

    /// <summary>The part's points. They come from <see cref="WatchedPass"/> or from <see cref="Grade"/>, which are never both
    /// set.</summary>
    public int Score => (WatchedPass?.Points ?? 0) + (Grade?.Score ?? 0);

    /// <summary>The maximum that <see cref="Score"/> could have reached; 0 if the part was not graded.</summary>
    public int GradedPoints => Grade?.MaxScore ?? WatchedPass?.Points ?? 0;

    /// <summary>The earlier labs for which the tests used a fake (a <i>model</i>) instead of the student's own solution.</summary>
    /// <remarks>The list comes from <see cref="Watched"/>, or else from <see cref="Grade"/>, or else is the course's default.</remarks>
    public string[] Models => Staleness.ExistingModels(Watched?.Models ?? Grade?.Models);

    /// <summary>The earlier labs whose unwritten code the latest result needs; empty if that result is stale.</summary>
    public IEnumerable<string?> MissingLabs => this switch
    {
        { Tested: { } tested } => tested.Change is null ? tested.Outcome.MissingLabs : [],
        { Watched: { } watched } => Staleness.IsStale(watched) ? [] : [watched.MissingLab],
        { Grade: { } grade } when !Staleness.IsStale(grade) => grade.Tests.SelectMany(test => test.Failures).Select(one => one.MissingLab),
        _ => [],
    };

    /// <summary>Reads the part's stored results, and merges them without running any test.</summary>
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

    /// <summary>Drops a grade of the skeleton (the starter code) if the student has edited the sources since.</summary>
    /// <remarks>A student may grade the skeleton once, and then use only the other two commands for weeks. Call this once any part of the
    /// lab has a result of those commands, so that the 0 points don't remain the lab's headline.</remarks>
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

    // Compares a failure, or a pass of one trial, with the result that gave the points. Both may be stale: the question here is whether
    // they tested the same code as each other. If they did, only a failure that contradicts the older result is news.
    private bool AddsInformation(WatchRecord watched)
    {
        bool hasFailed = watched.Outcome is not WatchOutcome.OneTrial;
        if (WatchedPass is { } pass) return hasFailed || (watched.SourceHash, watched.Release) != (pass.SourceHash, pass.Release);
        // Unlike above, the releases of Labs and of the course are not compared. So an update alone doesn't make a record news.
        if (Grade is null || watched.SourceHash != Grade.SubmissionHash) return true;
        bool gradeShowsFailure = Grade.Tests.Any(test => test.NeedsWork);
        return hasFailed && !gradeShowsFailure;
    }

    // dotnet test gives no points, so its result is shown only if it is a warning, or if the older results say too little about today's
    // code. The first rule that applies decides:
    // 1. Today's code fails in dotnet test: shown, whatever passed before.
    // 2. watch has a result: shown if that result is stale, or is a pass of just one trial.
    // 3. The grade is missing or stale: shown.
    // 4. The grade passed, but with too few trials: shown if today's code has passed all trials in dotnet test (IsDone).
    private bool AddsInformation(TestedPart tested)
    {
        // Change is null if neither the sources nor the lab have changed since dotnet test ran.
        bool failsWithCurrentSources = tested is { Outcome.HasFailed: true, Change: null };
        if (failsWithCurrentSources) return true;
        if (Watched is not null) return Watched.Outcome == WatchOutcome.OneTrial || Staleness.IsStale(Watched);
        if (Grade is null || Staleness.IsStale(Grade)) return true;
        bool hasPassedFewTrials = Grade.Score == Grade.MaxScore && Staleness.HasFewTrials(Grade);
        return hasPassedFewTrials && tested.IsDone;
    }
}
