using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>The rules that say which projects may reference which others.</summary>
internal static class DependencyRules
{
    private const string Framework = @"framework/Labs\.Framework/";
    private const string Wire = @"framework/Labs\.Wire/";
    private const string Simulation = @"framework/Labs\.Simulation/";
    private const string Checking = @"framework/Labs\.Checking/";
    private const string Testing = @"framework/Labs\.Testing/";
    private const string Reporting = @"framework/Labs\.Reporting/";
    private const string Runtime = @"framework/Labs\.Runtime/";
    private const string Analyzers = @"framework/Labs\.Analyzers/";
    private const string Api = "labs/[^/]+/api/";

    // The first line whose pattern matches a project's path applies to it.
    private static readonly (string Project, string[] MayReference, bool MayUsePackages)[] Rules =
    [
        (Framework, [], false),
        (Checking, [], true),
        (Analyzers, [], true),
        (Wire, [Framework], true),
        (Simulation, [Framework, Wire], false),
        (Reporting, [], false),
        (Testing, [Framework, Simulation, Checking], true),
        (Runtime, [Framework, Wire], true),
        ("framework/benchmarks/", ["framework/", "grader/"], true),
        // Labs that exist only for tests have the same rules as other labs.
        ("(framework|grader)/tests/.+/(api|src)/", [Framework, ".+/api/"], false),
        ("framework/tests/", ["framework/"], true),
        ("grader/tests/", ["framework/", "grader/"], true),
        ("grader/", [Testing, Reporting, Checking, Analyzers, Runtime], true),
        (Api, [Framework, Api], false),
        ("labs/[^/]+/src/", [Framework, Api], false),
        ("solutions-private/[^/]+/(src|variants)/", [Framework, Api], false),
        ("labs/[^/]+/(my-)?tests/", [Framework, Simulation, Checking, Testing, Api], true),
    ];

    // Each folder of the grader, and the others that it may use. All may use the files at the top.
    private static readonly OrderedDictionary<string, string[]> GraderFolders = new()
    {
        [""] = ["Files"],
        ["Files"] = [],
        ["Terminal"] = [],
        ["Processes"] = [],
        ["Submissions"] = ["Files", "Terminal", "Processes"],
        ["Grading"] = ["Files", "Terminal", "Processes", "Submissions"],
        ["Updating"] = ["Files", "Terminal", "Processes", "Submissions"],
        ["Classes"] = ["Files", "Terminal", "Processes", "Submissions", "Grading"],
        ["Running"] = ["Files", "Terminal", "Processes", "Submissions", "Grading"],
        ["Authoring"] = ["Files", "Terminal", "Processes", "Submissions", "Grading", "Updating"],
        ["Questions"] = ["Files", "Terminal", "Processes", "Submissions", "Grading", "Classes", "Authoring"],
        ["Commands"] =
        [
            "Files", "Terminal", "Processes", "Submissions", "Grading", "Updating", "Classes", "Running", "Authoring", "Questions",
        ],
    };

    public static IEnumerable<string> Violations(Project project)
    {
        var rule = Rules.FirstOrDefault(rule => Regex.IsMatch(project.Path, "^" + rule.Project));
        if (rule.Project is null)
            return [$"{project.Path}: no rule says what it may reference."];
        var wrong = project.References
            .Where(reference => !rule.MayReference.Any(allowed => Regex.IsMatch(reference, "^" + allowed)))
            .Select(reference => $"{project.Path} may not reference {reference}.");
        return rule.MayUsePackages ? wrong : wrong.Concat(project.Packages.Select(package => $"{project.Path} may not use {package}."));
    }

    /// <summary>Finds code of the grader that uses a folder which it may not use.</summary>
    public static IEnumerable<string> GraderViolations(RepositoryFile file)
    {
        string folder = file.Path.Split('/') is [_, var name, _, ..] ? name : "";
        if (!GraderFolders.TryGetValue(folder, out string[]? allowed))
            return [$"{file.Path}: no rule says what {folder} may use."];
        string expected = $"namespace Labs.Grader.{folder}".TrimEnd('.') + ";";
        string names = string.Join('|', GraderFolders.Keys.Skip(1));
        var wrong = Regex.Matches(file.Text, $@"using Labs\.Grader\.(?<name>{names})[;.]|(?<![\w.])(?<name>{names})\.[A-Z]\w*\.")
            .Select(used => used.Groups["name"].Value)
            .Where(used => used != folder && !allowed.Contains(used))
            .Select(used => $"{file.Path} may not use {used}.");
        return file.Text.Contains(expected, StringComparison.Ordinal) ? wrong : wrong.Append($"{file.Path} must have '{expected}'.");
    }
}
