using System.Text.RegularExpressions;
using Labs.Grader.Grading;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a scenario in which a submission is stuck costs no other points, however the grade is run.</summary>
public sealed class LeftoverTests
{
    private const string Search = "Search_in_gets_and_puts";

    private static readonly TrialRequest Request = new("One", Number: 0, Seed: 1);
    private static readonly TrialResult Hung = TrialResult.WithoutRun(1, new Failure(FailureKind.Hang, "it hangs", TimeSpan.Zero));

    [Test]
    [Category("Long")]
    public void A_loop_that_holds_half_of_the_heap_costs_no_later_large_trial()
    {
        // Only one scenario has a value with this character.
        const string Loop = "if (request.Value.Contains('&')) { _kept = new byte[220_000_000]; while (_kept.Length > 0) { } }";
        var lab = BuiltLab.All.Single(lab => lab.Name == "kv-server");
        var search = lab.Suite.Find(Search)!;
        ulong seedOfLargeTrial = Enumerable.Range(0, 2000).Select(trial => Seeds.Derive(1, Search, trial))
            .First(drawn => TrialRunner.Run(search, lab.Subject, drawn).Run is { Search.IsLarge: true });
        using var submission = EchoSubmission.Empty();
        foreach (string file in Directory.EnumerateFiles(Path.Combine(Releases.Root, "solutions-private/kv-server/src"), "*.cs"))
        {
            string source = Regex.Replace(File.ReadAllText(file), @"private PutReply OnPut.*\s+\{", $"byte[] _kept = []; $0 {Loop}");
            submission.Write($"kv-server/src/{Path.GetFileName(file)}", source);
        }

        Scenario[] part = [.. lab.Suite.Scenarios.Where(scenario => scenario.Part == "A")];
        var names = part.Select(scenario => scenario.Name);
        string seed = Seeds.Format(seedOfLargeTrial);

        var points = PointsOfEachWay(submission, Releases.Root, names, "kv-server", "--part", "A", "--seed", seed);

        Assert.That(points, Is.All.EqualTo(part.Sum(scenario => scenario.Points) - 1));
    }

    [TestCase("List<byte[]> kept = []; while (true) kept.Add(new byte[100_000_000]);")]
    [TestCase("System.Text.RegularExpressions.Regex.IsMatch(new string('a', 100) + '!', \"^(a+)+$\");", Category = "Long")]
    [Category("Thorough")]
    public void A_trial_that_is_killed_at_a_limit_costs_only_its_own_scenario(string stuck)
    {
        // Only the first scenario asks server 0.
        using var submission = EchoSubmission.Saying($"if (node.Id == 0) {{ {stuck} }} return text;");

        var points = PointsOfEachWay(submission, LabsProcess.Root, ["It_says_*", "It_comes_*"], "echo", "--time-limit", "1");

        Assert.That(points, Is.All.EqualTo(2));
    }

    [Test]
    public void A_run_that_is_only_shown_costs_no_budget()
    {
        var budget = new TimeBudget(TimeSpan.FromSeconds(1));

        budget.Charge(Request with { KeepTrace = true }, Hung, TimeSpan.FromSeconds(30), isRetry: false);

        Assert.That(budget.IsSpent, Is.False);
    }

    [TestCase(false, ExpectedResult = false)]
    [TestCase(true, ExpectedResult = true)]
    public bool Only_one_first_try_of_a_scenario_that_hangs_is_charged(bool isRetry)
    {
        var budget = new TimeBudget(TimeSpan.FromSeconds(31));

        for (int worker = 0; worker < 16; worker++) budget.Charge(Request, Hung, TimeSpan.FromSeconds(30), isRetry);

        return budget.IsSpent;
    }

    private static int[] PointsOfEachWay(EchoSubmission submission, string root, IEnumerable<string> scenarios, params string[] arguments)
    {
        return
        [
            Grade("--jobs", "1"),
            Grade("--jobs", "1", "--quiet"),
            Grade("--jobs", "3", "--quiet"),
            scenarios.Sum(scenario => Grade("--jobs", "1", "--quiet", "--scenario", scenario)),
            Points("batch", ".", "--out", "results"),
        ];

        int Grade(params string[] options) => Points("grade", ["--submission", EchoSubmission.Name, .. options]);

        int Points(string verb, params string[] options)
        {
            var outcome = LabsProcess.RunWith([("LABS_ROOT", root)], submission.Folder, [verb, .. arguments, "--trials", "1", .. options]);
            var points = Regex.Match(outcome.Output, $@"{EchoSubmission.Name}.*?: (\d+) of \d+ point");
            Assert.That(points.Success, outcome.Output + outcome.Error);
            return int.Parse(points.Groups[1].Value);
        }
    }
}
