using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>Draws a <i>picture</i>, an HTML diagram of the failed run, for each of a result's first bugs, and later finds these files
/// again.</summary>
/// <remarks>
/// <para>A <i>bug</i> is a group of scenarios that fail for the same cause, and only one of them is drawn.</para>
/// <para>Only the file's name links a picture to the result, through the position of the scenario that was drawn. So a result's scenarios
/// must keep their order between <see cref="Make"/> and <see cref="Find"/>.</para>
/// </remarks>
internal static class FailurePictures
{
    /// <summary>Returns the name of a picture's file.</summary>
    /// <param name="scenario">The scenario's index in the result.</param>
    public static string NameOf(int scenario) => $"picture-{scenario + 1}.html";

    /// <summary>Maps the name of each scenario with failures to the path of its bug's picture, if the folder has one.</summary>
    /// <remarks>The picture may show another scenario that fails because of the same bug.</remarks>
    public static IReadOnlyDictionary<string, string> Find(LabResult result, string folder)
    {
        // First find out which bug each file shows. FailureToTrace repeats the choice of the failure that Make has drawn.
        Dictionary<(bool IsHidden, object Cause), string> fileOfBug = [];
        foreach (var (index, drawn) in result.Tests.Index())
        {
            string file = Path.Combine(folder, NameOf(index));
            if (BugOrder.FailureToTrace(drawn) is { } failure && File.Exists(file))
                fileOfBug.TryAdd(BugOrder.BugKeyOf(drawn, failure), file);
        }

        // Then look up each scenario's bug. FailureOf is the failed trial that represents the scenario in reports.
        Dictionary<string, string> fileOfScenario = [];
        foreach (var test in result.Tests.Where(test => test.Failures.Count > 0))
        {
            var bug = BugOrder.BugKeyOf(test, BugOrder.FailureOf(test));
            if (fileOfBug.TryGetValue(bug, out string? file)) fileOfScenario[test.Name] = file;
        }

        return fileOfScenario;
    }

    /// <summary>Replays the failures of the first bugs, and returns the contents of their pictures by file name.</summary>
    public static IReadOnlyDictionary<string, byte[]> Make(LabResult result, FailureExplainer failures)
    {
        var pages = new Dictionary<string, byte[]>();
        foreach (var (index, failure) in BugOrder.FailuresToTrace(result))
        {
            var shown = failures.Explain(result.Tests[index], failure);
            // There are no events if the replay didn't reproduce the failure.
            if (shown.HasEvents && shown.RenderPage() is { } page) pages[NameOf(index)] = page;
        }

        return pages;
    }
}
