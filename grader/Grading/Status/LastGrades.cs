using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The last grade of each part of a student's own labs, as result files <c>.labs/LAB/part-A.json</c>.</summary>
/// <param name="catalog">The repository.</param>
internal sealed class LastGrades(LabCatalog catalog)
{
    /// <summary>Stores each part of which all scenarios were graded. A file that can't be written is not an error.</summary>
    public void Keep(Suite suite, LabResult result)
    {
        foreach (var part in result.Tests.GroupBy(test => test.Part))
        {
            if (part.Count() < suite.Scenarios.Count(scenario => scenario.Part == part.Key)) continue;
            string path = PathOf(result.Lab, part.Key);
            int hidden = suite.Lab.Parts.First(listed => listed.Name == part.Key).HiddenPoints;
            try
            {
                OutputFile.CreateFolder(Path.GetDirectoryName(path)!);
                OutputFile.Write(path, stream => ResultFile.Write(stream, result with { Tests = [.. part], HiddenPoints = hidden }));
                new WatchFindings(catalog, suite.Lab.Name).Forget(part.Key);
                new LastTestRuns(catalog.Root, result.Lab).Forget(part.Key);
            }
            catch (InputException)
            {
                // The grade was printed, which is what the student asked for.
            }
        }
    }

    /// <summary>Returns the last grade of a part; null if there is none, or if its file is damaged.</summary>
    public LabResult? Find(string lab, string part)
    {
        try
        {
            string path = PathOf(lab, part);
            return File.Exists(path) && SavedResult.Read(path).Result is { Tests.Count: > 0 } result ? result : null;
        }
        catch (InputException)
        {
            return null;
        }
    }

    private string PathOf(string lab, string part) => Path.Combine(catalog.Root, ".labs", lab, $"part-{part}.json");
}
