using System.Reflection;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Arranges the tests that NUnit has found in a suite.</summary>
internal static class TestTree
{
    /// <summary>Arranges a lab's tests, or adds the plans to a student's own.</summary>
    public static void Arrange(TestAssembly root, Assembly assembly)
    {
        try
        {
            var tested = new TestedSuite(assembly);
            if (tested.IsMine)
                AddPlans(root, tested.ReadPlans());
            else
                ArrangeLabTests(root, tested);
        }
        catch (Exception error) when (error is LabException or SubjectException)
        {
            // The first test reports the error. A suite with a declared service may have no other.
            if (!ScenariosIn(root).Any())
                Add(root, assembly.GetName().Name!, [("The_suite_can_be_loaded", "")]);
        }
    }

    // The generated tests are added first, so that they are ordered with the others. The plans are added last, and stay as they are.
    private static void ArrangeLabTests(TestAssembly root, TestedSuite tested)
    {
        var suite = tested.Load(weave: false);
        AddIfAny(root, $"{suite.Lab.Assembly}.Ladder", suite.Scenarios.Where(scenario => scenario.IsDeclared));
        var tests = ScenariosIn(root).ToDictionary(test => test.Name);
        foreach (string notInSuite in tests.Keys.Except(suite.Scenarios.Select(scenario => scenario.Name)))
            Remove(tests[notInSuite]);
        // With a filter, NUnit may have found only some tests.
        Scenario[] found = [.. suite.Scenarios.Where(scenario => tests.ContainsKey(scenario.Name))];
        PutInOrder(found.Select(scenario => tests[scenario.Name]));
        foreach (var part in OfUnwrittenParts(found, tested).GroupBy(scenario => scenario.Part))
            CollapseToOneTest(part.Key, [.. part.Select(scenario => tests[scenario.Name])]);
        AddIfAny(root, typeof(Plans).FullName!, suite.Scenarios.Where(scenario => scenario.Plan is not null));
    }

    private static void AddIfAny(TestAssembly root, string fixtureName, IEnumerable<Scenario> scenarios)
    {
        var tests = scenarios.Select(scenario => (scenario.Name, scenario.Part)).ToList();
        if (tests.Count > 0)
            Add(root, fixtureName, tests);
    }

    private static void AddPlans(TestAssembly root, IReadOnlyList<MyPlan> plans)
    {
        // NUnit calls an assembly without tests invalid, but the student may have only plans, or nothing.
        root.RunState = RunState.Runnable;
        if (plans.Count > 0)
            Add(root, typeof(Plans).FullName!, plans.Select(plan => (plan.Name, "")));
    }

    // Adds scenarios that have no method. NUnit needs one, so each of them gets the placeholder Plans.Run.
    private static void Add(TestAssembly root, string fixtureName, IEnumerable<(string Name, string Part)> scenarios)
    {
        root.RunState = RunState.Runnable;
        var fixture = new TestFixture(new TypeWrapper(typeof(Plans))) { Name = fixtureName.Split('.')[^1], FullName = fixtureName };
        foreach (var (name, part) in scenarios)
        {
            var test = new TestMethod(new MethodWrapper(typeof(Plans), nameof(Plans.Run)), fixture) { Name = name };
            test.FullName = $"{fixtureName}.{name}";
            test.Properties.Set(PropertyNames.Order, fixture.Tests.Count);
            if (part.Length > 0)
                test.Properties.Add(PropertyNames.Category, part);
            fixture.Add(test);
        }

        root.Add(fixture);
    }

    private static IEnumerable<TestMethod> ScenariosIn(ITest test) => test is TestMethod method
        ? method.Method.IsDefined<ScenarioAttribute>(inherit: false) ? [method] : []
        : test.Tests.SelectMany(ScenariosIn);

    // NUnit runs the tests of a fixture together. So a class gets another fixture wherever the handout comes back to it.
    // For example, the order A.x, B.y, A.z needs three fixtures: A, B, and a second one for A.
    private static void PutInOrder(IEnumerable<TestMethod> tests)
    {
        HashSet<ITest> usedOriginals = [];
        TestSuite? previousOriginal = null, fixture = null;
        // NUnit wraps each test in a suite for its method.
        foreach (var (position, test) in tests.Select(test => test.Parent as ParameterizedMethodSuite ?? (Test)test).Index())
        {
            var original = (TestSuite)test.Parent!;
            if (fixture is null || original != previousOriginal)
            {
                bool isFirstUse = usedOriginals.Add(original);
                fixture = isFirstUse ? original : FixtureBeside(original);
                previousOriginal = original;
                fixture.Properties.Set(PropertyNames.Order, position);
            }

            original.Tests.Remove(test);
            fixture.Add(test);
        }
    }

    private static TestFixture FixtureBeside(TestSuite original)
    {
        var fixture = new TestFixture(original.TypeInfo!);
        ((TestSuite)original.Parent!).Add(fixture);
        return fixture;
    }

    private static IEnumerable<Scenario> OfUnwrittenParts(Scenario[] scenarios, TestedSuite tested)
    {
        if (Array.TrueForAll(scenarios, scenario => scenario.Needs is null))
            return [];
        var subject = tested.Place.Load(weave: false);
        return scenarios.Where(scenario => OptionalPart.IsMissing(scenario, subject));
    }

    // The console shows only the name of a skipped test.
    private static void CollapseToOneTest(string part, TestMethod[] tests)
    {
        tests[0].Name = $"Part_{part}_is_not_written_yet";
        tests[0].FullName = $"{tests[0].ClassName}.{tests[0].Name}";
        foreach (var other in tests.Skip(1))
            Remove(other);
    }

    private static void Remove(ITest test)
    {
        var parent = test.Parent!;
        parent.Tests.Remove(test);
        if (parent is { Tests.Count: 0, Parent: not null })
            Remove(parent);
    }
}
