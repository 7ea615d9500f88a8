namespace Labs.Grader.Classes;

/// <summary>What the instructor has decided about one name in <c>decisions.csv</c>, the file for answering the grader's
/// questions.</summary>
/// <remarks>For example, the row <c>final-version,ana,</c> says that the submission 'final-version' is Ana's. Such a decision, which makes
/// the named work count, is a <i>choice</i>. A name may have several rows, because the grader adds a new row when it asks again.
/// <see cref="MergeWith"/> combines these rows into one decision.</remarks>
/// <param name="Place">The file and the line of the first row, for messages.</param>
/// <param name="Submission">The column <c>submission</c>: the name of a submission, of a file or folder in the download, or of one version
/// of a submission, such as a commit.</param>
/// <param name="StudentCell">The column <c>student</c>: the students or the group who get the points, or 'counts', or 'ignore'. It is empty
/// if the instructor has entered only a time.</param>
/// <param name="At">The column <c>submitted</c>: a submission time that overrides all other evidence; null if there is none.</param>
internal sealed record Decision(string Place, string Submission, string StudentCell, Moment? At)
{
    /// <summary>If <see cref="IsChoice"/>, the number of rows that make the choice. Filling in one more row confirms a choice.</summary>
    public int ChoiceRows { get; init; } = 1;

    /// <summary>Dates the decision, so that it can be compared with other decisions and with work that has arrived since.</summary>
    /// <remarks>The round is a counter that goes up with each run that finds new work. See <see cref="VersionRounds"/>.</remarks>
    public int Round { get; init; }

    /// <summary>Whether a question was answered with just a time: some row has a time and a question, but no student cell.</summary>
    /// <remarks>The grader asked for such a time, so <see cref="OverrideTargetFinder"/> accepts it as plausible for an attempt, even if it
    /// doesn't make that attempt less late.</remarks>
    public bool AnswersWithTime { get; init; }

    /// <summary>Whether the student cell says 'ignore', so that the named work is not graded.</summary>
    public bool Ignores => StudentCell.ToLowerInvariant() is "ignore" or "ignored";

    /// <summary>Whether the student cell says 'counts' or names students. Both mean that the named work counts.</summary>
    public bool IsChoice => !Ignores && StudentCell.Length > 0;

    /// <summary>Whether the student cell names students or a group, and so says whose submission it is.</summary>
    public bool NamesStudents => IsChoice && StudentCell.ToLowerInvariant() is not "counts";

    /// <summary>Whether a choice also rejects other work of its students: a submission that was chosen earlier, or an upload that a later
    /// download has replaced. It is meaningful only if <see cref="IsChoice"/>.</summary>
    /// <remarks>'counts' always rejects such work. A single row with a login doesn't, because the instructor may only have meant to say
    /// whose work this is. A second row confirms that the choice is deliberate.</remarks>
    public bool RejectsOtherWork => !NamesStudents || ChoiceRows > 1;

    /// <summary>Combines this decision with a later row for the same name; returns null if the two contradict each other.</summary>
    public Decision? MergeWith(Decision later)
    {
        // 'counts' confirms any other choice, so 'ana' and 'counts' merge into 'ana', in either order. But 'ana' contradicts 'bo'.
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
