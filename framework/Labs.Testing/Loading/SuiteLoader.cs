using System.Reflection;

namespace Labs.Testing;

/// <summary>Builds a <see cref="Suite"/>, the tests of a lab, from their assembly and the lab's file <c>lab.json</c>.</summary>
/// <remarks>
/// <para>The assembly says what a scenario does, and the file says what it is worth. For example, the method <c>Elects_a_leader</c> and the
/// file's <i>entry</i> <c>{ "name": "Elects_a_leader", "points": 5, "trials": 20 }</c> together become one <see cref="Scenario"/>.</para>
/// <para>Each scenario belongs to a <i>part</i> of the lab, named by a letter. An instructor <i>drops</i> a part by removing it from the
/// file. Its scenarios are then left out, even if they still have entries. The scenarios of all other parts are <i>kept</i>.</para>
/// <para>Not all scenarios are methods. A lab can have a <i>declaration</i>: a class that describes its service or protocol, from which the
/// framework generates scenarios. These need entries too, and are loaded in the same way.</para>
/// <para>A change must keep this rule: a <c>lab.json</c> that was right for an earlier release of Labs must still load, because instructors
/// keep theirs when they upgrade. A new check of the file against the assembly belongs in <see cref="MismatchCheck"/>. Check an edit with
/// <c>SuiteTests</c>.</para>
/// </remarks>
internal sealed class SuiteLoader
{
    private readonly Assembly _assembly;
    private readonly string _path;

    // The content of the file.
    private readonly Lab _lab;

    // The scenarios that the assembly offers, whether or not they have entries.
    private readonly ScenarioCatalog _catalog;

    /// <summary>Reads the <c>lab.json</c> at a path, and finds the assembly's scenarios.</summary>
    /// <exception cref="LabException">The file or the assembly is wrong.</exception>
    public SuiteLoader(Assembly assembly, string path)
    {
        _assembly = assembly;
        _path = path;
        _lab = Lab.Load(path);
        _catalog = new ScenarioCatalog(assembly, _lab, path);
    }

    /// <summary>Checks that the file and the assembly match, and builds the suite.</summary>
    /// <exception cref="LabException">They don't match, or a scenario or a rule is wrong.</exception>
    public Suite Load()
    {
        // This comes first, because the other steps rely on finding a scenario for each entry.
        new MismatchCheck(_assembly, _catalog, _lab, _path).Run();

        var scenarios = CreateScenarios();

        // Collect the requirements that the scenarios check: first those generated from the declaration, then the handwritten ones.
        Rule[] rules = [.. _catalog.Generated.Rules, .. RuleList.FindIn(_assembly)];
        SuiteRules.Check(rules, _lab, _path);

        var suite = CreateSuite(scenarios, rules);
        SetAdviceRulesAndLastChange(suite);
        return suite;
    }

    /// <summary>Creates a scenario for each entry, apart from those of dropped parts, and returns the scenarios by name.</summary>
    private Dictionary<string, Scenario> CreateScenarios()
    {
        // GroupSizes are the numbers of servers that the declaration says to test with; null if the lab has no declaration.
        Scenario[] fromCode =
        [
            .. _lab.Scenarios
                .Where(entry => _catalog.Kept.ContainsKey(entry.Name))
                .Select(entry => CodeScenario.Create(_catalog.Kept[entry.Name], entry, _catalog.Generated.GroupSizes, _lab, _path)),
        ];

        // Other entries name plans, which are files with the steps of one trial. Each file names the scenario whose code executes its
        // steps. So plans come second, and get a temporary suite in which to look up that scenario.
        var fromPlans = _catalog.Plans.CreateScenarios(new Suite(_lab, fromCode), _catalog.Dropped.Keys);
        return fromCode.Concat(fromPlans).ToDictionary(scenario => scenario.Name);
    }

    private Suite CreateSuite(Dictionary<string, Scenario> scenarios, IReadOnlyList<Rule> rules)
    {
        // Both lists have the file's order, which is the order of reports.
        LabScenario[] keptEntries = [.. _lab.Scenarios.Where(entry => scenarios.ContainsKey(entry.Name))];
        Scenario[] ordered = [.. keptEntries.Select(entry => scenarios[entry.Name])];
        return new Suite(_lab with { Scenarios = keptEntries }, ordered)
        {
            Rules = [.. rules],
            // Warn of scenarios that a release has added but the file doesn't list yet, and of flaws in the declaration.
            Warnings = [.. _catalog.Unlisted.Warnings(), .. _catalog.Generated.Warnings],
            GroupSizes = _catalog.Generated.GroupSizes,
            DroppedParts = _catalog.DroppedParts(),
            DroppedRequiredParts = _catalog.DroppedRequiredParts(),
        };
    }

    /// <summary>Tells each scenario which rules cost no points (<i>advice</i>), and in which release its trials last changed.</summary>
    private void SetAdviceRulesAndLastChange(Suite suite)
    {
        string[] adviceRules = SuiteRules.IdsThatCostNoPoints(suite.Rules, _lab);
        foreach (var scenario in suite.Scenarios)
        {
            scenario.AdviceRules = adviceRules;

            // changedIn is the release in which the author last changed the scenario's code. It is null for a plan, which isn't in Kept.
            string? changedIn = _catalog.Kept.GetValueOrDefault(scenario.Name)?.Attribute.ChangedIn;
            // A seed from a grade that is older than the release DrawnSince may now give another run, which the grader must allow for.
            // FindRelease also counts changes to the framework, some of which affect only labs with a declaration.
            scenario.DrawnSince = LastChange.FindRelease(_lab, scenario, changedIn, _catalog.IsDeclaredLab);
        }
    }
}
