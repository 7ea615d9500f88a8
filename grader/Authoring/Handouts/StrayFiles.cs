using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Finds the files in <c>labs/</c> that an instructor may not have meant to hand out.</summary>
internal static partial class StrayFiles
{
    /// <summary>Returns a warning for each file that is not a usual part of a course, and to which no usual page links.</summary>
    public static IEnumerable<string> Warnings(IReadOnlyList<SourceFile> files)
    {
        var usual = files.Where(file => UsualPath().IsMatch(file.Path)).ToList();
        return files.Except(usual).Select(file => file.Path).Except(usual.SelectMany(PageLinks.TargetsOf))
            .Select(path => $"Students also get {path}, which is not one of a lab's usual files.");
    }

    /// <summary>Leaves out the pictures to which only the text that was cut from the pages links.</summary>
    /// <param name="uncut">The files before dropped parts and hints were cut.</param>
    public static IReadOnlyList<SourceFile> WithoutCutPictures(IReadOnlyList<SourceFile> files, IEnumerable<SourceFile> uncut)
    {
        var unlinked = uncut.SelectMany(PageLinks.TargetsOf).Except(files.SelectMany(PageLinks.TargetsOf));
        var pictures = unlinked.Where(path => Path.GetExtension(path) is ".gif" or ".jpg" or ".png" or ".svg").ToHashSet();
        return [.. files.Where(file => !pictures.Contains(file.Path))];
    }

    /// <summary>Refuses a file whose folder seems meant to be hidden, but has the wrong name or place.</summary>
    public static void RefuseMisplaced(SourceFile file)
    {
        if (file.Path.Split('/') is [_, var lab, .. var folders, _]
            && folders.Any(folder => folder.Contains("hidden", StringComparison.OrdinalIgnoreCase)))
            throw new InputException($"{file.Path}: students would get this file, because only the folder labs/{lab}/{Lab.HiddenFolder} is hidden, spelled exactly like that; move the file there, or rename its folder");
    }

    /// <summary>Refuses a plan with the path of a submission, which releases before 1.5.0 wrote into a comment.</summary>
    /// <remarks>Cutting the comment would not be enough, because a built suite contains the text of its hidden plans.</remarks>
    public static void RefuseSubmissionPath(SourceFile file)
    {
        if (Path.GetExtension(file.Path) != PlanFile.Extension) return;
        string[] lines = file.Text().Split('\n');
        int index = Array.FindIndex(lines, line => line.Contains(" --submission ", StringComparison.Ordinal));
        if (index >= 0)
            throw new InputException($"{file.Path}, line {index + 1}: students would see the path of a submission, which may name its author; delete this line");
    }

    [GeneratedRegex(
        """
        ^labs/( (README|CSHARP|DEBUGGING|REFERENCE|SCENARIOS|RELEASES|AGENTS)\.md
              | [^/]+/( (README|FAILURES|OPTIONAL)\.md | lab\.json | former-skeletons\.txt
                      | (api|src|tests)/(?!.*[Hh]idden).+\.(cs|csproj) | tests/Hidden/.+\.(cs|plan)
                      | my-tests/(MyScenarios\.cs|[^/]+\.csproj) ) )$
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex UsualPath();
}
