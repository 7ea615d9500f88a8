using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>One lab as it enters the course totals: its row in the instructor's <see cref="CourseFile"/>, and the students'
/// scores.</summary>
/// <remarks>The scores come from the gradebook that the lab's <i>batch</i> (its run of <c>labs batch</c>) wrote. A lab that is graded week
/// by week has a batch, and thus a <see cref="CourseLab"/>, for each week.</remarks>
/// <param name="Name">The lab's name in messages, and the heading of its column in the totals.</param>
/// <param name="Weight">The points that a full score in this lab adds to the total.</param>
/// <param name="Scores">The gradebook's rows that belong to a student.</param>
internal sealed record CourseLab(string Name, decimal Weight, IReadOnlyList<LabScore> Scores)
{
    /// <summary>The batch's results folder; null if the scores were not read from a folder.</summary>
    public ResultsFolder? Results { get; init; }

    /// <summary>The command that brings the gradebook up to date.</summary>
    public string ResumeCommand => $"labs batch {ShellWord.Quote($"{Results?.Folder}")}";

    /// <summary>The lab's maximum points, before weighting; 0 if the gradebook has no result that shows them.</summary>
    public decimal MaxScore { get; init; }

    /// <summary>The batch's deadline and late penalties; null if the batch had none, or if they can't be read any more.</summary>
    public Deadline? Deadline { get; init; }

    /// <summary>The lab's column in the grade file that was exported from the learning platform; null if there is no such file or
    /// column.</summary>
    public GradeColumn? Column { get; init; }

    /// <summary>Whether the instructor has written the <see cref="Name"/> in the course file.</summary>
    public bool IsNamed { get; init; }

    /// <summary>The lab's line in the course file, for messages.</summary>
    public int LineNumber { get; init; }

    /// <summary>The parts of the lab, such as A and B, for which the batch gave points; null if no result can be read.</summary>
    public IReadOnlyList<string>? Parts { get; init; }

    /// <summary>Whether the instructor has confirmed that this row deliberately counts parts which an earlier row already counts.</summary>
    public bool IsRepeatMeant { get; init; }

    /// <summary>The names of the submissions that count for nobody, because it is not clear whose they are.</summary>
    public IReadOnlyList<string> Unresolved { get; init; } = [];

    /// <summary>Messages for the instructor about this lab, such as a warning that its grades are incomplete.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
