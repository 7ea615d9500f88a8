using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>An entry of the folder <c>labs/</c>, and the other entries that it needs. It is a lab, or code that labs share.</summary>
/// <remarks>A lab needs the labs that it builds on. Any entry needs those that its project files include, as in
/// <c>Include="../../raft/api/Labs.Raft.Api.csproj"</c>. MSBuild is not asked: a regular expression finds these paths, and only those that
/// begin with <c>..</c>.</remarks>
/// <param name="LabsFolder">The path of the folder <c>labs/</c>.</param>
/// <param name="Name">The name of a folder or a file in it.</param>
internal sealed partial record LabsEntry(string LabsFolder, string Name)
{
    private string FullPath => Path.Combine(LabsFolder, Name);

    private string ContractFolder => Path.Combine(FullPath, "api");

    private string LabFile => Path.Combine(FullPath, Lab.FileName);

    private bool IsLab => File.Exists(LabFile);

    /// <summary>Lists the name of this entry, and then those of all that it needs, directly or not.</summary>
    public IReadOnlyList<string> NeededNames()
    {
        List<string> names = [Name];
        for (int next = 0; next < names.Count; next++)
            names.AddRange([.. Sibling(names[next]).DirectlyNeeded().Except(names).Order(StringComparer.Ordinal)]);
        return names;
    }

    /// <summary>Lists the lower labs that models replace by default, in this lab and in all labs that it needs.</summary>
    /// <remarks>A lab is not listed if one of them builds on it without a model.</remarks>
    public IReadOnlyList<string> ReplacedByModels()
    {
        Lab[] labs = [.. NeededNames().Select(Sibling).Where(entry => entry.IsLab).Select(entry => Lab.Load(entry.LabFile))];
        var usedWithoutModel = labs.SelectMany(lab => lab.BuildsOn.Except(lab.WithModel));
        return [.. labs.SelectMany(lab => lab.WithModel).Except(usedWithoutModel)];
    }

    /// <summary>Lists the paths that have this entry's code for suites.</summary>
    public IEnumerable<string> SourceRoots() => IsLab ? [ContractFolder, Path.Combine(FullPath, "tests")] : [FullPath];

    /// <summary>Lists the paths that suites still need if a model replaces this lab: its contract, and whatever else the projects of
    /// <paramref name="users"/> include from it.</summary>
    public IEnumerable<string> SourceRootsIfReplaced(IEnumerable<LabsEntry> users) => users
        .SelectMany(user => user.IncludedPaths())
        .Select(WithoutWildcard)
        .Where(path => FirstNameBelow(LabsFolder, path) == Name && IsOutside(ContractFolder, path))
        .Distinct()
        .Prepend(ContractFolder);

    public LabsEntry Sibling(string name) => this with { Name = name };

    private IEnumerable<string> DirectlyNeeded()
    {
        var included = IncludedPaths().Where(path => !IsOutside(LabsFolder, path)).Select(path => FirstNameBelow(LabsFolder, path));
        return included.Concat(IsLab ? Lab.Load(LabFile).BuildsOn : []);
    }

    private IEnumerable<string> IncludedPaths() =>
        from project in SourceRoots().SelectMany(SuiteInputs.SourcesAt)
        where project.EndsWith(".csproj", StringComparison.Ordinal)
        from include in RelativeInclude().Matches(File.ReadAllText(project))
        select Path.GetFullPath(include.Groups["path"].Value.Replace('\\', '/'), Path.GetDirectoryName(project)!);

    // 'tests/Model/*.cs' becomes 'tests/Model'.
    private static string WithoutWildcard(string path) =>
        path.Contains('*', StringComparison.Ordinal) ? Path.GetDirectoryName(path.Split('*')[0])! : path;

    // For 'labs' and 'labs/raft/api', this is 'raft'. For a path outside the folder, it is '..'.
    private static string FirstNameBelow(string folder, string path) =>
        Path.GetRelativePath(folder, path).Split(Path.DirectorySeparatorChar)[0];

    private static bool IsOutside(string folder, string path) => FirstNameBelow(folder, path) == "..";

    [GeneratedRegex("""Include="(?<path>\.\.[^"]*)""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex RelativeInclude();
}
