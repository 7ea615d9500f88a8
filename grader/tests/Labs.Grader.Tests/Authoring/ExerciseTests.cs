using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Runs the example in each lab's <c>my-tests</c>, the answer to its handout's claim, and the examples of the guide to
/// scenarios, on the reference solution.</summary>
[Category("Thorough")]
public sealed class ExerciseTests
{
    private const string Passed = nameof(Verdict.Passed);

    private static readonly string Root = Repository.RootAbove(AppContext.BaseDirectory)!;
    private static readonly string Solutions = Path.Combine(Root, "solutions-private");
    private static readonly string Guide = Path.Combine(Root, "labs", "SCENARIOS.md");

    private static IEnumerable<string> LabsWithClaims =>
        Directory.EnumerateDirectories(Solutions).Select(lab => Path.GetFileName(lab)).Where(lab => File.Exists(ClaimOf(lab)));

    [TestCaseSource(nameof(LabsWithClaims))]
    public void The_example_passes_and_the_claim_has_the_stated_answer(string lab)
    {
        bool isTrue = File.ReadAllText(ClaimOf(lab)).Contains("The handout's claim is true.", StringComparison.Ordinal);

        string[] results = RunMine(lab, File.ReadAllText(ClaimOf(lab)));

        Assert.That(results, Is.EqualTo([Passed, isTrue ? Passed : "Safety"]));
    }

    [Test]
    public void The_first_scenario_of_the_guide_passes()
    {
        string scenario = File.ReadAllText(Guide).Split("```")[1]["csharp".Length..];

        string[] results = RunMine("kv-server", $"using Labs.KvServerLab.Tests; public sealed class Guide {{ {scenario} }}");

        Assert.That(results, Is.EqualTo([Passed, Passed]));
    }

    [Test]
    public void The_networks_that_the_guide_names_for_the_first_lab_are_fair([Values("Networks.Twice", "Networks.Late")] string network)
    {
        string[] results = RunMine("kv-server", $$"""
            using Labs.KvServerLab.Tests;
            public sealed class Guide
            {
                [Scenario(Part = "B")]
                public async Task One_client_puts_many_values(KvCluster cluster)
                {
                    var client = (await cluster.StartAsync(clients: 1))[0];
                    cluster.ExpectFaults();
                    cluster.Profile = {{network}};
                    for (int version = 0; version < 50; version++)
                        await client.PutAsync("k", $"value {version}", version);
                }
            }
            """);

        Assert.That(File.ReadAllText(Guide), Does.Contain($"`{network}`"));
        Assert.That(results, Is.EqualTo([Passed, Passed]));
    }

    [Test]
    public void Each_call_in_the_tables_of_the_guide_compiles()
    {
        string[] calls =
        [
            .. File.ReadLines(Guide).Where(line => line.StartsWith('|')).SelectMany(row => row.Split('`').Where((_, i) => i % 2 == 1))
                .Where(code => code.EndsWith(';') || code.EndsWith(')')).Select(code => $"{code.TrimEnd(';').Replace("...", "")};"),
        ];

        string[] results = RunMine("raft", $$"""
            using Labs.RaftLab.Tests;
            static class Guide
            {
                static async Task Use(
                    RaftCluster cluster, RaftServer server, RaftServer one, RaftServer other, RaftServer leader, RaftServer[] servers,
                    RaftServer[] oneSide, RaftServer[] otherSide, Task put, Task get, string hint, int done, int round, int term,
                    int before, TimeSpan least, TimeSpan most, Random random)
                {
                    {{string.Join('\n', calls)}}
                }
            }
            """);

        Assert.That(calls, Has.Length.GreaterThan(20));
        Assert.That(results, Is.EqualTo([Passed]));
    }

    // Runs the lab's example and one more file, and returns the result of each scenario, the example's first.
    private static string[] RunMine(string name, string source)
    {
        var lab = BuiltLab.All.Single(one => one.Name == name);
        SourceFile[] files =
        [
            new("MyScenarios.cs", File.ReadAllBytes(Path.Combine(Root, "labs", name, MyTests.Folder, "MyScenarios.cs"))),
            new("Added.cs", Encoding.UTF8.GetBytes(source)),
        ];

        var compiled = CompilePipeline.Run(new MyTestsSources(new LabCatalog(Root).LoadSuite(name).Files, files).ToJob());

        Assert.That(compiled.Violations.Concat(compiled.Warnings), Is.Empty);
        return [.. new MyTests(compiled.Images[0], []).Load(lab.Suite).Scenarios.Select(scenario => ResultOf(lab, scenario))];
    }

    // The trials are those of a grade. The first one that doesn't pass decides.
    private static string ResultOf(BuiltLab lab, Scenario scenario) => Enumerable.Range(0, scenario.Trials)
        .Select(trial => TrialRunner.Run(scenario, lab.Subject, Seeds.Derive(Seeds.OfLab(lab.Name), scenario.SeedName, trial)))
        .Select(result => result.Run.Failure?.Kind.ToString() ?? result.Verdict.ToString())
        .FirstOrDefault(result => result != Passed, Passed);

    private static string ClaimOf(string lab) => Path.Combine(Solutions, lab, "claim", "Claim.cs");
}
