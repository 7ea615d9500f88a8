using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A folder or file directly in <c>labs/</c>, which can list its dependencies, so that the grader can tell which sources a lab's
/// test suite needs.</summary>
/// <remarks>
/// <para>An entry is either a lab or code that labs share. An entry depends on the entries that its project files include, as in
/// <c>Include="../../raft/api/Labs.Raft.Api.csproj"</c>. A lab also depends on the labs under <c>buildsOn</c> in its
/// <c>lab.json</c>.</para>
/// <para>Project files are not evaluated with MSBuild. A regular expression finds the includes, and only those that begin with <c>..</c>,
/// so a path that begins with an MSBuild property is missed.</para>
/// </remarks>
/// <param name="LabsFolder">The path of the folder <c>labs/</c>.</param>
/// <param name="Name">The name of a folder or a file in it.</param>
internal sealed partial record LabsEntry(string LabsFolder, string Name)
{
    private string FullPath => Path.Combine(LabsFolder, Name);

    // A lab's contract is the project with the interfaces that the submission implements and the suite calls.
    private string ContractFolder => Path.Combine(FullPath, "api");

    private string LabFile => Path.Combine(FullPath, Lab.FileName);

    private bool IsLab => File.Exists(LabFile);

    /// <summary>Lists this entry's name, followed by the names of all its transitive dependencies, in breadth-first order.</summary>
    public IReadOnlyList<string> NeededNames()
    {
        List<string> names = [Name];
        // The list is also the queue: each round appends the dependencies that have not been seen yet.
        for (int next = 0; next < names.Count; next++)
            names.AddRange([.. Sibling(names[next]).DirectlyNeeded().Except(names).Order(StringComparer.Ordinal)]);
        return names;
    }

    /// <summary>Lists the labs among this entry's dependencies whose solutions are not needed, because a model replaces them.</summary>
    /// <remarks>A <i>model</i> is a fake in a suite that stands in for the student's solution of an earlier lab. Each <c>lab.json</c> lists
    /// the labs that it replaces under <c>withModel</c>; options that override this for one run are ignored here. Suppose that lab C builds
    /// on A and B, and replaces A. If B also builds on A, but doesn't replace it, then A is still needed, and is not listed.</remarks>
    public IReadOnlyList<string> ReplacedByModels()
    {
        Lab[] labs = [.. NeededNames().Select(Sibling).Where(entry => entry.IsLab).Select(entry => Lab.Load(entry.LabFile))];
        var usedWithoutModel = labs.SelectMany(lab => lab.BuildsOn.Except(lab.WithModel));
        return [.. labs.SelectMany(lab => lab.WithModel).Except(usedWithoutModel)];
    }

    /// <summary>Lists the paths that hold this entry's code for suites: a lab's contract and tests, or all of a shared entry.</summary>
    public IEnumerable<string> SourceRoots() => IsLab ? [ContractFolder, Path.Combine(FullPath, "tests")] : [FullPath];

    /// <summary>Lists the paths in this lab that suites still need if a model replaces it: its contract, and whatever else other entries
    /// include from it.</summary>
    /// <param name="users">The entries whose project files are searched for such includes.</param>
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

    // Lists the full paths that this entry's project files include.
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
