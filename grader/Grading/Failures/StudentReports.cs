using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Builds the <see cref="StudentReport"/> from which a student's report files are written, by adding to a result what it doesn't
/// store: the order of its bugs, the titles of the lab's parts, and the wording of its failures.</summary>
internal static class StudentReports
{
    /// <summary>Builds a report that describes failures in the same words as the terminal.</summary>
    /// <param name="references">The earlier labs for which the reference solution replaced the student's code.</param>
    public static StudentReport Create(LabResult result, GradeSettings settings, IReadOnlyList<string> references) =>
        Create(result, settings.Suite.Suite.Lab) with { Wording = new FailureTextFormatter(settings, result, references) };

    /// <summary>Builds a report without the terminal's wording, which is enough if no trial has run, as after a compile error.</summary>
    public static StudentReport Create(LabResult result, Lab lab) => new(result)
    {
        Bugs = BugOrder.ListBugs(result),
        ShowsHidden = lab.ReportsHidden,
        PartTitles = lab.Parts.ToDictionary(part => part.Name, part => part.Title),
    };
}
