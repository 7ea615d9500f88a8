using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Authoring;

/// <summary>Tells the instructor what students get, and what they don't.</summary>
/// <param name="catalog">The course.</param>
/// <param name="settings">Its settings, after the options have overridden them.</param>
internal sealed class HandoutReport(LabCatalog catalog, CourseSettings settings)
{
    /// <summary>Describes what a students' repository has of a lab.</summary>
    public IEnumerable<string> ForStudents(string lab)
    {
        var suite = catalog.Open(lab).Suite;
        foreach (string line in DroppedParts.Describe(catalog, suite)) yield return line;
        foreach (string lower in suite.Lab.WithModel) yield return $"{lab} runs on the model of {lower}.";
        if (HiddenOf(suite) is not { } hidden) yield break;
        yield return suite.Lab.HandsOutHidden
            ? $"Students get {hidden}, because of \"releaseHidden\" in its lab.json."
            : $"Students don't get {hidden}.";
    }

    /// <summary>Says what Gradescope shows of a lab's hidden scenarios; returns null if there are none.</summary>
    public string? ForGradescope(string lab)
    {
        var suite = catalog.Open(lab).Suite;
        if (HiddenOf(suite) is not { } hidden) return null;
        if (suite.Lab.ReportsHidden) return $"It has {hidden}. Students see the names and failures, because of \"releaseHidden\" in its lab.json.";
        return settings.WithholdHidden
            ? $"It has {hidden}. Students see these points only after you publish the grades."
            : $"It has {hidden}. Students see these points after each upload, unless {CourseSettings.FilePath} has \"withholdHidden\": true.";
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

    private static string? HiddenOf(Suite suite)
    {
        var hidden = suite.Scenarios.Where(scenario => scenario.IsHidden).ToList();
        string points = Count(hidden.Sum(scenario => scenario.Points), "point");
        return hidden.Count == 0 ? null : $"{Count(hidden.Count, "hidden scenario")} of {suite.Lab.Name}, with {points}";
    }
}
