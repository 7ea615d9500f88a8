namespace Labs.Grader.Classes;

/// <summary>An entry of a download that is not graded, or a row of a roster that adds no student.</summary>
/// <param name="Name">The entry's name, or the row's file and line.</param>
/// <param name="Reason">The reason, as a sentence without the full stop.</param>
internal sealed record LeftOut(string Name, string Reason, MatchingOutcome Outcome = MatchingOutcome.Ignored)
{
    /// <summary>Whether every download or roster of this kind has such things, so that the instructor needs no warning.</summary>
    public bool IsRoutine { get; init; }
}

/// <summary>What has become of an entry of a download or a row of a roster, as <c>matching.csv</c> shows it.</summary>
internal enum MatchingOutcome
{
    /// <summary>It is graded, and the points count.</summary>
    Graded,

    /// <summary>Another attempt or submission counts instead.</summary>
    Replaced,

    /// <summary>It is not a submission, or not a student.</summary>
    Ignored,

    /// <summary>It is graded, but the points don't count until the instructor decides.</summary>
    Unresolved,

    /// <summary>The student has handed in nothing.</summary>
    Missing,
}
