using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tells whether a stored result is out of date, so that <c>labs status</c> doesn't present old points as current.</summary>
/// <remarks>
/// <para>A result stores a hash of the student's sources, and the releases of Labs and of the course. This class compares them with the
/// current ones.</para>
/// <para>The hash also covers the earlier labs that this lab builds on, except those that were replaced by a <i>model</i> (a fake). So the
/// current hash must be computed with the same models as the stored result. Hashes are cached, so an instance doesn't notice later
/// edits.</para>
/// </remarks>
internal sealed class Staleness(LabCatalog catalog, Lab lab)
{
    // Only supplies Release: the current releases of Labs and of the course, in the form in which "labs watch" stores them.
    private readonly WatchRecords _watchRecords = new(catalog, lab.Name);
    private readonly Dictionary<string, string> _hashesByModels = [];

    /// <summary>Says in a few words why a new grade might give different points; null if the stored grade still holds.</summary>
    public string? ReasonFor(LabResult grade)
    {
        if (!HasSameSources(grade)) return "sources changed since";
        if (IsBeforeUpdate(grade)) return "lab updated since";
        return HasFewTrials(grade) ? "with fewer trials than a grade" : null;
    }

    /// <summary>Says in a few words why <c>watch</c> might now give a different result; null if the record still holds.</summary>
    public string? ReasonFor(WatchRecord watched)
    {
        if (watched.SourceHash != CurrentSourceHash(ExistingModels(watched.Models))) return "sources changed since";
        return watched.Release != _watchRecords.Release ? "lab updated since" : null;
    }

    /// <summary>Whether the sources or the lab have changed since a grade.</summary>
    public bool IsStale(LabResult grade) => !HasSameSources(grade) || IsBeforeUpdate(grade);

    /// <summary>Whether the sources or the lab have changed since <c>watch</c> ran.</summary>
    public bool IsStale(WatchRecord watched) => ReasonFor(watched) is not null;

    /// <summary>Whether a scenario earned points with fewer trials than a full grade runs.</summary>
    public bool HasFewTrials(LabResult grade) =>
        grade.Tests.Any(test => test.Score > 0 && test.Trials < CurrentScenarioOf(test)?.Trials);

    /// <summary>Whether a grade was made from the current sources.</summary>
    public bool HasSameSources(LabResult grade) => grade.SubmissionHash == CurrentSourceHash(ExistingModels(grade.Models));

    /// <summary>Whether Labs (<c>Framework</c>), the course, or the points of a graded scenario have changed since a grade.</summary>
    public bool IsBeforeUpdate(LabResult grade) =>
        grade.Framework != Release.Current
        || grade.CourseRelease != CourseRelease.Of(catalog.Root)
        || grade.Tests.Any(test => CurrentScenarioOf(test)?.Points != test.Points);

    /// <summary>Returns a stored result's models, without any that an update of the lab has removed.</summary>
    /// <param name="stored">The stored models; null for the course's default, which is <c>Lab.WithModel</c>.</param>
    public string[] ExistingModels(IReadOnlyList<string>? stored) => [.. lab.Models.Intersect(stored ?? lab.WithModel)];

    // Hashes the student's own working copy, as a grade does. The hash is empty if the files can't be read.
    private string CurrentSourceHash(IReadOnlyList<string> models)
    {
        string key = string.Join(' ', models);
        if (!_hashesByModels.ContainsKey(key))
            _hashesByModels[key] =
                SourcesToCompile.HashOf(new SubmissionChoice(catalog, Given: null, WithReference: []) { WithModel = models }, lab);
        return _hashesByModels[key];
    }

    // Returns null if the lab no longer has that scenario.
    private LabScenario? CurrentScenarioOf(TestResult test) => lab.Scenarios.FirstOrDefault(scenario => scenario.Name == test.Name);
}
