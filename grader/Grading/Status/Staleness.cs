using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tells whether a stored result still holds for today's sources and today's lab.</summary>
internal sealed class Staleness(LabCatalog catalog, Lab lab)
{
    private readonly WatchRecords _records = new(catalog, lab.Name);
    private readonly Dictionary<string, string> _hashesByModels = [];

    /// <summary>Says why a grade today may give other points; null if it won't.</summary>
    public string? ReasonFor(LabResult grade)
    {
        if (!HasSameSources(grade)) return "sources changed since";
        if (IsBeforeUpdate(grade)) return "lab updated since";
        return HasFewTrials(grade) ? "with fewer trials than a grade" : null;
    }

    /// <summary>Says why <c>watch</c> may find something else today; null if it won't.</summary>
    public string? ReasonFor(WatchRecord watched)
    {
        if (watched.SourceHash != SourceHashOn(ExistingModels(watched.Models))) return "sources changed since";
        return watched.Release != _records.Release ? "lab updated since" : null;
    }

    /// <summary>Whether the sources or the lab have changed since a grade.</summary>
    public bool IsStale(LabResult grade) => !HasSameSources(grade) || IsBeforeUpdate(grade);

    /// <summary>Whether the sources or the lab have changed since <c>watch</c> ran.</summary>
    public bool IsStale(WatchRecord watched) => ReasonFor(watched) is not null;

    /// <summary>Whether a scenario has got points with fewer trials than the lab gives it.</summary>
    public bool HasFewTrials(LabResult grade) => grade.Tests.Any(test => test.Score > 0 && test.Trials < Listed(test)?.Trials);

    /// <summary>Whether a grade is of today's sources.</summary>
    public bool HasSameSources(LabResult grade) => grade.SubmissionHash == SourceHashOn(ExistingModels(grade.Models));

    /// <summary>Whether Labs, the course, or the points of a graded scenario have changed since a grade.</summary>
    public bool IsBeforeUpdate(LabResult grade) =>
        grade.Framework != Release.Current
        || grade.CourseRelease != CourseRelease.Of(catalog.Root)
        || grade.Tests.Any(test => Listed(test)?.Points != test.Points);

    /// <summary>Returns a stored result's models, without those that an update has removed. Null stands for those of the course.</summary>
    public string[] ExistingModels(IReadOnlyList<string>? stored) => [.. lab.Models.Intersect(stored ?? lab.WithModel)];

    // The hash doesn't include the sources of a lab that a model replaces.
    private string SourceHashOn(IReadOnlyList<string> models)
    {
        string key = string.Join(' ', models);
        if (!_hashesByModels.ContainsKey(key))
            _hashesByModels[key] = ReadSubmission.HashOf(new SubmissionChoice(catalog, null, []) { WithModel = models }, lab);
        return _hashesByModels[key];
    }

    private LabScenario? Listed(TestResult test) => lab.Scenarios.FirstOrDefault(scenario => scenario.Name == test.Name);
}
