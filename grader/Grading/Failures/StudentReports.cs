using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns a result into the report from which a student's files are written.</summary>
internal static class StudentReports
{
    /// <summary>Makes the report that a student gets, in the words that a terminal has.</summary>
    public static StudentReport Of(LabResult result, GradeSettings settings, IReadOnlyList<string> references) =>
        Of(result, settings.Suite.Suite.Lab) with { Words = new StoredWords(settings, result, references) };

    /// <summary>Makes the report of a result that needs no words, such as that of a submission that was not run.</summary>
    public static StudentReport Of(LabResult result, Lab lab) => new(result)
    {
        Bugs = BugOrder.Of(result),
        ShowsHidden = lab.ReportsHidden,
        PartTitles = lab.Parts.ToDictionary(part => part.Name, part => part.Title),
    };
}
