using System.Reflection;

namespace Labs.Testing;

/// <summary>A lab's scenarios.</summary>
/// <param name="Lab">The content of <c>lab.json</c>, without the scenarios of dropped parts.</param>
/// <param name="Scenarios">The scenarios, in the order of <c>lab.json</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record Suite(Lab Lab, IReadOnlyList<Scenario> Scenarios)
{
    /// <summary>The rules of the handout, in their order; empty if the suite has no class <c>Rules</c>.</summary>
    public IReadOnlyList<Rule> Rules { get; init; } = [];

    /// <summary>The rules, without those whose table is that of a dropped part.</summary>
    public IReadOnlyList<Rule> KeptRules => [.. Rules.Where(rule => !DroppedParts.Contains(rule.Table))];

    /// <summary>The letters of the parts that the suite has, but <c>lab.json</c> doesn't list. Their scenarios are left out.</summary>
    public IReadOnlyList<string> DroppedParts { get; private init; } = [];

    /// <summary>What the instructor should change in the lab, although it works; one line each.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    // The dropped parts without a separate interface.
    private IReadOnlyList<string> DroppedBasics { get; init; } = [];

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
        var methods = Methods(assembly, declared.Scenarios);
        var dropped = methods.Where(one => IsDropped(one.Value.Attribute.Part, lab)).ToDictionary();
        var unlisted = new UnlistedScenarios(lab, methods.Keys.Except(dropped.Keys).Select(name => (name, methods[name].Attribute)));
        var plans = HiddenPlans(assembly, lab, path, methods.Keys);
        var unknown = lab.Scenarios.ExceptBy([.. methods.Keys, .. plans.Keys, .. declared.Absent.Keys], listed => listed.Name)
            .Select(listed => DescribeUnknown(listed, lab, assembly));
        RefuseMismatches(path, [.. unknown, .. unlisted.Forgotten(assembly, declared), .. declared.MismatchesWith(lab)]);
        if (dropped.Count == 0 && lab.StrayName is { } stray)
            throw new LabException(stray);
        if (dropped.Count == methods.Count && dropped.Keys.FirstOrDefault() is { } first)
            throw new LabException($"{path}: 'parts' lacks {dropped[first].Attribute.Part}, the part of {first}; add it.");
        var written = lab.Scenarios.Where(listed => !dropped.ContainsKey(listed.Name) && !plans.ContainsKey(listed.Name))
            .Select(listed => Make(listed, lab, methods, path));
        var all = WithPlans(new Suite(lab, [.. written]), plans, dropped.Keys).ToDictionary(scenario => scenario.Name);
        LabScenario[] kept = [.. lab.Scenarios.Where(listed => all.ContainsKey(listed.Name))];
        var suite = new Suite(lab with { Scenarios = kept }, [.. kept.Select(listed => all[listed.Name])])
        {
            Rules = [.. declared.Rules, .. RuleList.In(assembly)],
            Warnings = [.. unlisted.Warnings(), .. declared.Warnings],
            DroppedParts = [.. dropped.Values.Select(one => one.Attribute.Part).Distinct().Order(StringComparer.Ordinal)],
            DroppedBasics = [.. dropped.Values.Where(one => one.Attribute.Needs is null).Select(one => one.Attribute.Part)],
        };
        string[] advice = suite.AdviceRules(path);
        string searchesSince = declared.Scenarios.Count > 0 ? Release.SameDeclaredPlansSince : Release.SamePlansSince;
        foreach (var scenario in suite.Scenarios)
        {
            scenario.AdviceRules = advice;
            // The staged scenarios of a declaration end with final reads, which Labs chooses as it chooses plans.
            bool isDrawn = scenario.IsSearch || declared.Scenarios.Count > 0;
            string plansSince = scenario.IsSearch ? searchesSince : Release.SameFinalReadsSince;
            string? drawnSince = Release.IsBefore(plansSince, lab.SearchesSince) ? lab.SearchesSince : plansSince;
            if (isDrawn && !Release.IsBefore(drawnSince!, scenario.DrawnSince))
                scenario.DrawnSince = drawnSince;
        }

        return suite;
    }

    /// <summary>Finds the scenario that has this name, or had it before; returns null if there is none.</summary>
    public Scenario? Find(string name) => Scenarios.FirstOrDefault(scenario => scenario.Names.Contains(name));

    /// <summary>Lists the dropped parts that a student would need for another part.</summary>
    /// <param name="lab">This lab, or any other.</param>
    /// <param name="part">A part of that lab.</param>
    public IEnumerable<string> DroppedPartsNeededBy(Lab lab, LabPart part)
    {
        ArgumentNullException.ThrowIfNull(lab);
        ArgumentNullException.ThrowIfNull(part);
        if (lab.WithModel.Contains(Lab.Name))
            return [];
        bool isOwn = lab.Name == Lab.Name;
        return DroppedParts.Where(dropped => part.Needs?.Contains(isOwn ? dropped : $"{Lab.Name}/{dropped}")
            ?? (DroppedBasics.Contains(dropped) && (isOwn ? dropped[0] < part.Name[0] : lab.BuildsOn.Contains(Lab.Name))));
    }

    /// <summary>In a handout, returns the hidden points of the parts that a grade of some scenarios covers.</summary>
    public int HiddenPointsBeside(IReadOnlyList<Scenario> graded)
    {
        var left = Scenarios.Except(graded).Select(scenario => scenario.Part).ToHashSet();
        return Lab.Parts.Where(part => left.Count == 0 || (!left.Contains(part.Name) && graded.Any(one => one.Part == part.Name)))
            .Sum(part => part.HiddenPoints);
    }

    // A part that is not a letter is a mistake, which is reported later.
    private static bool IsDropped(string part, Lab lab) => part is [>= 'A' and <= 'Z'] && !lab.Parts.Any(listed => listed.Name == part);

    internal static bool IsInHiddenFolder(ScenarioAttribute attribute, Lab lab) =>
        attribute.SourcePath.Contains($"/{lab.Name}/{Lab.HiddenFolder}/", StringComparison.Ordinal);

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

    // One message names all changes, so that an author is refused only once.
    private static void RefuseMismatches(string path, string[] mismatches)
    {
        if (mismatches is [var only])
            throw new LabException($"{path}: {only}");
        if (mismatches.Length > 1)
            throw new LabException($"{path} needs {mismatches.Length} changes:{string.Concat(mismatches.Select(one => $"\n  {one}"))}");
    }

    private static string DescribeUnknown(LabScenario listed, Lab lab, Assembly assembly)
    {
        string fix = listed.IsHidden
            ? $"write the scenario in labs/{lab.Name}/{Lab.HiddenFolder}, or save a plan there as {listed.Name}.plan"
            : "write the scenario";
        return $"'scenarios' lists {listed.Name}, but {assembly.GetName().Name} has no such scenario; remove the entry or {fix}.";
    }

    private static Scenario Make(
        LabScenario listed, Lab lab, Dictionary<string, (MethodInfo? Method, ScenarioAttribute Attribute)> methods, string path)
    {
        string hidden = $"labs/{lab.Name}/{Lab.HiddenFolder}";
        var found = methods[listed.Name];
        var scenario = Scenario.From(found.Method, found.Attribute, listed);
        scenario.DrawnSince = found.Attribute.ChangedIn;
        if (scenario.DrawnSince is { } release && !Release.IsVersion(release))
            throw new LabException($"{listed.Name}: ChangedIn is \"{release}\"; write a release of Labs, such as {Release.Current}.");
        if (listed.IsHidden && scenario.IsDeclared)
            throw new LabException($"{path}: {listed.Name} can't be hidden, because it is part of Labs; remove \"hidden\", and put one of its plans into {hidden} instead.");
        // The folder decides, so a forgotten "hidden" gives nothing away.
        scenario.IsHidden = IsInHiddenFolder(found.Attribute, lab);
        return scenario.IsHidden || !listed.IsHidden
            ? scenario
            : throw new LabException($"{path}: {listed.Name} is hidden, but students get its file {Path.GetFileName(found.Attribute.SourcePath)}; write the scenario in {hidden}, or remove \"hidden\".");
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
