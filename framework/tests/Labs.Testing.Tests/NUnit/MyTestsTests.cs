using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace Labs.Testing.Tests.NUnit;

/// <summary>Checks that NUnit runs a student's own scenarios and plans.</summary>
public sealed class MyTestsTests
{
    private const string Classes = """
        public class Mine
        {
            [Scenario(Part = "A", Trials = 2)] public Task Search_nothing(ToyCluster c) => Task.CompletedTask;
            [Scenario(Part = "A", Trials = 2)] public Task Throws(ToyCluster c) => throw new System.FormatException("no");
        }
        """;

    private const string Plan = "format: labs-plan/1\nlab: toy\nscenario: Search_nothing\nservers: 3\nseed: 0x1\n";

    [Test]
    public void A_plan_that_is_too_large_is_named_by_its_path_in_the_repository()
    {
        using var run = new SuiteRun();
        string folder = Directory.CreateDirectory(Path.Combine(run.Root, "labs", "toy", "my-tests")).FullName;
        File.WriteAllText(Path.Combine(folder, "large.plan"), Plan.PadRight((1024 * 1024) + 1));

        Assert.That(
            () => MyTests.ReadPlans(folder, "toy"),
            Throws.InstanceOf<LabException>().With.Message.StartsWith("labs/toy/my-tests/large.plan is larger than 1 MB"));
    }

    [Test]
    public void Scenarios_and_plans_need_no_entry_in_the_lab_file()
    {
        using var run = new SuiteRun();
        run.UseMine(Classes);
        File.WriteAllText(Path.Combine(run.Root, "labs", "toy", "my-tests", "empty.plan"), Plan);

        var results = run.Run(Submissions.Toy(), "LABS_TRIALS=2");

        Assert.That(results.Keys, Is.EquivalentTo(["Search_nothing", "Throws", "empty"]));
        Assert.That(results["Search_nothing"].ResultState, Is.EqualTo(ResultState.Success));
        Assert.That(results["empty"].ResultState, Is.EqualTo(ResultState.Success));
        Assert.That(results["Throws"].Message, Does.Contain("your scenario threw FormatException: no\n  2 of 2 trials failed"));
    }

    [Test]
    public void An_error_fails_one_test_and_names_its_file()
    {
        using var run = new SuiteRun();
        run.UseMine(Classes);
        File.WriteAllText(Path.Combine(run.Root, "labs", "toy", "my-tests", "bad.plan"), Plan + "seed: 0x2");

        var results = run.Run(Submissions.Toy()).Values;

        Assert.That(results.Count(result => result.ResultState == ResultState.Failure), Is.EqualTo(1));
        Assert.That(results.Select(result => result.Message), Has.One.StartsWith("labs/toy/my-tests/bad.plan, line 6: seed appears twice"));
    }
}
