namespace Labs.Grader.Classes;

/// <summary>Records a piece of the instructor's input that the grader has skipped, and why, so that nothing is dropped silently.</summary>
/// <remarks>It is either an entry (a file or folder) of the downloaded submissions that is not graded, or a row of the roster that adds no
/// student.</remarks>
/// <param name="Name">The entry's name, or the row's file and line.</param>
/// <param name="Reason">A sentence without the full stop, such as "it is above the header".</param>
internal sealed record LeftOut(string Name, string Reason, MatchingOutcome Outcome = MatchingOutcome.Ignored)
{
    /// <summary>Whether skipping it is to be expected, as with a hidden file, so that the instructor needs no warning.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>The texts of a roster's row that the instructor must be shown, because they may be meant to change a score.</summary>
    public IReadOnlyList<string> Cells { get; init; } = [];

    /// <summary>The reason, followed by the <see cref="Cells"/>.</summary>
    public string ReasonAndCells =>
        Cells.Count == 0 ? Reason : $"{Reason}, and says {string.Join(", ", Cells.Select(cell => $"'{cell}'"))}";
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
