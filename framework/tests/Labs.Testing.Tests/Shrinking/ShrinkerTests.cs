using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Shrinking;

/// <summary>Tests the shrinker on an artificial world: a list of keys, and a rule that says which of them fail together.</summary>
public sealed class ShrinkerTests
{
    private static readonly string[] All =
    [
        .. Enumerable.Range(1, 40).Select(i => $"delay request n/0>n/1 {i:x16}"),
        .. Enumerable.Range(1, 20).Select(i => $"lost request n/0>n/1 {i:x16}"),
        .. Enumerable.Range(1, 12).Select(i => $"isolate n/{i % 3} #{(i + 2) / 3}"),
        .. Enumerable.Range(1, 30).Select(i => $"operation n/0 #{i}"),
    ];

    [Test]
    public void A_shrunk_run_keeps_only_what_the_failure_needs()
    {
        string[] needed = ["lost request n/0>n/1 0000000000000007", "isolate n/1 #3", "operation n/0 #4", "operation n/0 #29"];
        var shrinker = Shrink(run => needed.All(run.Contains) ? "broken" : null);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(shrinker.Best.Keys, Is.EqualTo(needed));
            Assert.That((shrinker.Original!.DeviationCount, shrinker.Original.OperationCount), Is.EqualTo((72, 30)));
            Assert.That((shrinker.Best.DeviationCount, shrinker.Best.OperationCount), Is.EqualTo((2, 2)));
            Assert.That(shrinker.IsOutOfAttempts, Is.False);
        }
    }

    [Test]
    public void A_failure_that_needs_no_deviation_takes_few_attempts()
    {
        var shrinker = Shrink(_ => "broken");
        Assert.That(shrinker.Best.Keys, Is.Empty);
        Assert.That(shrinker.Attempts, Is.LessThan(15));
    }

    [Test]
    public void The_first_attempts_cut_everything_after_the_wrong_answer()
    {
        // Leaving out anything before the wrong answer changes the run, and the scenario needs its last fault to reach its check.
        string[] needed = [.. All[..25], "isolate n/0 #4"];

        var shrinker = Shrink(run => needed.All(run.Contains) ? "broken" : null, attemptsMax: 8);

        Assert.That(shrinker.Best.Keys.Where(key => DeviationKinds.Of(key) != "isolate"), Is.EqualTo(All[..25]));
    }

    [Test]
    public void If_a_smaller_run_has_an_earlier_wrong_answer_everything_after_that_one_is_cut()
    {
        // Without the delays, the third operation goes wrong instead of the last. The many needed faults would use up all attempts.
        var shrinker = Shrink(
            run => !All[40..75].All(run.Contains) ? null
                : !All[..40].Any(run.Contains) ? "operation 3 is wrong"
                : All[75..].All(run.Contains) ? "operation 30 is wrong" : null,
            attemptsMax: 40);

        Assert.That(shrinker.Best.Keys.Where(DeviationKinds.IsOperation), Is.EqualTo(All[72..75]));
    }

    [Test]
    public void A_shrunk_run_keeps_only_one_of_several_causes()
    {
        var shrinker = Shrink(run => run.Contains(All[3]) || (run.Contains(All[50]) && run.Contains(All[70])) ? "broken" : null);
        Assert.That(shrinker.Best.Keys, Is.EqualTo(new[] { All[3] }).Or.EqualTo(new[] { All[50], All[70] }));
    }

    [TestCase(1)]
    [TestCase(2)]
    [TestCase(7)]
    public void Running_attempts_ahead_does_not_change_the_result(int ahead)
    {
        // The rule has no regular pattern, so every step matters.
        var (sequential, parallel) = (Shrink(Rule), Shrink(Rule, ahead: ahead));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(parallel.Best.Keys, Is.EqualTo(sequential.Best.Keys));
            Assert.That(parallel.Best.Attempt.Schedule.Variation, Is.EqualTo(sequential.Best.Attempt.Schedule.Variation));
            Assert.That(parallel.Attempts, Is.EqualTo(sequential.Attempts));
        }

        static string? Rule(Attempted run) =>
            run.Count(All.Length) % 7 != 3 && run.Contains(All[60]) && run.Contains(All[90]) ? "broken" : null;
    }

    [Test]
    public void Running_attempts_ahead_does_not_change_later_random_numbers()
    {
        var (sequential, parallel) = (Shrink(Rule), Shrink(Rule, ahead: 7));

        Assert.That(parallel.Best.Attempt.Schedule.Variation, Is.EqualTo(sequential.Best.Attempt.Schedule.Variation));

        // With some random numbers, the failure needs only the last operations.
        static string? Rule(Attempted run) =>
            All[(72 + (run.Attempt.Schedule.Variation % 7 * 4))..].All(run.Contains) ? "broken" : null;
    }

    [Test]
    public void A_different_failure_is_remembered_but_not_shrunk()
    {
        string needed = All[65];
        var shrinker = Shrink(run => run.Contains(needed) ? "broken; see labs/toy/README.md#one" : "broken; see labs/toy/README.md#two");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(shrinker.Best.Keys, Is.EqualTo(new[] { needed }));
            Assert.That(shrinker.Best.Failure.Reason, Does.EndWith("#one"));
            Assert.That(shrinker.OtherFailure!.Failure.Reason, Does.EndWith("#two"));
            Assert.That(shrinker.OtherFailure.Keys, Does.Not.Contain(needed));
        }
    }

    [Test]
    public void Deviations_that_depend_on_a_removed_one_are_removed_with_it()
    {
        // All other deviations occur only together with a certain one.
        var shrinker = Shrink(run => run.Contains(All[71]) ? "broken" : null, (run, key) => key == All[71] || run.Contains(All[45]));
        Assert.That(shrinker.Best.Keys, Is.EqualTo(new[] { All[71] }));
    }

    [Test]
    public void An_exception_from_another_line_is_another_failure()
    {
        var shrinker = new Shrinker(attempts => attempts.Select(attempt => Throw(new Attempted(attempt))));

        shrinker.Run(1, 3);

        Assert.That(shrinker.Best.Keys, Is.EqualTo(new[] { All[65] }));
        Assert.That(shrinker.OtherFailure!.Failure.Place!.Line, Is.EqualTo(9));

        static TrialResult Throw(Attempted run)
        {
            var result = Play(run, _ => "toy/0 threw", (_, _) => true, FailureKind.Exception);
            string stack = $"System.Exception\n   at Labs.Toy.Toy.Greet() in toy/src/Toy.cs:line {(run.Contains(All[65]) ? 7 : 9)}";
            return result with { Run = result.Run with { Failure = result.Run.Failure! with { Details = stack } } };
        }
    }

    [Test]
    public void A_shrunk_run_has_the_seed_and_the_servers_of_its_trial()
    {
        var shrinker = Shrink(_ => "broken", servers: 5);

        Assert.That(shrinker.Best.Attempt, Has.Property("Seed").EqualTo(1).And.Property("Servers").EqualTo(5));
    }

    [Test]
    public void Other_random_numbers_can_make_a_shorter_run_fail()
    {
        // With the seed's own numbers, every operation matters. With some other numbers, none does.
        var shrinker = Shrink(run =>
            All[72..].All(run.Contains) || (run.Contains(All[72]) && run.Attempt.Schedule.Variation % 5 == 4) ? "broken" : null);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(shrinker.Best.Keys, Is.EqualTo(new[] { All[72] }));
            Assert.That(shrinker.Best.Attempt.Schedule.Variation, Is.Not.Zero);
        }
    }

    [TestCase(9)]
    [TestCase(17)]
    public void Shrinking_ends_when_all_remaining_deviations_are_needed(int count)
    {
        // These numbers of keys can't be split into four or eight parts of equal length without leaving the last part empty.
        var shrinker = Shrink(run => All[..count].All(run.Contains) ? "broken" : null);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(shrinker.Best.Keys, Is.EqualTo(All[..count]));
            Assert.That(shrinker.IsOutOfAttempts, Is.False);
        }
    }

    [Test]
    public void Shrinking_stops_at_the_limit_of_attempts_with_the_best_run_so_far()
    {
        var shrinker = Shrink(run => All[..20].All(run.Contains) && run.Contains(All[80]) ? "broken" : null, attemptsMax: 30);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(shrinker.Attempts, Is.EqualTo(30));
            Assert.That(shrinker.IsOutOfAttempts, Is.True);
            Assert.That(shrinker.Best.Keys.Count, Is.InRange(21, 80));
        }
    }

    [Test]
    public void A_run_that_the_host_ended_is_not_remembered()
    {
        var tooLarge = new Failure(FailureKind.Memory, "too much memory", TimeSpan.Zero);
        var shrinker = new Shrinker(attempts => attempts.Select(attempt => attempt.Schedule.Keys is null
            ? Play(new Attempted(attempt), _ => "broken", (_, _) => true)
            : TrialResult.WithoutRun(attempt.Seed, tooLarge)));

        shrinker.Run(1, 3);

        Assert.That(shrinker.OtherFailure, Is.Null);
    }

    [Test]
    public void A_passing_trial_is_not_shrunk()
    {
        var shrinker = new Shrinker(attempts => attempts.Select(attempt => Play(new Attempted(attempt), _ => null, (_, _) => true)));
        Assert.That(shrinker.Run(1, 3).Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(shrinker.Original, Is.Null);
    }

    private static Shrinker Shrink(
        Func<Attempted, string?> fails,
        Func<Attempted, string, bool>? occurs = null,
        int servers = 3,
        int ahead = 0,
        int attemptsMax = 4000)
    {
        var shrinker = new Shrinker(Run, attemptsMax);
        shrinker.Run(1, servers);
        return shrinker;

        IEnumerable<TrialResult> Run(IEnumerable<Attempt> attempts) => ahead == 0
            ? attempts.Select(PlayOne)
            : attempts.Chunk(ahead).SelectMany(window => window.Select(PlayOne).ToList());

        TrialResult PlayOne(Attempt attempt) => Play(new Attempted(attempt), fails, occurs ?? ((_, _) => true));
    }

    private static TrialResult Play(
        Attempted run, Func<Attempted, string?> fails, Func<Attempted, string, bool> occurs, FailureKind kind = FailureKind.Safety)
    {
        var failure = fails(run) is { } reason ? new Failure(kind, reason, TimeSpan.FromSeconds(1)) : null;
        var result = new RunResult(failure, null, TimeSpan.FromSeconds(1), 0, 0, 0, 0, [], [])
        {
            Deviations = [.. All.Where(key => run.Contains(key) && occurs(run, key)).Select(key => new Deviation(key, "", TimeSpan.Zero))],
        };
        return new TrialResult(run.Attempt.Seed, failure is null ? Verdict.Passed : Verdict.Failed, result);
    }

    private sealed class Attempted(Attempt attempt)
    {
        private readonly HashSet<string>? _keys = attempt.Schedule.Keys?.ToHashSet();

        public Attempt Attempt => attempt;

        public bool Contains(string key) => _keys is null || _keys.Contains(key) || _keys.Contains(DeviationKinds.Of(key));

        public int Count(int all) => _keys?.Count ?? all;
    }
}
