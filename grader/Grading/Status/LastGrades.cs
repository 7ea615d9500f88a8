using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Stores the last grade of each part of a student's own labs, so that <c>labs status</c> can show it without running
/// anything.</summary>
/// <remarks>Each part has its own result file, such as <c>.labs/LAB/part-A.json</c>, because parts can be graded separately. Storing a
/// grade deletes the part's results from <c>labs watch</c> and <c>dotnet test</c>. <see cref="PartStatus"/> relies on this: any such result
/// that exists is newer than the grade.</remarks>
internal sealed class LastGrades(LabCatalog catalog)
{
    /// <summary>Stores the result of each part whose scenarios were all graded. A file that can't be written is not an error.</summary>
    /// <remarks>A <i>weak pass</i>, which used a non-default seed or fewer trials than usual, may simply have missed a bug. So a part is
    /// not stored if one of its scenarios has a weak pass, but is known to fail with the same sources.</remarks>
    public void Store(BuiltSuite built, LabResult result)
    {
        var suite = built.Suite;
        foreach (var part in result.Tests.GroupBy(test => test.Part))
        {
            Scenario[] scenarios = [.. suite.Scenarios.Where(scenario => scenario.Part == part.Key)];
            if (part.Count() < scenarios.Length) continue;
            var weakPasses = part.Where(test => IsWeakPass(test, suite, result)).Select(test => test.Name);
            if (weakPasses.Intersect(KnownFailures(suite.Lab, part.Key, result)).Any()) continue;
            string path = PathOf(result.Lab, part.Key);
            // Narrow the result to this part. Hidden points belong to the instructor's scenarios that the student's copy of the lab lacks.
            // Coverage says how much of the lab the result covers.
            int hidden = suite.Lab.Parts.First(listed => listed.Name == part.Key).HiddenPoints;
            var partResult = result with { Tests = [.. part], HiddenPoints = hidden, Coverage = built.CoverageOf(scenarios) };
            try
            {
                OutputFile.CreateFolder(Path.GetDirectoryName(path)!);
                OutputFile.Write(path, stream => ResultFile.Write(stream, partResult));
                new WatchRecords(catalog, suite.Lab.Name).Forget(part.Key);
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

    private static bool IsWeakPass(TestResult test, Suite suite, LabResult result)
    {
        bool isSeedChosen = result.BaseSeed != Seeds.OfLab(result.Lab);
        bool hasFewTrials = test.Trials < suite.Find(test.Name)?.Trials;
        // NeedsWork means that the scenario has not passed, unless it is an optional one whose code is not written yet.
        return !test.NeedsWork && (isSeedChosen || hasFewTrials);
    }

    // Lists the scenarios that stored results show to fail with the same sources as this result, and the same releases of Labs and of the
    // course.
    private List<string> KnownFailures(Lab lab, string part, LabResult result)
    {
        List<string> failed = [];
        if (Find(lab.Name, part) is { } grade && VersionsOf(grade) == VersionsOf(result))
            failed.AddRange(grade.Tests.Where(test => test.NeedsWork).Select(test => test.Name));

        var records = new WatchRecords(catalog, lab.Name);
        // A record of watch names the scenario that failed. The name is empty after a pass.
        if (records.Find(part) is { Scenario.Length: > 0 } watched
            && (watched.SourceHash, watched.Release) == (result.SubmissionHash, records.Release))
            failed.Add(watched.Scenario);

        // This is the result of dotnet test. Change is null if the sources and the lab are still the same. Both runs must also have
        // replaced the same earlier labs with fakes (Models).
        if (TestedPart.Find(catalog, lab, part) is { Change: null } tested && tested.Models.ToHashSet().SetEquals(result.Models))
            failed.AddRange(tested.Failed);
        return failed;
    }

    private static (string?, string?, string?) VersionsOf(LabResult result) =>
        (result.SubmissionHash, result.Framework, result.CourseRelease);

    private string PathOf(string lab, string part) => Path.Combine(catalog.Root, ".labs", lab, $"part-{part}.json");
}
