using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>Draws each of the first bugs as a web page.</summary>
internal static class FailurePictures
{
    /// <summary>Returns the name of a picture's file.</summary>
    /// <param name="scenario">The scenario's index in the result.</param>
    public static string NameOf(int scenario) => $"picture-{scenario + 1}.html";

    /// <summary>Finds the pictures of a result in a folder, by scenario.</summary>
    public static IReadOnlyDictionary<string, string> Find(LabResult result, string folder)
    {
        Dictionary<(bool IsHidden, object Cause), string> files = [];
        foreach (var (index, drawn) in result.Tests.Index())
        {
            string file = Path.Combine(folder, NameOf(index));
            if (BugOrder.ToReplay(drawn) is { } first && File.Exists(file)) files.TryAdd(BugOrder.BugKeyOf(drawn, first), file);
        }

        Dictionary<string, string> found = [];
        foreach (var test in result.Tests.Where(test => test.Failures.Count > 0))
        {
            var bug = BugOrder.BugKeyOf(test, BugOrder.FailureOf(test));
            if (files.TryGetValue(bug, out string? file)) found[test.Name] = file;
        }

        return found;
    }

    /// <summary>Draws the pictures, and returns them by file name.</summary>
    public static IReadOnlyDictionary<string, byte[]> Make(LabResult result, StoredFailures failures)
    {
        var pages = new Dictionary<string, byte[]>();
        foreach (var (scenario, failure) in BugOrder.ToShow(result))
        {
            var shown = failures.Show(result.Tests[scenario], failure);
            if (shown.HasEvents && shown.Page() is { } page) pages[NameOf(scenario)] = page;
        }

        return pages;
    }
}
