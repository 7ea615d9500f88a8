namespace Labs.Grader.Classes;

/// <summary>What the grading has shown about a version.</summary>
/// <param name="Stage">Whether it has a result, or why it has none.</param>
/// <param name="Score">The points of its scenarios, or the most that they could be if it has no result.</param>
internal readonly record struct VersionGrade(VersionStage Stage, int Score, int MaxScore)
{
    /// <summary>Whether it has been graded.</summary>
    public bool HasResult => Stage is VersionStage.Refused or VersionStage.Graded;

    /// <summary>Whether it has work that can be graded, but no result.</summary>
    public bool IsUngraded => Stage is VersionStage.NotGradedYet or VersionStage.BeyondLimit;

    /// <summary>Whether it has no work, or doesn't compile.</summary>
    public bool IsUnfinished => Stage is VersionStage.NoWork or VersionStage.Refused;
}

/// <summary>How far the grading of a version has got.</summary>
internal enum VersionStage
{
    /// <summary>It is the skeleton, or has no sources.</summary>
    NoWork,

    /// <summary>Its sources can't be opened.</summary>
    Unreadable,

    /// <summary>It has no result yet, as in a dry run.</summary>
    NotGradedYet,

    /// <summary>It gets no result, because too many other commits have one.</summary>
    BeyondLimit,

    /// <summary>It doesn't compile, or breaks a rule.</summary>
    Refused,

    /// <summary>Its trials have run.</summary>
    Graded,
}
