using System.Reflection;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Edits NUnit's tree of discovered tests, so that <c>dotnet test</c> and editors show the scenarios that the course uses, in the
/// lab's order.</summary>
/// <remarks>
/// <para>Left alone, NUnit would show exactly the scenarios that are methods. Suppose that it finds the methods x, y and z, but the
/// course's <c>lab.json</c> lists z, a generated scenario g, and x. This class adds a test for g, removes y, and orders the rest as z, g,
/// x. Last, it adds a test for each <i>plan</i>, a file with the saved steps of one trial.</para>
/// <para>The tree's levels are the assembly, namespaces, <i>fixtures</i> (test classes) and tests. NUnit calls every inner node a
/// <see cref="TestSuite"/>, which has nothing to do with a lab's <see cref="Suite"/>.</para>
/// <para>This code runs during discovery. It doesn't report errors, but leaves that to the first test, which loads the suite again. Check a
/// change with <c>TestTreeTests</c>.</para>
/// </remarks>
internal static class TestTree
{
    /// <summary>Arranges a lab's suite. For an assembly with a student's own tests, it only adds the student's plans.</summary>
    public static void Arrange(TestAssembly root, Assembly assembly)
    {
        try
        {
            var tested = new TestedSuite(assembly);
            // "Mine" is the student's word: the assembly has the student's own tests, and not those of the lab.
            if (tested.IsMine)
                AddStudentPlans(root, tested.ReadPlans());
            else
                ArrangeLabTests(root, tested);
        }
        catch (Exception error) when (error is LabException or SubjectException)
        {
            // If all of the suite's scenarios are generated, there is no test yet that could report the error, so add one.
            if (!ScenariosIn(root).Any())
                Add(root, assembly.GetName().Name!, [("The_suite_can_be_loaded", "")]);
        }
    }

    private static void ArrangeLabTests(TestAssembly root, TestedSuite tested)
    {
        // Weaving instruments code for running it. Discovery only inspects the code.
        var suite = tested.Load(weave: false);
        // Add the generated scenarios first, so that they are ordered along with the methods.
        AddIfAny(root, $"{suite.Lab.Assembly}.Ladder", suite.Scenarios.Where(scenario => scenario.IsDeclared));
        var tests = ScenariosIn(root).ToDictionary(test => test.Name);
        foreach (string notInSuite in tests.Keys.Except(suite.Scenarios.Select(scenario => scenario.Name)))
            Remove(tests[notInSuite]);
        // With a filter, NUnit may have found only some tests.
        Scenario[] found = [.. suite.Scenarios.Where(scenario => tests.ContainsKey(scenario.Name))];
        PutInOrder(found.Select(scenario => tests[scenario.Name]));
        foreach (var part in ScenariosOfUnwrittenParts(found, suite.Lab, tested).GroupBy(scenario => scenario.Part))
            CollapseToOneTest(part.Key, [.. part.Select(scenario => tests[scenario.Name])]);
        // Add the plans last, so that they are neither reordered nor collapsed.
        AddIfAny(root, typeof(Plans).FullName!, suite.Scenarios.Where(scenario => scenario.Plan is not null));
    }

    private static void AddIfAny(TestAssembly root, string fixtureName, IEnumerable<Scenario> scenarios)
    {
        var tests = scenarios.Select(scenario => (scenario.Name, scenario.Part)).ToList();
        if (tests.Count > 0)
            Add(root, fixtureName, tests);
    }

    private static void AddStudentPlans(TestAssembly root, IReadOnlyList<MyPlan> plans)
    {
        // NUnit calls an assembly without tests invalid, but the student may have only plans, or nothing.
        root.RunState = RunState.Runnable;
        if (plans.Count > 0)
            Add(root, typeof(Plans).FullName!, plans.Select(plan => (plan.Name, "")));
    }

    // Adds a fixture for scenarios that have no method. NUnit requires a method, so they all get the placeholder Plans.Run. At run time,
    // such a test finds its scenario by the test's name. Part is the letter of the lab's part, for filters; empty for none.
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

    // Makes NUnit run the tests in the given order. NUnit runs all tests of a fixture together, so a class gets another fixture each time
    // the order returns to it. For example, A.x, B.y, A.z needs three fixtures: x and y stay in their homes (the fixtures in which NUnit
    // found them), and z moves to a second fixture for A.
    private static void PutInOrder(IEnumerable<TestMethod> tests)
    {
        HashSet<ITest> usedHomes = [];
        TestSuite? previousHome = null, target = null;
        // NUnit wraps each discovered test in a suite for its method. If there is such a wrapper, move it instead of the test.
        foreach (var (position, test) in tests.Select(test => test.Parent as ParameterizedMethodSuite ?? (Test)test).Index())
        {
            var home = (TestSuite)test.Parent!;
            if (target is null || home != previousHome)
            {
                bool isFirstUse = usedHomes.Add(home);
                target = isFirstUse ? home : AddSiblingFixture(home);
                previousHome = home;
                target.Properties.Set(PropertyNames.Order, position);
            }

            // If the target is the home itself, this moves the test to the end. So each fixture ends up listing its tests in order.
            home.Tests.Remove(test);
            target.Add(test);
        }
    }

    private static TestFixture AddSiblingFixture(TestSuite home)
    {
        var fixture = new TestFixture(home.TypeInfo!);
        ((TestSuite)home.Parent!).Add(fixture);
        return fixture;
    }

    // An optional part of a lab may have its own interface (Scenario.Needs). The part is unwritten if the submission doesn't implement it.
    private static IEnumerable<Scenario> ScenariosOfUnwrittenParts(Scenario[] scenarios, Lab lab, TestedSuite tested)
    {
        if (Array.TrueForAll(scenarios, scenario => scenario.Needs is null))
            return [];
        var subject = tested.Place.LoadSubmission(lab, weave: false);
        return scenarios.Where(scenario => OptionalPart.IsMissing(scenario, subject));
    }

    // Replaces the tests of an unwritten part with a single test. The console shows only the name of a skipped test, so the name itself has
    // to give the reason.
    private static void CollapseToOneTest(string part, TestMethod[] tests)
    {
        // A test with a method of its own finds its scenario by the method's name, so it still works under another name.
        tests[0].Name = $"Part_{part}_is_not_written_yet";
        tests[0].FullName = $"{tests[0].ClassName}.{tests[0].Name}";
        foreach (var other in tests.Skip(1))
            Remove(other);
    }

    // Also removes the ancestors that become empty, except the root.
    private static void Remove(ITest test)
    {
        var parent = test.Parent!;
        parent.Tests.Remove(test);
        if (parent is { Tests.Count: 0, Parent: not null })
            Remove(parent);
    }
}
