using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Authoring;

/// <summary>Tells the instructor what students get, and what they don't.</summary>
internal sealed class HandoutReport(LabCatalog catalog, CourseSettings settings)
{
    /// <summary>Describes what a students' repository has of a lab.</summary>
    public IEnumerable<string> ForStudents(string lab)
    {
        var suite = catalog.Open(lab).Suite;
        foreach (string line in DroppedParts.Name(suite)) yield return line;
        foreach (string lower in suite.Lab.WithModel) yield return $"{lab} runs on the model of {lower}.";
        if (Due(lab) is { } due) yield return $"A push to {lab} grades {due.Text}";
        if (HiddenOf(suite) is not { } hidden) yield break;
        yield return suite.Lab.HandsOutHidden
            ? $"Students get {hidden}, because of \"releaseHidden\" in its lab.json."
            : $"Students don't get {hidden}.";
    }

    /// <summary>Says which parts of a lab Gradescope grades, and what it shows of the hidden scenarios.</summary>
    public IEnumerable<string> ForGradescope(string lab)
    {
        var suite = catalog.Open(lab).Suite;
        if (Due(lab) is { } due) yield return $"It grades {due.Text} On Gradescope, enter {due.Points} as the Autograder Points.";
        if (HiddenOf(suite) is { } hidden) yield return $"It has {hidden}. {WhatStudentsSee(suite.Lab)}";
    }

    /// <summary>Lists what the previous handout from this repository lacked, and records the new one for the next time.</summary>
    public IReadOnlyList<string> RecordNews(IReadOnlyList<string> labs, IReadOnlyList<SourceFile> files)
    {
        if (!catalog.IsInstructors) return [];
        var contents = files.ToDictionary(file => file.Path, file => file.Content);
        string[] given = [.. labs.Select(lab => $"the lab {lab}"), .. Disclosures.In(contents.Keys, path => contents[path])];
        string record = Path.Combine(catalog.Root, HandoutPath.LocalFolder, "last-handout.txt");
        try
        {
            string[] before = File.Exists(record) ? File.ReadAllLines(record) : given;
            Directory.CreateDirectory(Path.GetDirectoryName(record)!);
            File.WriteAllLines(record, given);
            return [.. given.Except(before)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The repository may be read-only. The other lines still say all that students get.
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

    // Returns the end of a sentence about the parts that are due, and their points; null if the whole lab is.
    private (string Text, int Points)? Due(string lab)
    {
        if (settings.DueParts?.GetValueOrDefault(lab) is not { } parts) return null;
        var built = catalog.Open(lab);
        Scenario[] due = [.. built.Suite.Scenarios.Where(scenario => parts.Contains(scenario.Part))];
        if (built.CoverageOf(due) is not { } coverage) return null;
        int points = due.Sum(scenario => scenario.Points) + built.Suite.HiddenPointsBeside(due);
        string warning = points == 0 ? " So no submission can lose a point." : "";
        return ($"{coverage.Describe(points)}, because of \"dueParts\" in {CourseSettings.FilePath}.{warning}", points);
    }

    private static string? HiddenOf(Suite suite)
    {
        var hidden = suite.Scenarios.Where(scenario => scenario.IsHidden).ToList();
        string points = Count(hidden.Sum(scenario => scenario.Points), "point");
        return hidden.Count == 0 ? null : $"{Count(hidden.Count, "hidden scenario")} of {suite.Lab.Name}, with {points}";
    }
}
