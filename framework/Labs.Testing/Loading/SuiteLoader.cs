using System.Reflection;

namespace Labs.Testing;

/// <summary>Builds a <see cref="Suite"/>, the tests of a lab, from their assembly and the lab's file <c>lab.json</c>.</summary>
/// <remarks>
/// <para>The file lists the scenarios that count, with their points. The assembly has three sources of scenarios:</para>
/// <list type="bullet">
/// <item>methods with a <see cref="ScenarioAttribute"/>;</item>
/// <item>a <i>declaration</i>, which is a class that describes the lab's service or protocol, and from which Labs generates
/// scenarios;</item>
/// <item><i>hidden plans</i>, which are embedded files that each list the steps of one run. <i>Hidden</i> means that students don't get
/// the test. Methods can be hidden, too.</item>
/// </list>
/// <para>Each scenario belongs to a <i>part</i> of the lab, named by a letter. If the file doesn't list a part, the instructor has
/// <i>dropped</i> it, and its scenarios are left out.</para>
/// <para>A change must keep two rules. Any other mismatch between file and assembly is reported with its fix, so that no points get lost
/// unnoticed. But a <c>lab.json</c> that was right for an earlier release of Labs must still load, because instructors keep theirs when
/// they upgrade.</para>
/// </remarks>
internal sealed class SuiteLoader
{
    private readonly Assembly _assembly;
    private readonly string _path;
    private readonly Lab _lab;

    // What the declaration generates; empty if the assembly has none.
    private readonly OwnScenarios _declared;

    // The methods and the generated scenarios, by name; and those of them that belong to dropped parts.
    private readonly Dictionary<string, ScenarioDefinition> _definitions;
    private readonly Dictionary<string, ScenarioDefinition> _dropped;

    // The scenarios that the file lacks although their part is not dropped. If a later release has added one, that is only a warning.
    private readonly UnlistedScenarios _unlisted;
    private readonly HiddenPlans _plans;

    /// <summary>Reads the <c>lab.json</c> at a path, and finds the assembly's scenarios.</summary>
    /// <exception cref="LabException">The file or the assembly is wrong.</exception>
    public SuiteLoader(Assembly assembly, string path)
    {
        _assembly = assembly;
        _path = path;
        _lab = Lab.Load(path);
        _declared = DeclaredSuite.In(assembly);
        _definitions = ScenarioDefinition.FindAll(assembly, _declared.Scenarios);
        _dropped = _definitions.Where(named => IsDropped(named.Value.Attribute.Part)).ToDictionary();
        var keptNames = _definitions.Keys.Except(_dropped.Keys);
        _unlisted = new UnlistedScenarios(_lab, keptNames.Select(name => (name, _definitions[name].Attribute)));
        _plans = new HiddenPlans(assembly, _lab, path, _definitions.Keys);
    }

    /// <summary>Checks that the file and the assembly match, and builds the suite.</summary>
    /// <exception cref="LabException">They don't match, or a scenario or a rule is wrong.</exception>
    public Suite Load()
    {
        CheckListedScenarios();
        CheckRetiredNames();
        CheckThatSomePartIsKept();

        var suite = CreateSuite(CreateScenarios());
        CheckRuleIds(suite.Rules);

        // A rule that is only advice costs no points, unless the file lists it under 'demands'.
        string[] adviceRules = [.. AdviceIdsIn(suite.Rules).Except(_lab.Demands)];
        foreach (var scenario in suite.Scenarios)
        {
            scenario.AdviceRules = adviceRules;
            scenario.DrawnSince = LastChange.Of(scenario, _lab, hasDeclaration: _declared.Scenarios.Count > 0);
        }

        return suite;
    }

    // A part that is not a capital letter is a mistake. It doesn't count as dropped, so that a later check reports it.
    private bool IsDropped(string part) => part is [>= 'A' and <= 'Z'] && !_lab.Parts.Any(listed => listed.Name == part);

    // One message names all mismatches, so that an author can fix them at once.
    private void CheckListedScenarios()
    {
        // The absent scenarios are those that Labs generates only for other declarations. MismatchesWith has a better message for them.
        string[] known = [.. _definitions.Keys, .. _plans.Names, .. _declared.Absent.Keys];
        var unknown = _lab.Scenarios.ExceptBy(known, listed => listed.Name).Select(DescribeUnknown);
        string[] mismatches = [.. unknown, .. _unlisted.Forgotten(_assembly, _declared), .. _declared.MismatchesWith(_lab)];
        if (mismatches is [var only])
            throw new LabException($"{_path}: {only}");
        if (mismatches.Length > 1)
            throw new LabException($"{_path} needs {mismatches.Length} changes:{string.Concat(mismatches.Select(one => $"\n  {one}"))}");
    }

    private string DescribeUnknown(LabScenario listed)
    {
        string fix = listed.IsHidden
            ? $"write the scenario in labs/{_lab.Name}/{Lab.HiddenFolder}, or save a plan there as {listed.Name}.plan"
            : "write the scenario";
        return $"'scenarios' lists {listed.Name}, but {_assembly.GetName().Name} has no such scenario; remove the entry or {fix}.";
    }

    // The file can map a scenario's name in an old release to its current name, which must be listed. But an instructor who drops a part
    // may have removed that entry, so the error counts only if no part is dropped.
    private void CheckRetiredNames()
    {
        if (_dropped.Count == 0 && _lab.RetiredNameError is { } error)
            throw new LabException(error);
    }

    // Nobody drops all parts on purpose, so the file's list of parts must be wrong.
    private void CheckThatSomePartIsKept()
    {
        if (_definitions.Count == 0 || _dropped.Count < _definitions.Count)
            return;
        var (name, definition) = _dropped.First();
        throw new LabException($"{_path}: 'parts' lacks {definition.Attribute.Part}, the part of {name}; add it.");
    }

    private Dictionary<string, Scenario> CreateScenarios()
    {
        var entries = _lab.Scenarios.Where(listed => !_dropped.ContainsKey(listed.Name) && !_plans.Names.Contains(listed.Name));
        Scenario[] fromCode = [.. entries.Select(CreateScenario)];

        // The steps of a plan are run by one of these scenarios, so the plans come second.
        var fromPlans = _plans.CreateScenarios(new Suite(_lab, fromCode), _dropped.Keys);
        return fromCode.Concat(fromPlans).ToDictionary(scenario => scenario.Name);
    }

    private Scenario CreateScenario(LabScenario listed)
    {
        var (method, attribute) = _definitions[listed.Name];
        var scenario = Scenario.From(method, attribute, listed);
        if (attribute.ChangedIn is { } release && !Release.IsVersion(release))
            throw new LabException($"{listed.Name}: ChangedIn is \"{release}\"; write a release of Labs, such as {Release.Current}.");

        // DrawnSince is the release in which the scenario's trials last changed. Load raises it if Labs itself has changed them later.
        scenario.DrawnSince = attribute.ChangedIn;

        // A scenario is hidden if its source file is in the hidden folder, even if its entry doesn't say so. So an instructor who forgets
        // "hidden" in the entry reveals nothing.
        scenario.IsHidden = attribute.IsInHiddenFolderOf(_lab);
        if (listed.IsHidden)
            CheckThatItIsHidden(scenario, attribute);
        return scenario;
    }

    private void CheckThatItIsHidden(Scenario scenario, ScenarioAttribute attribute)
    {
        string folder = $"labs/{_lab.Name}/{Lab.HiddenFolder}";
        if (scenario.IsDeclared)
            throw new LabException($"{_path}: {scenario.Name} can't be hidden, because it is part of Labs; remove \"hidden\", and put one of its plans into {folder} instead.");
        if (!scenario.IsHidden)
            throw new LabException($"{_path}: {scenario.Name} is hidden, but students get its file {Path.GetFileName(attribute.SourcePath)}; write the scenario in {folder}, or remove \"hidden\".");
    }

    private Suite CreateSuite(Dictionary<string, Scenario> scenarios)
    {
        LabScenario[] keptEntries = [.. _lab.Scenarios.Where(listed => scenarios.ContainsKey(listed.Name))];
        ScenarioAttribute[] dropped = [.. _dropped.Values.Select(definition => definition.Attribute)];
        return new Suite(_lab with { Scenarios = keptEntries }, [.. keptEntries.Select(listed => scenarios[listed.Name])])
        {
            Rules = [.. _declared.Rules, .. RuleList.In(_assembly)],
            Warnings = [.. _unlisted.Warnings(), .. _declared.Warnings],
            DroppedParts = [.. dropped.Select(attribute => attribute.Part).Distinct().Order(StringComparer.Ordinal)],
            // Needs names the additional interface that makes a scenario optional.
            DroppedRequiredParts = [.. dropped.Where(attribute => attribute.Needs is null).Select(attribute => attribute.Part)],
        };
    }

    // A rule is a requirement in the lab's README. The file may demand a rule that is not advice: a later release may have made the rule
    // cost points by default, and the older file must still load.
    private void CheckRuleIds(IReadOnlyList<Rule> rules)
    {
        string? duplicate = rules.CountBy(rule => rule.Id).FirstOrDefault(count => count.Value > 1).Key;
        if (duplicate is not null)
            throw new LabException($"{_lab.Name} has two rules with the id {duplicate}; rename one.");

        string? unknown = _lab.Demands.Except(rules.Select(rule => rule.Id)).FirstOrDefault();
        if (unknown is null)
            return;
        string[] advice = AdviceIdsIn(rules);
        string fix = advice.Length == 0
            ? "remove it, because no rule of this lab is only advice"
            : $"choose from {string.Join(", ", advice)}";
        throw new LabException($"{_path}: 'demands' lists {unknown}, but {_lab.Name} has no such rule; {fix}.");
    }

    private static string[] AdviceIdsIn(IReadOnlyList<Rule> rules) => [.. rules.Where(rule => rule.IsAdvice).Select(rule => rule.Id)];
}
