using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that each suite accepts other correct solutions, and gives no points to vacuous ones and to stubs.</summary>
/// <remarks>This is a sample of <c>labs mutants LAB --variants</c>, without workers, because this process has run the suites already.
/// <c>.ci/long</c> runs that command in full, with the trials of a grade.</remarks>
[Category("Thorough")]
public sealed class VariantTests
{
    private const int StubsOfEachLab = 2;
    private const int TurnsMin = 3;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCaseSource(typeof(GateSample), nameof(GateSample.OfLabs))]
    public void Variants_and_a_sample_of_the_stubs_get_the_right_points(BuiltLab lab)
    {
        var bank = MutantBank.Open(Catalog, lab.Lab);
        var stubs = MutantSample.Pick([.. bank.VariantsOfAllKinds().Where(one => one.Stub is not null)], StubsOfEachLab, key: "gate");
        var compiler = new MutantCompiler(Catalog.LoadSuite(lab.Name), Catalog, checksBans: true);

        var solutions = compiler.CompileAll([.. bank.CorrectVariants(), .. stubs], "solution", CancellationToken.None);

        Assert.That(solutions.SelectMany(one => one.Submission.Warnings.Select(warning => $"{one.Mutant.Name}: {warning}")), Is.Empty);
        var variants = solutions.Where(one => one.Mutant.Stub is null).ToList();
        // Each scenario runs on about two variants, so more variants cost only their compilation.
        int turns = Math.Max(TurnsMin, variants.Count / 2);
        MutantResult[] results =
        [
            .. variants.Select((one, place) => Run(lab, one, InTurn(lab.Suite.Scenarios, place, turns), trials: 1)),
            .. solutions.TakeLast(stubs.Count).Select(one => Run(lab, one, ScenariosOfStub(lab, one.Demands!), trials: null)),
        ];
        Assert.That(string.Join('\n', results.SelectMany(Problems)), Is.Empty);
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void No_scenario_gives_points_to_a_vacuous_solution(BuiltLab lab)
    {
        var vacuous = MutantBank.Open(Catalog, lab.Lab).VariantsOfAllKinds().Where(one => one.IsVacuous);
        var compiler = new MutantCompiler(Catalog.LoadSuite(lab.Name), Catalog, checksBans: true);
        var solutions = compiler.CompileAll([.. vacuous], "solution", CancellationToken.None);

        var results = solutions.Select((one, place) => Run(lab, one, InTurn(lab.Suite.Scenarios, place, solutions.Length), trials: 1));

        Assert.That(solutions, Is.Not.Empty);
        Assert.That(solutions.SelectMany(one => one.Submission.Warnings), Is.Empty);
        Assert.That(string.Join('\n', results.SelectMany(Problems)), Is.Empty);
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void All_edits_apply_and_each_part_has_a_stub_that_can_show_that_it_works(BuiltLab lab)
    {
        var all = MutantBank.Open(Catalog, lab.Lab).VariantsOfAllKinds();

        var stubs = all.Select(solution => solution.Stub).OfType<Stub>().ToList();

        Assert.That(all.SelectMany(solution => solution.Warnings), Is.Empty);
        Assert.That(stubs.Select(stub => stub.Part).Distinct(), Is.EquivalentTo(lab.Lab.Parts.Select(part => part.Name)));
        Assert.That(
            stubs.Where(stub => stub.DemandsIn(lab.Suite) is { MustPass.Count: 0, OthersOfPart.Count: 0, Breaks: [] })
                .Select(stub => stub.File),
            Is.Empty,
            "A stub that need not pass any scenario must name a rule after 'breaks:'.");
    }

    [Test]
    public void A_worker_with_two_tasks_may_lose_both_twice_after_one_crash()
    {
        var lab = BuiltLab.All.Single(lab => lab.Name == "map-reduce");
        var variant = MutantBank.Open(Catalog, lab.Lab).CorrectVariants().Single(one => one.Name == "two-tasks-at-once");
        var solution = new MutantCompiler(Catalog.LoadSuite(lab.Name), Catalog, checksBans: true)
            .CompileAll([variant], "solution", CancellationToken.None).Single();
        // The worker comes back so late that the ten seconds of its tasks end while it runs them again.
        var plan = PlanFile.Read("""
            format: labs-plan/1
            lab: map-reduce
            scenario: Search_in_crashes
            servers: 3
            seed: 0x929e4225a4e4e4f7

            1. the job keeps all workers busy for a minute
            2. let the job run for 8.197 s
                3. after the 9th rename of worker/1: crash worker/1 forever
            """);

        var report = new TrialExecutor(solution.Submission.Job).Answer(TrialRequest.For(lab.Suite.Find(plan.Scenario)!, plan.Attempt));

        Assert.That((report.Result!.Run.Failure, report.Result.Run.Inconclusive), Is.EqualTo(((Failure?)null, (string?)null)));
    }

    // In raft, both followers have had slow clocks. In eventual, the servers agree before all elements are confirmed.
    [TestCase("raft", "late-and-seldom", "A_crash_between_two_terms_gives_no_second_vote", 0xd2194676c3f78163)]
    [TestCase("eventual", "pushes-what-was-not-confirmed", "Reconnected_halves_send_only_what_differs", 0xd1cc93983ad1df47)]
    public void An_earlier_step_of_a_scenario_does_not_count_against_a_later_limit(string lab, string name, string scenario, ulong seed) =>
        AssertPasses(lab, name, scenario, seed);

    // A dead primary gets a backup; a view comes over 2.5 s after a crash; a backup is replaced in two views; locks outlast their call.
    [TestCase("primary-backup", "changes-views-late", "Search_in_views", 0x505e10b1417e5d2aUL)]
    [TestCase("primary-backup", "changes-views-late", "The_backup_takes_over_when_the_primary_dies", 0x8f3c94ceffe8f5cf)]
    [TestCase("primary-backup", "removes-before-it-replaces", "An_idle_server_joins_in_the_same_view_change", 0x078aca4bcd3b720bUL)]
    [TestCase("shard-kv", "releases-in-the-background", "Transactions_need_only_the_groups_of_their_keys", 0x2c7f3b55885971e6UL)]
    public void A_choice_that_the_page_allows_passes(string lab, string name, string scenario, ulong seed) =>
        AssertPasses(lab, name, scenario, seed);

    private static void AssertPasses(string lab, string name, string scenario, ulong seed)
    {
        var variant = MutantBank.Open(Catalog, Catalog.LabOf(lab)).CorrectVariants().Single(one => one.Name == name);
        var solution = new MutantCompiler(Catalog.LoadSuite(lab), Catalog, checksBans: true)
            .CompileAll([variant], "solution", CancellationToken.None).Single();

        var result = new TrialExecutor(solution.Submission.Job).Answer(new TrialRequest(scenario, 0, seed)).Result!;

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Reason);
    }

    private static IEnumerable<Scenario> InTurn(IEnumerable<Scenario> scenarios, int place, int turns) =>
        scenarios.Where((_, index) => index % turns == place % turns);

    private static IEnumerable<Scenario> ScenariosOfStub(BuiltLab lab, StubDemands stub)
    {
        var lost = lab.Suite.Scenarios.Where(scenario => stub.MustLose.Contains(scenario.Name)).ToList();
        // A search may need hundreds of trials to find what a stub lacks.
        var staged = lost.FindAll(scenario => !scenario.IsSearch);
        var earlier = lab.Suite.Scenarios.Where(scenario => stub.MustPass.Contains(scenario.Name));
        var others = lab.Suite.Scenarios.Where(scenario => stub.OthersOfPart.Contains(scenario.Name));
        return [.. InTurn(earlier, 0, TurnsMin), .. others, .. staged.Count == 0 ? lost : staged];
    }

    private static IEnumerable<string> Problems(MutantResult result)
    {
        var verdict = VariantVerdict.Of(result);
        var unexpected = verdict.Misjudged.Select(
            test => $"{test.Name}: {test.Verdict} {string.Concat(test.Failures.Select(failure => failure.Reason))}");
        string?[] problems = [.. unexpected, (verdict.Proof as StubProof.Defect)?.Reason, (verdict.Proof as StubProof.Gap)?.Reason];
        return problems.OfType<string>().Select(problem => $"{result.Mutant.Name}: {problem}");
    }

    // A stub needs the trials of a grade, but runs a scenario only until it has lost it.
    private static MutantResult Run(BuiltLab lab, CompiledMutant solution, IEnumerable<Scenario> scenarios, int? trials)
    {
        var plan = new MutantPlan([.. scenarios], Seeds.OfLab(lab.Name), trials, StopsAtDeath: false, Best: null);
        var executor = new TrialExecutor(solution.Submission.Job);
        return new MutantTrials(plan, solution, shards: 1).Run(shard: 0, (_, request) => ResultOf(executor.Answer(request)), () => { })!;

        static TrialResult ResultOf(TrialReport report) => report.Result ?? throw new AssertionException($"{report}");
    }
}
