using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks a grade with a large trial in which a submission is slow, needs much memory, or never ends a turn.</summary>
[Category("Thorough")]
public sealed class CostlyLargeTrialTests
{
    private const string Search = "Search_in_gets_and_puts";

    // The seed of a large trial with many calls.
    private static readonly Lazy<ulong> Seed = new(() =>
    {
        var lab = BuiltLab.All.Single(lab => lab.Name == "kv-server");
        return Enumerable.Range(0, 2000).Select(trial => Seeds.Derive(1, Search, trial))
            .First(seed => TrialRunner.Run(lab.Suite.Find(Search)!, lab.Subject, seed).Run is { Search.IsLarge: true, Calls: > 1500 });
    });

    [TestCase("for (int i = 0; i < 300; i++) Array.Reverse(_kept[0]);", 1)]
    [TestCase("_kept.Add(new byte[1_000_000]);", 2)]
    public void A_costly_trial_is_not_checked_and_the_grade_says_so(string cost, int trials)
    {
        var (outcome, test) = Grade(cost, trials);

        // It is the only large trial, so it is not tolerated.
        Assert.That((test.Verdict, test.Passed, test.NotChecked), Is.EqualTo((TestVerdict.Inconclusive, trials - 1, 1)), outcome.Output);
        Assert.That(outcome.Output, Does.Contain("1 not checked"));
    }

    [Test]
    public void An_endless_loop_that_fills_the_heap_fails()
    {
        var (outcome, test) = Grade("while (_kept.Count > 0) _kept.Add(new byte[50_000_000]);");

        Assert.That((test.Failures.SingleOrDefault()?.Kind, test.NotChecked), Is.EqualTo(("memory", 0)), outcome.Output);
    }

    [Test]
    public void Large_trials_have_a_third_of_the_total_time_and_leave_the_rest_alone()
    {
        var budget = new TimeBudget(TimeSpan.FromSeconds(30));

        budget.Charge(TimeSpan.FromSeconds(9), isLarge: true);
        budget.Charge(TimeSpan.FromSeconds(29), isLarge: false);
        Assert.That(budget.IsSpentForLargeTrials, Is.False);

        budget.Charge(TimeSpan.FromSeconds(1), isLarge: true);
        Assert.That((budget.IsSpentForLargeTrials, budget.IsSpent), Is.EqualTo((true, false)));
    }

    // The server has this cost for each request after the 500th.
    private static (LabsProcess.Outcome Outcome, TestResult Test) Grade(string cost, int trials = 1)
    {
        using var folder = new ScratchFolder();
        string members = "int _requests; readonly List<byte[]> _kept = [new byte[1_000_000]]; "
            + $"private GetReply Get(string key) {{ if (++_requests > 500) {{ {cost} }} return Find(key); }} private GetReply Find(";
        string source = File.ReadAllText(Path.Combine(Releases.Folder, "hasty", "kv-server", "src", "Hasty.cs"));
        Directory.CreateDirectory($"{folder.Path}/kv-server/src");
        folder.Write("kv-server/src/Costly.cs", source.Replace("private GetReply Get(", members, StringComparison.Ordinal));
        string result = Path.Combine(folder.Path, "result.json");

        var outcome = LabsProcess.RunWith(
            [("LABS_ROOT", Releases.Root)],
            folder.Path,
            ["grade", "kv-server", "--submission", ".", "--scenario", Search, "--trials", $"{trials}", "--seed", Seeds.Format(Seed.Value),
                "--time-limit", "4", "--jobs", "1", "--json", result]);

        Assert.That(outcome.Error, Is.Empty);
        return (outcome, ResultReader.Read(File.ReadAllBytes(result)).Tests.Single());
    }
}
