namespace Labs.Grader.Classes;

/// <summary>A reason why a submission may count for a student on the roster (the <paramref name="Member"/>).</summary>
/// <remarks>Matching collects all such reasons before it decides anything, so that conflicting evidence is noticed. For example, if Bo
/// submits for a team, Bo gets a <see cref="ClaimKind.SoleAuthor"/> claim, and each member of the team gets a
/// <see cref="ClaimKind.Teammate"/> claim. <see cref="ClaimContest"/> then weighs the claims of each student.</remarks>
internal sealed record Claim(ClassSubmission Submission, RosterStudent Member, ClaimKind Kind)
{
    /// <summary>Whether the claim is enough to give the student points. Otherwise it can only raise a question.</summary>
    public bool IsCertain => Kind is not (ClaimKind.DoubtfulTeammate or ClaimKind.Guess);

    /// <summary>For a certain claim, the evidence to show to the instructor, such as "login" or "teammate of ana".</summary>
    public string MatchedBy { get; init; } = "";

    /// <summary>For an uncertain claim, what is unclear, in words for the instructor.</summary>
    public string Doubt { get; init; } = "";

    /// <summary>The name and ids in the download that matched the student; null if the claim instead comes from a group's name, from a
    /// teammate, or from the instructor naming the student.</summary>
    public Person? Author { get; init; }

    /// <summary>Whether the submission is named after the student's group, as 'raft-team-7' is.</summary>
    public bool IsOfNamedGroup => Kind == ClaimKind.Shared && Author is null;

    /// <summary>Whether the instructor has written 'counts' beside the submission in <c>decisions.csv</c>. That choice also applies to the
    /// student's teammates.</summary>
    public bool IsChosen { get; init; }

    /// <summary>Whether the student and the submission's author are in a team that must get a single score. The student's own submission
    /// then competes with this submission, instead of taking precedence.</summary>
    public bool HasOneScore { get; init; }
}

/// <summary>The reasons why a submission may count for a student.</summary>
/// <remarks>The order matters: claims are ranked by this value, the strongest first.</remarks>
internal enum ClaimKind
{
    /// <summary>The instructor has named the student, or chosen the submission, in <c>decisions.csv</c>.</summary>
    Decided,

    /// <summary>The student is the only author.</summary>
    SoleAuthor,

    /// <summary>The student is one of several authors, or is in the group that the submission is named after.</summary>
    Shared,

    /// <summary>A member of the student's team is an author.</summary>
    Teammate,

    /// <summary>The submission is from the student's group or from one of its members, but the group may not be a team.</summary>
    DoubtfulTeammate,

    /// <summary>The student may be an author, but the evidence is weak or contradictory, such as a name that is only similar.</summary>
    Guess,
}
