using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The parts that a course has dropped from a lab, by removing them from <c>parts</c> in its <c>lab.json</c>.</summary>
internal static partial class DroppedParts
{
    /// <summary>Says which parts are dropped, and which other parts of the course need them, in sentences.</summary>
    public static IEnumerable<string> Describe(LabCatalog catalog, Suite suite) => Name(suite).Concat(Gaps(catalog, suite));

    /// <summary>Says which parts are dropped, in at most one sentence.</summary>
    public static IEnumerable<string> Name(Suite suite) =>
        suite.DroppedParts.Count == 0 ? [] : [$"This course leaves out {Coverage.NameOf(suite.DroppedParts)} of {suite.Lab.Name}."];

    /// <summary>Says which parts of the course need a dropped part, and what to do, in one line for each lab.</summary>
    /// <param name="suite">The suite whose parts may be dropped.</param>
    /// <param name="labs">The labs that may need them; null for all labs of the course.</param>
    public static IEnumerable<string> Gaps(LabCatalog catalog, Suite suite, IEnumerable<string>? labs = null) =>
        from name in suite.DroppedParts.Count == 0 ? [] : labs ?? LabsOfCourse(catalog, suite)
        let lab = name == suite.Lab.Name ? suite.Lab : catalog.LabOf(name)
        let needs = lab.Parts.SelectMany(part => suite.DroppedPartsNeededBy(lab, part), (part, needed) => (part.Name, needed)).ToList()
        where needs.Count > 0
        let users = Coverage.NameOf([.. needs.Select(need => need.Name).Distinct()])
        let missing = Coverage.NameOf([.. needs.Select(need => need.needed).Distinct()])
        select $"Students need the dropped {missing} of {suite.Lab.Name} for {users} of {name}. Restore {missing}, drop {users}, "
            + $"or change \"needs\" of {users} in labs/{name}/{Lab.FileName}.";

    /// <summary>Reads a lab's <c>lab.json</c>, without the scenarios of dropped parts.</summary>
    /// <remarks>Only the suite knows a scenario's part. It may need a build, so it is loaded only if a page has a part that the file
    /// lacks. In a handout, neither has the part.</remarks>
    public static Lab LabWithout(LabCatalog catalog, string name)
    {
        var lab = catalog.LabOf(name);
        bool hasOthers = Folders.FilesIn(Path.Combine(catalog.LabsFolder, name), "*.md")
            .Where(File.Exists).SelectMany(File.ReadLines).Select(PartOfHeading)
            .Any(part => part is not null && !lab.Parts.Any(listed => listed.Name == part));
        return hasOthers ? catalog.Open(name).Suite.Lab : lab;
    }

    /// <summary>Returns the letter in a heading such as <c>## Part C: a lock</c>; null for any other line.</summary>
    public static string? PartOfHeading(string line) =>
        Heading().Match(line) is { Success: true } match ? match.Groups["part"].Value : null;

    // An instructor's clone also has the labs that the course doesn't hand out.
    private static IEnumerable<string> LabsOfCourse(LabCatalog catalog, Suite suite)
    {
        var listed = catalog.IsInstructors ? CourseSettings.Load(catalog.Course).Labs : null;
        return listed is null or ["all"] ? catalog.Labs() : catalog.Labs().Intersect(listed.Append(suite.Lab.Name));
    }

    [GeneratedRegex(@"^#+ +Part (?<part>[A-Z])(?![\w']| and | to )", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Heading();
}
