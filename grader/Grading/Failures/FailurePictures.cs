using System.Globalization;
using Labs.Reporting;
using Labs.Testing;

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

    /// <summary>Whether <see cref="NameOf"/> gives this name to some picture.</summary>
    public static bool IsName(string name) =>
        int.TryParse(string.Concat(name.Where(char.IsAsciiDigit)), CultureInfo.InvariantCulture, out int number)
        && name == NameOf(number - 1);

    /// <summary>Maps the name of each scenario that was drawn to the path of its picture, which shows the scenario's
    /// <see cref="BugOrder.FailureOf"/>.</summary>
    public static IReadOnlyDictionary<string, string> Find(LabResult result, string folder) => result.Tests
        .Select((test, index) => (Test: test, File: Path.Combine(folder, NameOf(index))))
        .Where(one => BugOrder.FailureToTrace(one.Test) is { } failure && File.Exists(one.File)
            // An earlier release may have drawn another trial. Only the stored evidence then shows which trial it chose.
            && (result.Framework == Release.Current || failure.Evidence is not null))
        .ToDictionary(one => one.Test.Name, one => one.File);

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
