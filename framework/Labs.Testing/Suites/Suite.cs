using System.Reflection;

namespace Labs.Testing;

/// <summary>A lab's scenarios.</summary>
/// <param name="Lab">The content of <c>lab.json</c>.</param>
/// <param name="Scenarios">The scenarios, in the order of <c>lab.json</c>.</param>
public sealed record Suite(Lab Lab, IReadOnlyList<Scenario> Scenarios)
{
    /// <summary>The rules of the handout, in their order; empty if the suite has no class <c>Rules</c>.</summary>
    public IReadOnlyList<Rule> Rules { get; init; } = [];

    /// <summary>Finds the scenarios of a suite: its methods that have a <see cref="ScenarioAttribute"/>. Its <c>lab.json</c> is the
    /// nearest one in the assembly's folder or above.</summary>
    /// <exception cref="LabException">Suite and <c>lab.json</c> don't match, or one of them is wrong.</exception>
    public static Suite Load(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        return Load(assembly, PathOf(assembly));
    }

    /// <summary>Reads the <c>lab.json</c> of a suite.</summary>
    /// <exception cref="LabException">The file is missing or wrong.</exception>
    internal static Lab LabOf(Assembly assembly) => Lab.Load(PathOf(assembly));

    /// <summary>Finds the scenarios of a suite, with the given <c>lab.json</c>.</summary>
    /// <exception cref="LabException">Suite and <c>lab.json</c> don't match, or one of them is wrong.</exception>
    public static Suite Load(Assembly assembly, string path)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        var lab = Lab.Load(path);
        var declared = DeclaredSuite.In(assembly);
        declared.Check(lab, path);
        var methods = Methods(assembly, declared.Scenarios);
        // A course may leave an optional part out, and so does a file that is older than the part.
        var needed = methods.Where(one => one.Value.Attribute.Needs is null || lab.Parts.Any(part => part.Name == one.Value.Attribute.Part))
            .Select(one => one.Key);
        if (needed.Except(lab.Scenarios.Select(s => s.Name)).Order(StringComparer.Ordinal).FirstOrDefault() is { } unlisted)
            throw new LabException($"{path}: 'scenarios' lacks {unlisted}, a scenario in {assembly.GetName().Name}. If it is a test of your own, move it to labs/{lab.Name}/{MyPlan.Folder}, where it needs no entry. If it should give points, add it.");
        var suite = new Suite(lab, [.. lab.Scenarios.Select(listed => Make(listed, lab, methods, path, assembly))])
        {
            Rules = [.. declared.Rules, .. RuleList.In(assembly)],
        };
        string[] advice = suite.AdviceRules(path);
        string? drawnSince = Release.IsBefore(Release.SamePlansSince, lab.SearchesSince) ? lab.SearchesSince : Release.SamePlansSince;
        foreach (var scenario in suite.Scenarios)
            (scenario.AdviceRules, scenario.DrawnSince) = (advice, scenario.IsSearch ? drawnSince : null);
        return suite;
    }

    /// <summary>Finds the scenario that has this name, or had it before; returns null if there is none.</summary>
    public Scenario? Find(string name) => Scenarios.FirstOrDefault(scenario => scenario.Names.Contains(name));

    private string[] AdviceRules(string path)
    {
        if (Rules.CountBy(rule => rule.Id).FirstOrDefault(id => id.Value > 1).Key is { } twice)
            throw new LabException($"{Lab.Name} has two rules with the id {twice}; rename one.");
        string[] advice = [.. Rules.Where(rule => rule.IsAdvice).Select(rule => rule.Id)];
        // A later release may demand a rule by default, and the file must still open then.
        if (Lab.Demands.Except(Rules.Select(rule => rule.Id)).FirstOrDefault() is not { } unknown)
            return [.. advice.Except(Lab.Demands)];
        string fix = advice.Length == 0 ? "remove it, because no rule of this lab is only advice" : $"choose from {string.Join(", ", advice)}";
        throw new LabException($"{path}: 'demands' lists {unknown}, but {Lab.Name} has no such rule; {fix}.");
    }

    private static string PathOf(Assembly assembly)
    {
        string folder = Path.GetDirectoryName(assembly.Location) ?? "";
        return Repository.FindAbove(folder, Lab.FileName) ?? Path.Combine(folder, Lab.FileName);
    }

    private static Scenario Make(
        LabScenario listed,
        Lab lab,
        Dictionary<string, (MethodInfo? Method, ScenarioAttribute Attribute)> methods,
        string path,
        Assembly assembly)
    {
        if (!methods.TryGetValue(listed.Name, out var found))
            throw new LabException($"{path}: 'scenarios' lists {listed.Name}, but {assembly.GetName().Name} has no such scenario; remove the entry or write the scenario.");
        var scenario = Scenario.From(found.Method, found.Attribute, listed);
        return lab.Parts.Any(part => part.Name == scenario.Part)
            ? scenario
            : throw new LabException($"{path}: 'parts' lacks {scenario.Part}, the part of {scenario.Name}; add it.");
    }

    /// <summary>Finds the methods that are scenarios, by name, and adds them to those of a declaration.</summary>
    /// <exception cref="LabException">Two of them have the same name.</exception>
    internal static Dictionary<string, (MethodInfo? Method, ScenarioAttribute Attribute)> Methods(
        Assembly assembly, IReadOnlyList<(string Name, ScenarioAttribute Attribute)> declared)
    {
        var methods = declared.ToDictionary(one => one.Name, one => ((MethodInfo?)null, one.Attribute));
        foreach (var method in assembly.GetTypes().SelectMany(type => type.GetMethods(
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly)))
        {
            if (method.GetCustomAttribute<ScenarioAttribute>() is not { } attribute)
                continue;
            if (!methods.TryAdd(method.Name, (method, attribute)))
                throw new LabException($"{assembly.GetName().Name} has two scenarios named {method.Name}; rename one.");
        }

        return methods;
    }
}
