using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Runs the example in each lab's <c>my-tests</c>, the answer to its handout's claim, and the examples of the guide to
/// scenarios, on the reference solution.</summary>
[Category("Thorough")]
public sealed class ExerciseTests
{
    private static readonly string Root = Repository.RootAbove(AppContext.BaseDirectory)!;
    private static readonly string Solutions = Path.Combine(Root, "solutions-private");
    private static readonly string Guide = Path.Combine(Root, "labs", "SCENARIOS.md");

    private static IEnumerable<string> LabsWithClaims =>
        Directory.EnumerateDirectories(Solutions).Select(lab => Path.GetFileName(lab)).Where(lab => File.Exists(ClaimOf(lab)));

    [TestCaseSource(nameof(LabsWithClaims))]
    public void The_example_passes_and_the_claim_has_the_stated_answer(string lab)
    {
        bool isTrue = File.ReadAllText(ClaimOf(lab)).Contains("The handout's claim is true.", StringComparison.Ordinal);

        string output = GradeMine(lab, File.ReadAllText(ClaimOf(lab)));

        Assert.That(output, isTrue ? Does.Contain("2 of your 2 tests passed") : Does.Contain("1 of your 2 tests passed"));
        if (isTrue) return;
        string claim = File.ReadLines(ClaimOf(lab)).First(line => line.Contains(" Task ", StringComparison.Ordinal)).Split("Task ")[1];
        Assert.That(output, Does.Contain($"Start here: {claim.Split('(')[0].Replace('_', ' ')} (part "));
        Assert.That(output, Does.Contain(")\n  safety: "));
    }

    [Test]
    public void The_first_scenario_of_the_guide_passes()
    {
        string scenario = File.ReadAllText(Guide).Split("```")[1]["csharp".Length..];

        string output = GradeMine("kv-server", $"using Labs.KvServerLab.Tests; public sealed class Guide {{ {scenario} }}");

        Assert.That(output, Does.Contain("2 of your 2 tests passed"));
    }

    [Test]
    public void Each_call_in_the_tables_of_the_guide_compiles()
    {
        string[] calls =
        [
            .. File.ReadLines(Guide).Where(line => line.StartsWith('|')).SelectMany(row => row.Split('`').Where((_, i) => i % 2 == 1))
                .Where(code => code.EndsWith(';') || code.EndsWith(')')).Select(code => $"{code.TrimEnd(';').Replace("...", "")};"),
        ];

        string output = GradeMine("raft", $$"""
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
        Assert.That(output, Does.Contain("1 of your 1 test passed"));
    }

    // Grades the lab's example and one more file.
    private static string GradeMine(string lab, string source)
    {
        using var course = new ScratchFolder();
        foreach (string original in Directory.EnumerateDirectories(Path.Combine(Root, "labs")))
        {
            string copy = Directory.CreateDirectory(Path.Combine(course.Path, "labs", Path.GetFileName(original))).FullName;
            File.Copy(Path.Combine(original, Lab.FileName), Path.Combine(copy, Lab.FileName));
            foreach (string built in (string[])["api", "tests"])
                Directory.CreateSymbolicLink(Path.Combine(copy, built), Path.Combine(original, built));
        }

        string mine = Directory.CreateDirectory(Path.Combine(course.Path, "labs", lab, MyTests.Folder)).FullName;
        File.Copy(Path.Combine(Root, "labs", lab, MyTests.Folder, "MyScenarios.cs"), Path.Combine(mine, "MyScenarios.cs"));
        File.WriteAllText(Path.Combine(mine, "Added.cs"), source);

        var outcome = LabsProcess.RunWith(
            [("LABS_ROOT", course.Path)], course.Path, "grade", lab, "--mine", "--submission", Solutions, "--jobs", "1");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output, Does.Not.Contain("warning"));
        return outcome.Output;
    }

    private static string ClaimOf(string lab) => Path.Combine(Solutions, lab, "claim", "Claim.cs");
}
