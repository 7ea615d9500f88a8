namespace Labs.Grader.Classes;

/// <summary>What is known so far about the score of one version of a submission, which may not have been graded.</summary>
/// <param name="Stage">Whether the version has a result, or why it has none.</param>
/// <param name="Score">The points before any late penalty. Without a result, this is an upper bound: 0 if the version has no work, and
/// otherwise <paramref name="MaxScore"/>.</param>
/// <param name="MaxScore">The lab's maximum points.</param>
internal readonly record struct VersionGrade(VersionStage Stage, int Score, int MaxScore)
{
    /// <summary>Whether the version has been graded, so that <see cref="Score"/> is its real score.</summary>
    public bool HasResult => Stage is VersionStage.Refused or VersionStage.Graded;

    /// <summary>Whether the version could be graded, but has no result. An empty or unreadable version is not "ungraded".</summary>
    public bool IsUngraded => Stage is VersionStage.NotGradedYet or VersionStage.BeyondLimit;

    /// <summary>Whether the student's work is missing or was refused, as for a compile error.</summary>
    public bool IsUnfinished => Stage is VersionStage.NoWork or VersionStage.Refused;
}

/// <summary>How far the grading of a version has progressed.</summary>
internal enum VersionStage
{
    /// <summary>The version is the unchanged skeleton from the handout, or has no sources.</summary>
    NoWork,

    /// <summary>The sources can't be opened, as with a damaged archive.</summary>
    Unreadable,

    /// <summary>No result has been requested yet, or none was available, as in a dry run.</summary>
    NotGradedYet,

    /// <summary>The version is a commit that is left ungraded, because <see cref="VersionResults.CommitsMax"/> has been reached.</summary>
    BeyondLimit,

    /// <summary>The grader has rejected the sources, because they don't compile or break a rule.</summary>
    Refused,

    /// <summary>The version's trials have run.</summary>
    Graded,
}
