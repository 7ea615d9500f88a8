using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Authoring;

/// <summary>Writes the lines that <c>labs handout</c> prints to tell the instructor what students get, and what they don't.</summary>
/// <remarks>
/// <para>A forgotten option or setting could publish hints or hidden scenarios, or grade the wrong parts of a lab. These lines let the
/// instructor notice that before publishing the handout (the students' repository) or a Gradescope autograder.</para>
/// <para>Hidden scenarios count in the instructor's grade, but students normally don't get them. <c>releaseHidden</c> in a lab's
/// <c>lab.json</c> changes that: "reports" shows their names and failures (<c>ReportsHidden</c>), and "all" also hands them out
/// (<c>HandsOutHidden</c>).</para>
/// </remarks>
internal sealed class HandoutReport(LabCatalog catalog, CourseSettings settings)
{
    /// <summary>Describes how the course has customized a lab for students.</summary>
    public IEnumerable<string> ForStudents(string lab)
    {
        var suite = catalog.LoadSuite(lab).Suite;
        foreach (string line in DroppedParts.Name(suite)) yield return line;
        // A model is a fake in the suite that replaces the student's solution to an earlier lab.
        foreach (string earlierLab in suite.Lab.WithModel) yield return $"{lab} runs on the model of {earlierLab}.";
        if (Due(lab) is { } due) yield return $"A push to {lab} grades {due.Text}";
        if (DescribeHidden(suite) is not { } hidden) yield break;
        yield return suite.Lab.HandsOutHidden
            ? $"Students get {hidden}, because of \"releaseHidden\" in its lab.json."
            : $"Students don't get {hidden}.";
    }

    /// <summary>Says which parts of a lab Gradescope grades, and what it shows of the hidden scenarios.</summary>
    public IEnumerable<string> ForGradescope(string lab)
    {
        var suite = catalog.LoadSuite(lab).Suite;
        if (Due(lab) is { } due) yield return $"It grades {due.Text} On Gradescope, enter {due.Points} as the Autograder Points.";
        if (DescribeHidden(suite) is { } hidden) yield return $"It has {hidden}. {WhatStudentsSee(suite.Lab)}";
    }

    /// <summary>Lists what this handout reveals that the previous handout from this repository didn't, such as "the hints of raft", and
    /// records what it reveals for the next comparison.</summary>
    /// <returns>An empty list for the first handout, and outside an instructor's repository.</returns>
    public IReadOnlyList<string> RecordDisclosures(IReadOnlyList<string> labs, IReadOnlyList<SourceFile> files)
    {
        // Only an instructor's repository has the reference solutions.
        if (!catalog.HasSolutions) return [];
        var contents = files.ToDictionary(file => file.Path, file => file.Content);
        // FindIn gives a phrase for each lab whose hints, or whose hidden scenarios, are among the files.
        string[] revealed = [.. labs.Select(lab => $"the lab {lab}"), .. Disclosures.FindIn(contents.Keys, path => contents[path])];
        // Git ignores LocalFolder, so each clone keeps its own record.
        string recordPath = Path.Combine(catalog.Root, HandoutPath.LocalFolder, "last-handout.txt");
        try
        {
            string[] before = File.Exists(recordPath) ? File.ReadAllLines(recordPath) : revealed;
            Directory.CreateDirectory(Path.GetDirectoryName(recordPath)!);
            File.WriteAllLines(recordPath, revealed);
            return [.. revealed.Except(before)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The repository may be read-only. The comparison is only a convenience: the rest of the report says what students get.
            return [];
        }
    }

    private string WhatStudentsSee(Lab lab)
    {
        if (lab.ReportsHidden) return "Students see the names and failures, because of \"releaseHidden\" in its lab.json.";
        return settings.WithholdHidden
            ? "Students see these points only after you publish the grades."
            : $"Students see these points after each upload, unless {CourseSettings.FilePath} has \"withholdHidden\": true.";
    }

    // A course can have only some parts of a lab graded ("dueParts"). Returns their points, and a text that continues "It grades ...", such
    // as "only part A, with 3 of the lab's 5 points, because of ...". Returns null if the whole lab is graded.
    private (string Text, int Points)? Due(string lab)
    {
        if (settings.DueParts?.GetValueOrDefault(lab) is not { } parts) return null;
        var built = catalog.LoadSuite(lab);
        Scenario[] due = [.. built.Suite.Scenarios.Where(scenario => parts.Contains(scenario.Part))];
        // CoverageOf is null if the scenarios that are not due are worth no points.
        if (built.CoverageOf(due) is not { } coverage) return null;
        // A students' version of the lab lacks the hidden scenarios, but knows their points. HiddenPointsBeside adds those of the due
        // parts. In the instructor's version it is 0, because the hidden scenarios are then among "due".
        int points = due.Sum(scenario => scenario.Points) + built.Suite.HiddenPointsBeside(due);
        string warning = points == 0 ? " So no submission can lose a point." : "";
        return ($"{coverage.Describe(points)}, because of \"dueParts\" in {CourseSettings.FilePath}.{warning}", points);
    }

    // Returns a phrase such as "2 hidden scenarios of raft, with 20 points"; null if the suite has no hidden scenarios.
    private static string? DescribeHidden(Suite suite)
    {
        var hidden = suite.Scenarios.Where(scenario => scenario.IsHidden).ToList();
        string points = Count(hidden.Sum(scenario => scenario.Points), "point");
        return hidden.Count == 0 ? null : $"{Count(hidden.Count, "hidden scenario")} of {suite.Lab.Name}, with {points}";
    }
}
