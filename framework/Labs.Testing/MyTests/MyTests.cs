using System.IO.Enumeration;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Labs.Testing;

/// <summary>The scenarios and plans in a lab's folder <c>my-tests</c>, which belongs to the student. They give no points.</summary>
/// <remarks>
/// <para>The scenarios are compiled into a separate assembly. <see cref="Load(Suite)"/> joins them and the plans in a suite.</para>
/// <para>A change must keep this rule: no grade loads these tests. So a compile error in them can't affect the lab's scenarios, or cost
/// points.</para>
/// </remarks>
/// <param name="Image">The compiled scenarios; null if the folder has no C# file.</param>
public sealed record MyTests(SubmissionAssembly? Image, IReadOnlyList<MyPlan> Plans)
{
    /// <summary>The folder's name.</summary>
    public const string Folder = MyPlan.Folder;

    private const string SuiteSuffix = ".Tests";
    private const string Suffix = ".MyTests";

    /// <summary>A copy of the student's classes, if a scenario uses them; otherwise null.</summary>
    [JsonInclude]
    internal SubmissionAssembly? Submission { get; init; }

    /// <summary>Returns the name of the assembly, to which the lab's suite shows its internal members.</summary>
    /// <param name="suite">The name of the suite's assembly, such as <c>Labs.Raft.Tests</c>.</param>
    public static string NameBeside(string suite) => Path.ChangeExtension(suite, Suffix);

    /// <summary>Lists the files of the folder that have one of the extensions, without hidden files and the output of builds.</summary>
    public static IReadOnlyList<string> FilesIn(string folder, params string[] extensions)
    {
        if (!Directory.Exists(folder))
            return [];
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

    /// <summary>Loads the tests, with the step budget, so that an endless loop in a scenario is a failure.</summary>
    /// <param name="suite">The lab's suite, which must be loaded.</param>
    /// <returns>A suite with only the student's scenarios and plans.</returns>
    /// <exception cref="LabException">A scenario or a plan has the wrong form, or a name is used twice.</exception>
    public Suite Load(Suite suite)
    {
        if (Image is null)
            return Load(suite, assembly: null, Plans);
        SubmissionAssembly[] images = Submission is null ? [Image] : [Image, Submission];
        return Load(suite, new SubjectLoadContext(images, weave: true).LoadAll()[0], Plans);
    }

    /// <inheritdoc cref="Load(Suite)"/>
    internal static Suite Load(Suite suite, Assembly? assembly, IReadOnlyList<MyPlan> plans)
    {
        List<Scenario> mine = [.. assembly is null ? [] : ScenariosIn(assembly, suite)];
        var known = suite with { Scenarios = [.. suite.Scenarios, .. mine] };
        mine.AddRange(plans.Select(plan => PlanScenario.Create(plan, known, hiddenEntry: null)));
        // Commands find a scenario by its name in any case, and its picture is a file.
        var names = suite.Scenarios.SelectMany(scenario => scenario.Names).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return mine.Find(scenario => !names.Add(scenario.Name)) is { } twice
            ? throw new LabException(
                $"{twice.Plan?.Path ?? $"labs/{suite.Lab.Name}/{Folder}"}: another scenario of {suite.Lab.Name} is named {twice.Name}, too; rename yours.")
            : suite with { Scenarios = mine };
    }

    /// <summary>Returns the name of the lab's suite if an assembly contains a student's tests; otherwise null.</summary>
    internal static string? SuiteNameOf(Assembly assembly) =>
        assembly.GetName().Name is { } name && name.EndsWith(Suffix, StringComparison.Ordinal)
            ? Path.ChangeExtension(name, SuiteSuffix)
            : null;

    private static Scenario[] ScenariosIn(Assembly assembly, Suite suite)
    {
        try
        {
            var definitions = ScenarioDefinition.FindAll(assembly, generated: []).Values;
            return
            [
                .. definitions.OrderBy(one => one.Method!.MetadataToken).Select(one => Scenario.From(
                    one.Method,
                    one.Attribute,
                    new LabScenario(one.Method!.Name, 0, Math.Min(one.Attribute.Trials, LabFile.TrialsMax), Tolerance.None),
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
