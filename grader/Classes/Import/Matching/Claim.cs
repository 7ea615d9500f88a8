namespace Labs.Grader.Classes;

/// <summary>A reason why a submission may count for a student.</summary>
/// <param name="Submission">The submission.</param>
/// <param name="Member">The student.</param>
/// <param name="Kind">The strength of the reason.</param>
/// <param name="By">What fits, such as "login". For a guess, a sentence about what is unclear.</param>
internal sealed record Claim(ClassSubmission Submission, RosterStudent Member, ClaimKind Kind, string By)
{
    /// <summary>The student's name and ids in the download; null if it doesn't name the student.</summary>
    public Person? Author { get; init; }
}

/// <summary>The reasons why a submission may count for a student, the strongest first.</summary>
internal enum ClaimKind
{
    /// <summary>The instructor says so.</summary>
    Decided,

    /// <summary>The student is the only author.</summary>
    Own,

    /// <summary>The student is one of several authors, or is in the group that the submission is named after.</summary>
    Shared,

    /// <summary>Another member of the student's team is an author.</summary>
    Teammate,

    /// <summary>Another member of the student's group is an author, but the group may be a tutorial.</summary>
    Classmate,

    /// <summary>The student may be an author.</summary>
    Guess,
}
