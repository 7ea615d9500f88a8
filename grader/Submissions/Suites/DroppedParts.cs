using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Tells users which parts of a lab their course has dropped, and warns if a remaining part depends on a dropped one.</summary>
/// <remarks>
/// <para>A lab is divided into parts (A, B, ...). An instructor drops a part by removing it from <c>parts</c> in the lab's <c>lab.json</c>.
/// Its scenarios stay in the compiled suite, which is how <see cref="Suite.DroppedParts"/> detects it.</para>
/// <para>Dropping a part leaves a <i>gap</i> if students still have to solve that part in order to pass another part. A part lists its
/// prerequisites under <c>needs</c> in <c>lab.json</c>. By default, it needs the earlier parts of its own lab and all parts of the labs
/// that its lab builds on, except for optional parts.</para>
/// </remarks>
internal static partial class DroppedParts
{
    /// <summary>Returns the lines that name the dropped parts and any gaps that they leave.</summary>
    public static IEnumerable<string> Describe(LabCatalog catalog, Suite suite) => Name(suite).Concat(Gaps(catalog, suite));

    /// <summary>Returns one sentence that names the dropped parts, or nothing if no part is dropped.</summary>
    public static IEnumerable<string> Name(Suite suite) =>
        suite.DroppedParts.Count == 0 ? [] : [$"This course leaves out {GradedScope.NameOf(suite.DroppedParts)} of {suite.Lab.Name}."];

    /// <summary>Returns one line for each lab that needs a dropped part of <paramref name="suite"/>, with advice on how to close the
    /// gap.</summary>
    /// <param name="labs">The labs to check; null for all labs of the course.</param>
    public static IEnumerable<string> Gaps(LabCatalog catalog, Suite suite, IEnumerable<string>? labs = null) =>
        from name in suite.DroppedParts.Count == 0 ? [] : labs ?? LabsOfCourse(catalog, suite)
        let lab = name == suite.Lab.Name ? suite.Lab : catalog.LabOf(name)
        let needs = lab.Parts.SelectMany(part => suite.DroppedPartsNeededBy(lab, part), (part, needed) => (part.Name, needed)).ToList()
        where needs.Count > 0
        let users = GradedScope.NameOf([.. needs.Select(need => need.Name).Distinct()])
        let missing = GradedScope.NameOf([.. needs.Select(need => need.needed).Distinct()])
        select $"Students need the dropped {missing} of {suite.Lab.Name} for {users} of {name}. Restore {missing}, drop {users}, "
            + $"or change \"needs\" of {users} in labs/{name}/{Lab.FileName}.";

    /// <summary>Reads a lab's <c>lab.json</c>, and leaves out the scenarios of dropped parts.</summary>
    /// <remarks>Only the compiled suite knows which part a scenario belongs to, and loading the suite may need a slow build. So the suite
    /// is loaded only if there is a sign of a dropped part: a Markdown page of the lab has a heading for a part that <c>lab.json</c>
    /// doesn't list. The students' repository never has that sign, because dropped parts are already removed from its pages.</remarks>
    public static Lab ReadLab(LabCatalog catalog, string name)
    {
        var lab = catalog.LabOf(name);
        bool hasUnlistedPart = Folders.FilesIn(Path.Combine(catalog.LabsFolder, name), "*.md")
            .Where(File.Exists).SelectMany(File.ReadLines).Select(PartOfHeading)
            .Any(part => part is not null && !lab.Parts.Any(listed => listed.Name == part));
        return hasUnlistedPart ? catalog.LoadSuite(name).Suite.Lab : lab;
    }

    /// <summary>Returns the letter in a heading such as <c>## Part C: a lock</c>; null for any other line.</summary>
    public static string? PartOfHeading(string line) =>
        Heading().Match(line) is { Success: true } match ? match.Groups["part"].Value : null;

    // An instructor's repository (the one with solutions) also contains labs that the course doesn't hand out. Gaps in those don't matter,
    // so use the list of labs in labs/course.json, if there is one.
    private static IEnumerable<string> LabsOfCourse(LabCatalog catalog, Suite suite)
    {
        var listed = catalog.HasSolutions ? CourseSettings.Load(catalog.Course).Labs : null;
        return listed is null or ["all"] ? catalog.Labs() : catalog.Labs().Intersect(listed.Append(suite.Lab.Name));
    }

    // The lookahead rejects headings that are not the section of a single part, such as "Part Two", "Part A's rules" and "Part A and B".
    [GeneratedRegex(@"^#+ +Part (?<part>[A-Z])(?![\w']| and | to )", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Heading();
}
