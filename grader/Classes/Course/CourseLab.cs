using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>A lab of a course, with the scores from its gradebook. <see cref="CourseFile"/> reads these labs.</summary>
/// <param name="Name">The heading of its column.</param>
/// <param name="Weight">The share of the total that all its points are worth.</param>
/// <param name="Scores">The rows of its gradebook that belong to a student.</param>
internal sealed record CourseLab(string Name, decimal Weight, IReadOnlyList<LabScore> Scores)
{
    /// <summary>The folder that the scores are from; null if they were not read from one.</summary>
    public ResultsFolder? Results { get; init; }

    /// <summary>The command that brings its gradebook up to date.</summary>
    public string ResumeCommand => $"labs batch {ShellWord.Quote($"{Results?.Folder}")}";

    /// <summary>The maximum points of its results; 0 if it has no result.</summary>
    public decimal MaxScore { get; init; }

    /// <summary>The deadline of its batch; null if the batch had none, or if the deadline can't be read any more.</summary>
    public Deadline? Deadline { get; init; }

    /// <summary>Its column in the grade file; null if there is no grade file, or no such column.</summary>
    public GradeColumn? Column { get; init; }

    /// <summary>The number of its line in the course file.</summary>
    public int LineNumber { get; init; }

    /// <summary>The parts for which its results give points; null if no result can be read.</summary>
    public IReadOnlyList<string>? Parts { get; init; }

    /// <summary>Whether the course file confirms that it counts parts of an earlier line again.</summary>
    public bool IsRepeatMeant { get; init; }

    /// <summary>The submissions whose authors are not settled.</summary>
    public IReadOnlyList<string> Unresolved { get; init; } = [];

    /// <summary>What the instructor should know about its gradebook, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
