namespace Labs.Grader.Classes;

/// <summary>A reason why a submission may count for a student.</summary>
internal sealed record Claim(ClassSubmission Submission, RosterStudent Member, ClaimKind Kind)
{
    /// <summary>Whether the claim is enough to give the student points. Otherwise it can only raise a question.</summary>
    public bool IsCertain => Kind is not (ClaimKind.DoubtfulTeammate or ClaimKind.Guess);

    /// <summary>For a certain claim, what it is based on, such as "login" or "teammate of ana".</summary>
    public string By { get; init; } = "";

    /// <summary>For any other claim, what is unclear, in words for the instructor.</summary>
    public string Doubt { get; init; } = "";

    /// <summary>The student's name and ids in the download; null if the claim comes from a group, a teammate or a decision's
    /// logins.</summary>
    public Person? Author { get; init; }

    /// <summary>Whether the submission is named after the student's group, as 'raft-team-7' is.</summary>
    public bool IsOfNamedGroup => Kind == ClaimKind.Shared && Author is null;

    /// <summary>Whether the instructor has written 'counts' beside the submission, which then holds for the student's team, too.</summary>
    public bool IsChosen { get; init; }

    /// <summary>Whether the student and the author must have one score, so that the student's own work doesn't come first.</summary>
    public bool HasOneScore { get; init; }
}

/// <summary>The reasons why a submission may count for a student. Claims are ranked in this order, the strongest first.</summary>
internal enum ClaimKind
{
    /// <summary>The instructor says so.</summary>
    Decided,

    /// <summary>The student is the only author.</summary>
    SoleAuthor,

    /// <summary>The student is one of several authors, or is in the group that the submission is named after.</summary>
    Shared,

    /// <summary>A member of the student's team is an author.</summary>
    Teammate,

    /// <summary>The submission is from the student's group or from one of its members, but the group may not be a team.</summary>
    DoubtfulTeammate,

    /// <summary>The student may be an author.</summary>
    Guess,
}
