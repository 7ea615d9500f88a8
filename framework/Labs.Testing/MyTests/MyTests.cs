using System.IO.Enumeration;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Labs.Testing;

/// <summary>The tests that a student has written in a lab's folder <c>my-tests</c>, ready to be loaded and run like the lab's own
/// tests.</summary>
/// <remarks>
/// <para>The folder can hold scenarios in C#, and <i>plans</i>, which are text files with the steps of one trial. For example,
/// <c>labs/raft/my-tests</c> may have <c>Election.cs</c> and <c>lost-vote.plan</c>. The first is compiled into an assembly of its own,
/// <c>Labs.Raft.MyTests</c>, and the second is read as text. This record holds both results, and <see cref="Load(Suite)"/> turns them into
/// a suite whose tests give no points.</para>
/// <para>Grading for points must never load these tests, so that a compile error in them can't break the lab's scenarios or cost
/// points.</para>
/// <para>The grader sends this record to its worker processes as JSON, so all of its data must be serializable. Check an edit with
/// <c>MyTestsTests</c>, in both the framework's and the grader's tests.</para>
/// </remarks>
/// <param name="Image">The bytes of the assembly with the compiled scenarios; null if the folder has no C# file.</param>
public sealed record MyTests(SubmissionAssembly? Image, IReadOnlyList<MyPlan> Plans)
{
    /// <summary>The folder's name.</summary>
    public const string Folder = MyPlan.Folder;

    private const string SuiteSuffix = ".Tests";

    // The build (labs/Suites.targets) and the analyzers (MyTestsCode) have their own copies of this suffix.
    private const string MyTestsSuffix = ".MyTests";

    /// <summary>The compiled submission, to be loaded along with the scenarios if they refer to its classes; otherwise null.</summary>
    [JsonInclude]
    internal SubmissionAssembly? Submission { get; init; }

    /// <summary>Derives the assembly name for a student's tests from the suite's: <c>Labs.Raft.Tests</c> gives
    /// <c>Labs.Raft.MyTests</c>.</summary>
    /// <remarks>The lab's suite makes its internal members visible to an assembly of that name.</remarks>
    /// <param name="suite">The name of the suite's assembly, without <c>.dll</c>, because its last segment is replaced like a file
    /// extension.</param>
    public static string NameBeside(string suite) => Path.ChangeExtension(suite, MyTestsSuffix);

    /// <summary>Lists the files with the given extensions in a folder and its subfolders, as sorted relative paths with forward
    /// slashes.</summary>
    /// <remarks>Names that begin with a dot are skipped, and so is the build output in the top-level <c>bin</c> and <c>obj</c>.</remarks>
    public static IReadOnlyList<string> FilesIn(string folder, params string[] extensions)
    {
        if (!Directory.Exists(folder))
            return [];
        // The limit is arbitrary. It is deep enough for any real folder, and keeps a cycle of symbolic links from being followed for long.
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 16 };
        var files = new FileSystemEnumerable<string>(folder, (ref entry) => Path.GetRelativePath(folder, entry.ToFullPath()), options)
        {
            ShouldIncludePredicate = (ref entry) => entry is { IsDirectory: false, FileName: not ['.', ..] }
                && extensions.Contains(Path.GetExtension(entry.FileName).ToString(), StringComparer.OrdinalIgnoreCase),
            ShouldRecursePredicate = (ref entry) =>
                entry.FileName is not ['.', ..]
                && !(entry.FileName is "bin" or "obj" && entry.Directory.SequenceEqual(entry.RootDirectory)),
        };
        return [.. files.Select(path => path.Replace(Path.DirectorySeparatorChar, '/')).Order(StringComparer.Ordinal)];
    }

    /// <summary>Reads the plans in a lab's folder <c>my-tests</c>.</summary>
    /// <exception cref="LabException">A file can't be read.</exception>
    public static IReadOnlyList<MyPlan> ReadPlans(string folder, string lab) => [.. FilesIn(folder, PlanFile.Extension).Select(file =>
    {
        string path = $"labs/{lab}/{Folder}/{file}";
        return new MyPlan(path, LabFile.ReadText(Path.Combine(folder, file), "a plan", shownPath: path));
    })];

    /// <summary>Loads the tests, and instruments (<i>weaves</i>) the scenarios, so that an endless loop in them fails instead of
    /// hanging.</summary>
    /// <param name="suite">The lab's loaded suite.</param>
    /// <returns>A suite with only the student's scenarios and plans.</returns>
    /// <exception cref="LabException">A scenario or a plan is malformed, or a name is used twice.</exception>
    public Suite Load(Suite suite)
    {
        if (Image is null)
            return Load(suite, assembly: null, Plans);
        SubmissionAssembly[] images = Submission is null ? [Image] : [Image, Submission];
        // LoadAll loads the images in isolation, and returns them in the same order. So the first assembly has the scenarios.
        return Load(suite, new SubjectLoadContext(images, weave: true).LoadAll()[0], Plans);
    }

    /// <summary>Builds the suite of a student's tests from an assembly that is already loaded, or from plans alone if it is null.</summary>
    /// <inheritdoc cref="Load(Suite)"/>
    internal static Suite Load(Suite suite, Assembly? assembly, IReadOnlyList<MyPlan> plans)
    {
        List<Scenario> mine = [.. assembly is null ? [] : ScenariosIn(assembly, suite)];
        // A plan names the scenario that executes its steps, which may be the lab's or the student's.
        var combined = suite with { Scenarios = [.. suite.Scenarios, .. mine] };
        // Only an instructor's hidden plan has an entry in lab.json.
        mine.AddRange(plans.Select(plan => PlanScenario.Create(plan, combined, hiddenEntry: null)));
        // Names must differ in more than case: commands ignore case when they look up a scenario, and the name is also used in the file
        // name of the scenario's diagram. Scenario.Names includes the old names of a renamed scenario, which still select it.
        var names = suite.Scenarios.SelectMany(scenario => scenario.Names).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return mine.Find(scenario => !names.Add(scenario.Name)) is { } duplicate
            ? throw new LabException(
                $"{duplicate.Plan?.Path ?? $"labs/{suite.Lab.Name}/{Folder}"}: another scenario of {suite.Lab.Name} is named {duplicate.Name}, too; rename yours.")
            : suite with { Scenarios = mine };
    }

    /// <summary>The inverse of <see cref="NameBeside"/>; returns null if the assembly doesn't hold a student's tests.</summary>
    internal static string? SuiteNameOf(Assembly assembly) =>
        assembly.GetName().Name is { } name && name.EndsWith(MyTestsSuffix, StringComparison.Ordinal)
            ? Path.ChangeExtension(name, SuiteSuffix)
            : null;

    // A student's scenarios have no entries in lab.json, so each gets a made-up entry with 0 points that tolerates no failure. Sorting by
    // metadata token keeps the scenarios of a class in source order.
    private static Scenario[] ScenariosIn(Assembly assembly, Suite suite)
    {
        try
        {
            // The framework generates scenarios only for a lab's own suite, so only methods count here.
            var definitions = ScenarioDefinition.FindAll(assembly, generated: []).Values;
            return
            [
                .. definitions.OrderBy(one => one.Method!.MetadataToken).Select(one => Scenario.From(
                    one.Method,
                    one.Attribute,
                    new LabScenario(one.Method!.Name, Points: 0, Math.Min(one.Attribute.Trials, LabFile.TrialsMax), Tolerance.None),
                    suite.GroupSizes,
                    ScenarioOwner.Student)),
            ];
        }
        catch (LabException error)
        {
            throw new LabException($"labs/{suite.Lab.Name}/{Folder}: {error.Message}");
        }
    }
}
