namespace Labs.Grader.Classes;

/// <summary>What the instructor has written beside one name in <c>decisions.csv</c>. Several rows with that name make one
/// decision.</summary>
/// <param name="Place">The file and the line, for messages.</param>
/// <param name="Submission">The name of a submission, of an entry of the download, or of a version.</param>
/// <param name="StudentCell">The students or the group that it counts for, 'counts' or 'ignore'; empty if it has only a time.</param>
/// <param name="At">The time override; null if there is none.</param>
internal sealed record Decision(string Place, string Submission, string StudentCell, Moment? At)
{
    /// <summary>For a choice, the number of rows that make it. The instructor confirms an answer with one more row.</summary>
    public int ChoiceRows { get; init; } = 1;

    /// <summary>The round of <see cref="SeenWork"/> that the decision is about.</summary>
    public int Round { get; init; }

    /// <summary>Whether one of its rows has only a time, and was added by the grader for a question.</summary>
    public bool AnswersWithTime { get; init; }

    /// <summary>Whether the cell is 'ignore', so that the submission or the entry is not graded.</summary>
    public bool Ignores => StudentCell.ToLowerInvariant() is "ignore" or "ignored";

    /// <summary>Whether the cell has 'counts' or students. Both say that the submission or the version counts.</summary>
    public bool IsChoice => !Ignores && StudentCell.Length > 0;

    /// <summary>Whether the cell has students, and so says whose submission it is.</summary>
    public bool NamesStudents => IsChoice && StudentCell.ToLowerInvariant() is not "counts";

    /// <summary>Whether a choice also rejects other work of its students: a submission that was chosen earlier, or an upload that has been
    /// replaced. 'counts' does that. A single row with a login doesn't, because it may only say whose work this is. A second row confirms
    /// the choice.</summary>
    public bool IsAboutVersion => !NamesStudents || ChoiceRows > 1;

    /// <summary>Adds a later row with the same name, as 'counts' after 'ana'; returns null if the two contradict each other.</summary>
    public Decision? MergeWith(Decision later)
    {
        bool bothChoose = IsChoice && later.IsChoice;
        bool isConfirmation = bothChoose && !(NamesStudents && later.NamesStudents);
        bool cellsAgree = isConfirmation || StudentCell == later.StudentCell || StudentCell.Length == 0 || later.StudentCell.Length == 0;
        bool timesAgree = At is null || later.At is null || At == later.At;
        if (!cellsAgree || !timesAgree) return null;

        return this with
        {
            StudentCell = later.NamesStudents || StudentCell.Length == 0 ? later.StudentCell : StudentCell,
            At = At ?? later.At,
            AnswersWithTime = AnswersWithTime || later.AnswersWithTime,
            ChoiceRows = bothChoose ? ChoiceRows + 1 : ChoiceRows,
        };
    }
}
