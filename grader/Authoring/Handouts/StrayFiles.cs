using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Catches files in <c>labs/</c> that an instructor probably didn't mean to give to students, such as private notes.</summary>
/// <remarks>A file that is merely unusual gets a warning, while a likely leak is an error. Paths are relative to the course's root, as in
/// <c>labs/LAB/README.md</c>.</remarks>
internal static partial class StrayFiles
{
    /// <summary>Returns a warning for each file that is outside the standard layout of a course, unless a standard page links to
    /// it.</summary>
    public static IEnumerable<string> Warnings(IReadOnlyList<SourceFile> files)
    {
        var usual = files.Where(file => StandardPath().IsMatch(file.Path)).ToList();
        return files.Except(usual).Select(file => file.Path).Except(usual.SelectMany(PageLinks.TargetsOf))
            .Select(path => $"Students also get {path}, which is not one of a lab's usual files.");
    }

    /// <summary>Removes the pictures that only deleted text linked to, such as the diagram of a hint that students don't get.</summary>
    /// <param name="uncut">The files before the hints and the text about dropped parts were removed from the pages.</param>
    public static IReadOnlyList<SourceFile> WithoutCutPictures(IReadOnlyList<SourceFile> files, IEnumerable<SourceFile> uncut)
    {
        var unlinked = uncut.SelectMany(PageLinks.TargetsOf).Except(files.SelectMany(PageLinks.TargetsOf));
        var pictures = unlinked.Where(path => Path.GetExtension(path) is ".gif" or ".jpg" or ".png" or ".svg").ToHashSet();
        return [.. files.Where(file => !pictures.Contains(file.Path))];
    }

    /// <summary>Throws if a file is in a folder that looks as if it were meant to be hidden, such as <c>tests/hidden</c>.</summary>
    /// <remarks>Only <c>labs/LAB/tests/Hidden</c> is withheld from students. The caller must skip the files in that folder.</remarks>
    public static void RefuseMisplaced(SourceFile file)
    {
        if (file.Path.Split('/') is [_, var lab, .. var folders, _]
            && folders.Any(folder => folder.Contains("hidden", StringComparison.OrdinalIgnoreCase)))
            throw new InputException($"{file.Path}: students would get this file, because only the folder labs/{lab}/{Lab.HiddenFolder} is hidden, spelled exactly like that; move the file there, or rename its folder");
    }

    /// <summary>Throws if a plan (a text file with the steps of one trial) contains the path of a submission, which may identify a
    /// student.</summary>
    /// <remarks>An instructor may keep the plan of a student's failure as a test. Releases before 1.5.0 wrote the replay command, with its
    /// <c>--submission PATH</c>, into a comment in the plan. Stripping the comment from the students' copy would not be enough, because the
    /// compiled suite also embeds the text of its hidden plans.</remarks>
    public static void RefuseSubmissionPath(SourceFile file)
    {
        if (Path.GetExtension(file.Path) != PlanFile.Extension) return;
        string[] lines = file.Text().Split('\n');
        int index = Array.FindIndex(lines, line => line.Contains(" --submission ", StringComparison.Ordinal));
        if (index >= 0)
            throw new InputException($"{file.Path}, line {index + 1}: students would see the path of a submission, which may name its author; delete this line");
    }

    // The standard layout: the course's pages directly in labs/, and each lab's pages, settings, sources and example tests. A source with
    // "hidden" in its path is standard only in tests/Hidden, which students get if the course releases its hidden scenarios.
    [GeneratedRegex(
        """
        ^labs/( (README|CSHARP|DEBUGGING|REFERENCE|SCENARIOS|RELEASES|AGENTS)\.md
              | [^/]+/( (README|FAILURES|OPTIONAL)\.md | lab\.json | former-skeletons\.txt
                      | (api|src|tests)/(?!.*[Hh]idden).+\.(cs|csproj) | tests/Hidden/.+\.(cs|plan)
                      | my-tests/(MyScenarios\.cs|[^/]+\.csproj) ) )$
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex StandardPath();
}
