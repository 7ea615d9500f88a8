namespace Labs.Grader.Grading;

/// <summary>The amount of text that a grade prints.</summary>
internal enum GradeDetail
{
    /// <summary>Only the summary line.</summary>
    Quiet,

    /// <summary>One screen: a line for each part, the failure to fix first, a few other failures, and the points.</summary>
    Normal,

    /// <summary>A table with a row for each scenario, and all different failures.</summary>
    Verbose,
}
