using System.Reflection;

namespace Labs.Testing;

/// <summary>Loads the plans that an instructor has added to a lab as hidden tests, which students don't get.</summary>
/// <remarks>
/// <para>A <i>search</i> is a scenario that chooses its steps at random, and a <i>plan</i> is a file with the steps of one of its trials.
/// The build embeds the plans from the lab's hidden folder in the test assembly. Each plan becomes a scenario with one trial, named after
/// its file.</para>
/// <para>A plan without an entry in <c>lab.json</c> must be an error, because it would otherwise silently give no points. The exception is
/// a plan whose search is <i>dropped</i>, which means that it belongs to a part of the lab that the course leaves out.</para>
/// </remarks>
internal sealed class HiddenPlans
{
    // The files, by the names of their scenarios. Despite its name, MyPlan is the path and the text of any plan, not only of a student's.
    private readonly Dictionary<string, MyPlan> _files = [];

    /// <summary>Reads the embedded files, without parsing them.</summary>
    /// <param name="labPath">The path of <c>lab.json</c>, for error messages. <paramref name="lab"/> is that file's content.</param>
    /// <param name="otherNames">The names of the lab's other scenarios, which no plan may reuse.</param>
    /// <exception cref="LabException">A plan's name is taken, or its entry asks for several trials.</exception>
    public HiddenPlans(Assembly assembly, Lab lab, string labPath, IEnumerable<string> otherNames)
    {
        // Commands ignore the case of a scenario's name.
        var takenNames = otherNames.ToHashSet(StringComparer.OrdinalIgnoreCase);

        // A resource has a name such as "tests/Hidden/Lost_vote.plan". Sorting makes each build report the same error first.
        var resources = assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith($"{Lab.HiddenFolder}/", StringComparison.Ordinal));
        foreach (string resource in resources.Order(StringComparer.Ordinal))
        {
            var file = Read(assembly, resource, lab);
            bool isNewName = takenNames.Add(file.Name);
            if (!isNewName)
                throw new LabException($"{file.Path}: another scenario of {lab.Name} is named {file.Name}, too; rename the file.");
            if (EntryOf(file, lab) is { Trials: > 1 })
                throw new LabException($"{labPath}: {file.Name} is a plan, which gives the same run each time; write \"trials\": 1.");
            _files.Add(file.Name, file);
        }
    }

    public ICollection<string> Names => _files.Keys;

    /// <summary>Creates a scenario for each plan whose search is not dropped.</summary>
    /// <param name="suite">The scenarios that are not plans. They include the searches.</param>
    /// <param name="droppedNames">The names of the scenarios in dropped parts.</param>
    /// <exception cref="LabException">A plan is wrong, or <c>lab.json</c> doesn't list it.</exception>
    public List<Scenario> CreateScenarios(Suite suite, ICollection<string> droppedNames)
    {
        List<Scenario> scenarios = [];
        foreach (var file in _files.Values)
        {
            string searchName = PlanScenario.Parse(file).Scenario;
            if (droppedNames.Contains(searchName))
                continue;
            var entry = EntryOf(file, suite.Lab) ?? throw new LabException(
                $"{file.Path} is not in {Lab.FileName}; add {{ \"name\": \"{file.Name}\", \"points\": 1, \"trials\": 1, \"hidden\": true }} to 'scenarios'.");
            scenarios.Add(PlanScenario.Create(file, suite, entry));
        }

        return scenarios;
    }

    private static MyPlan Read(Assembly assembly, string resource, Lab lab)
    {
        // If the assembly was built on Windows, a resource in a subfolder has backslashes in its name.
        string path = $"labs/{lab.Name}/{resource.Replace('\\', '/')}";
        using var content = assembly.GetManifestResourceStream(resource)!;
        return new MyPlan(path, LabFile.ReadText(content, path, "a plan"));
    }

    private static LabScenario? EntryOf(MyPlan file, Lab lab) => lab.Scenarios.FirstOrDefault(listed => listed.Name == file.Name);
}
