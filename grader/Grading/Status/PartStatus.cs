using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>What is known about one part of a lab, from three commands: the last grade, <c>watch</c>, and <c>dotnet test</c>.</summary>
/// <remarks>
/// <para>Each command stores one result for each part, without a time. Their order follows from which files exist: a grade deletes the
/// other two (<see cref="LastGrades.Keep"/>), and <c>watch</c> usually deletes that of <c>dotnet test</c>
/// (<see cref="WatchRecords.Keep"/>). So the grade counts as the oldest, and <c>dotnet test</c> as the latest.</para>
/// <para>The latest result decides, unless an older one says more about the same sources. For example, one passed trial of each scenario
/// in <c>watch</c> doesn't hide a grade of the same files. The constructor drops the results that add nothing.</para>
/// </remarks>
internal sealed class PartStatus
{
    private readonly Staleness _staleness;

    /// <summary>Reads the stored results.</summary>
    public PartStatus(LabCatalog catalog, Lab lab, LabPart part, Staleness staleness)
    {
        (Part, _staleness) = (part, staleness);
        var grade = new LastGrades(catalog).Find(lab.Name, part.Name);
        var watched = new WatchRecords(catalog, lab.Name).Find(part.Name);
        var tested = TestedPart.Find(catalog, lab, part.Name);
        Grade = watched is { Outcome: WatchOutcome.AllTrials } ? null : grade;
        Watched = watched is not null && AddsToGrade(Grade, watched) ? watched : null;
        Tested = tested is not null && AddsToGradeAndWatch(tested) ? tested : null;
    }

    /// <summary>The part as <c>lab.json</c> lists it.</summary>
    public LabPart Part { get; }

    /// <summary>The last grade; null if there is none, or if all trials have since passed in <c>watch</c>, which then has the
    /// points.</summary>
    public LabResult? Grade { get; }

    /// <summary>What <c>watch</c> has found; null if nothing, or nothing new.</summary>
    public WatchRecord? Watched { get; }

    /// <summary>What <c>dotnet test</c> has found; null if nothing, or nothing new. It never gives points.</summary>
    public TestedPart? Tested { get; }

    /// <summary>The points that the part has got, either in <c>watch</c> or in the grade. At most one of them has any.</summary>
    public int Score => (Watched?.Points ?? 0) + (Grade?.Score ?? 0);

    /// <summary>The points that the part could have got; 0 if it was not graded.</summary>
    public int GradedPoints => Grade?.MaxScore ?? Watched?.Points ?? 0;

    /// <summary>The models that <c>watch</c> has used, or else the grade, or else those of the course.</summary>
    public string[] Models => _staleness.ExistingModels(Watched?.Models ?? Grade?.Models);

    /// <summary>Whether the latest result is a pass, even a stale one.</summary>
    public bool HasPassed()
    {
        if (Tested is not null) return Tested.Outcome.HasPassed;
        if (Watched is not null) return Watched.Outcome is WatchOutcome.OneTrial or WatchOutcome.AllTrials;
        return Grade is not null && Grade.Score == Grade.MaxScore;
    }

    /// <summary>Whether a grade today may give other points than <see cref="Score"/>.</summary>
    public bool HasStalePoints() =>
        (Grade is { MaxScore: not 0 } && _staleness.ReasonFor(Grade) is not null)
        || (Watched is { Points: > 0 } && _staleness.ReasonFor(Watched) is not null);

    /// <summary>Returns the latest result after any earlier points, as in "5 of 10 in the last grade; then not written yet in
    /// watch".</summary>
    public string Describe()
    {
        if (Tested is not null) return (EarlierPointsInWatch() ?? EarlierPointsInGrade()) + Tested.Describe();
        if (Watched is not null) return EarlierPointsInGrade() + DescribeWatch(Watched);
        return Grade is null ? "not graded" : DescribeGrade(Grade);
    }

    // For the same sources, only a failure is new, and only if the grade has left the student nothing to fix.
    private static bool AddsToGrade(LabResult? grade, WatchRecord watched)
    {
        if (grade is null || watched.SourceHash != grade.SubmissionHash) return true;
        return watched.Outcome != WatchOutcome.OneTrial && !grade.Tests.Any(test => test.IsOpen);
    }

    // A failure of today's sources always adds something. Any other result does only if the one before it is missing, stale or had
    // few trials.
    private bool AddsToGradeAndWatch(TestedPart tested)
    {
        bool failsToday = tested is { Outcome.HasFailed: true, Change: null };
        if (failsToday) return true;
        if (Watched is not null) return Watched.Outcome == WatchOutcome.OneTrial || _staleness.ReasonFor(Watched) is not null;
        if (Grade is null || !_staleness.HasSameSources(Grade) || _staleness.IsBeforeUpdate(Grade)) return true;
        // The sources and the lab are the same, so the only reason left is that the grade had few trials.
        bool hasPassedFewTrials = Grade.Score == Grade.MaxScore && _staleness.ReasonFor(Grade) is not null;
        return hasPassedFewTrials && tested.IsDone;
    }

    private string? EarlierPointsInWatch() => Watched is { Points: > 0 } ? $"{Watched.Points} of {Watched.Points} in watch; then " : null;

    private string? EarlierPointsInGrade() =>
        Grade is { MaxScore: > 0 } ? $"{Grade.Score} of {Grade.MaxScore} in the last grade; then " : null;

    private string DescribeWatch(WatchRecord watched)
    {
        string found = watched.Outcome switch
        {
            WatchOutcome.AllTrials when watched.Points == 0 => "optional, all scenarios passed in watch",
            WatchOutcome.AllTrials => $"{watched.Points} of {watched.Points}, all scenarios passed in watch",
            WatchOutcome.OneTrial => "one trial of each scenario passed in watch",
            WatchOutcome.Unwritten => "not written yet in watch",
            _ => $"'{PlainText.Line(watched.Scenario.Replace('_', ' '))}' failed in watch",
        };
        return _staleness.ReasonFor(watched) is { } reason ? $"{found}, {reason}" : found;
    }

    private string DescribeGrade(LabResult grade)
    {
        string points = grade.MaxScore == 0 ? "optional" : $"{grade.Score} of {grade.MaxScore}";
        string?[] remarks = [points, RemarkOnScenarios(grade), _staleness.ReasonFor(grade)];
        return string.Join(", ", remarks.OfType<string>());
    }

    private static string? RemarkOnScenarios(LabResult grade)
    {
        if (grade.Tests.All(test => test.Failures is [{ IsUnwritten: true }, ..])) return "not written yet";
        int failed = grade.Tests.Count(test => test.IsOpen);
        if (failed > 0) return $"{failed} of {grade.Tests.Count} scenarios failed";
        return grade.MaxScore == 0 ? "passed" : null;
    }
}
