using Labs.Checking;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests the suite that Labs makes from the declaration of a small queue.</summary>
public sealed class ServiceTests
{
    private const string More = "/* more */";
    private const string Waiting = """Update("wait-for-job", clerk => clerk.AskAsync(null, waits: true), jobs => jobs.IsEmpty ? [] : [(jobs[0], jobs.RemoveAt(0))]);""";
    private const string Who = """Read("who", StepWord.Caller, (clerk, _) => clerk.WhoAsync(), (_, caller) => caller);""";

    private static readonly string Source =
        File.ReadAllText(Path.Combine(Submissions.Root, "framework/tests/Labs.Testing.Tests/Services/Jobs.cs.txt"));

    private static readonly string[] Listed =
    [
        "One_client_gets_right_answers", "Concurrent_clients_get_right_answers", "The_service_works_with_lost_messages",
        "The_service_works_with_crashes", "The_service_works_with_all_faults", "Search_in_all_situations", "Two_jobs",
    ];

    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    [Test]
    public void A_correct_queue_passes_the_ladder()
    {
        var ladder = Load(more: Waiting + Who).Scenarios.Where(scenario => scenario.Name != "Search_in_all_situations");

        Assert.That(ladder.Select(scenario => FirstFailure(scenario, trials: 3)), Is.Not.Empty.And.All.Null);
    }

    [TestCase("")]
    [TestCase(Waiting + Who, Category = "Long")]
    [Category("Thorough")]
    public void A_correct_queue_passes_each_scenario_and_its_large_trials_are_decided(string more)
    {
        var suite = Load(more: more);
        var runs = suite.Scenarios.SelectMany(scenario => Trials(scenario, scenario.Name == "Search_in_all_situations" ? 40 : 8))
            .Select(trial => trial.Run).ToList();

        Assert.That(runs.Select(run => run.Failure?.Reason ?? run.Inconclusive), Is.All.Null);
        Assert.That(runs.Where(run => run.Search?.IsLarge == true).Select(run => run.Search!.EarlyEnd),
            Is.Not.Empty.And.None.EqualTo(EarlyEnd.Undecided));
    }

    [TestCase("stack", "", "One_client_gets_right_answers", "linearizable")]
    [TestCase("asks twice", "", "One_client_gets_right_answers", "requests")]
    [TestCase("never wakes", Waiting, "Concurrent_clients_get_right_answers", "answer")]
    [TestCase("always client 0", Who, "Concurrent_clients_get_right_answers", "linearizable")]
    [TestCase("no filter", "", "The_service_works_with_lost_messages", "linearizable")]
    [TestCase("no disk", "", "The_service_works_with_crashes", "linearizable", Category = "Thorough")]
    [TestCase("poked", "", "The_service_works_with_all_faults", "poked", Category = "Thorough")]
    [TestCase("holds 100", "", "Search_in_all_situations", "linearizable", Category = "Thorough")]
    public void A_bug_first_fails_in_the_simplest_scenario_that_can_show_it(string bug, string more, string name, string rule)
    {
        var failures = Load(bug, more).Scenarios
            .Select(scenario => (scenario.Name, FirstFailure(scenario, scenario.Name == name ? 40 : 4)?.Run.Failure?.Rule));

        Assert.That(failures.First(failure => failure.Rule is not null), Is.EqualTo((name, rule)));
    }

    [Test]
    public void A_staged_scenario_is_checked_against_the_model_and_shows_the_wrong_answer()
    {
        var run = TrialRunner.Run(Load("stack").Find("Two_jobs")!, Any, seed: 1, new TrialOptions { KeepTrace = true }).Run;

        Assert.That(run.Failure?.Reason, Does.Contain("""called take() and got "b",""").And.Contain("""the state is ["a", "b"], so the result must be "a";"""));
        Assert.That(
            RunIndex.Of(run).Operations.Take(3).Select(operation => (operation.LegalOrderPosition, operation.IsWrong)),
            Is.EqualTo([(1, false), (2, false), (0, true)]));
    }

    [Test]
    [Category("Thorough")]
    public void Plans_give_the_same_run_after_they_are_saved()
    {
        const string Receipt = """Update("redo", ResultOf("take", (string? job) => job, ""), (clerk, job) => clerk.AskAsync(job), (jobs, job) => [(null, jobs.Add(job))]);""";
        const string Pair = """Write("span", StepWord.Choice("RANGE", [(0, 1), (1, 5)], range => $"{range.Item1}-{range.Item2}"), (clerk, range) => clerk.AskAsync($"{range}"), (jobs, range) => jobs.Add($"{range}"));""";
        var check = new PlanRoundTripCheck(Load(more: Receipt + Who + Pair).Find("Search_in_all_situations")!, Any);

        Assert.That(check.Run([.. Enumerable.Range(0, 20).Select(seed => (ulong)seed)]), Is.Null);
        Assert.That(check.Checked, Is.SupersetOf(["NODE calls add(\"TEXT\")", "NODE calls redo(RESULT)", "NODE calls who(CALLER)",
            "NODE calls span(RANGE)", "NODE pokes with NUMBER"]));
    }

    [Test]
    public void The_rules_state_the_fault_model()
    {
        var rules = Load().Rules;

        Assert.That(rules.Select(rule => rule.Id), Is.EqualTo(["linearizable", "answer", "after-faults", "requests", "poked"]));
        Assert.That(rules[2].Sentence, Is.EqualTo(
            "A server can crash. A client can crash. The messages of its calls can be lost. Once all faults have ended, an operation returns within 15 s."));
    }

    [TestCase("MayBeAway = _ => 1;", "MayBeAway returns 1 for 1 servers; return a number from 0 to 0")]
    [TestCase("""Read("take", clerk => clerk.AskAsync(null), _ => "");""", "two operations are named 'take'; rename one")]
    [TestCase("""Read("kill", clerk => clerk.AskAsync(null), _ => "");""", "'kill' is a command of the prompt")]
    [TestCase("""Read("peek", clerk => clerk.AskAsync(null), jobs => jobs[0]);""", "peek() fails in the model: ")]
    [TestCase("""ResultOf("peek", (string job) => job, "");""", "no operation named 'peek' is declared before this line")]
    [TestCase("""AddGiven("client", Harm.None, node => node);""", "a given node can't be named 'client'")]
    [TestCase("CatchUp = 3.Seconds();", "set it together with MayBeAway")]
    [TestCase("CompareBy((ImmutableList<string> jobs) => jobs.Count);", "depends on more than the content of the state")]
    [TestCase("Timeout = 10.Seconds();", "ProgressLimit from four timeouts")]
    public void A_mistake_in_the_declaration_gets_one_message(string mistake, string message)
    {
        Assert.That(
            () => Load(more: mistake), Throws.TypeOf<LabException>().With.Message.StartsWith("Subject.cs").And.Message.Contains(message));
    }

    [Test]
    public void A_result_that_is_compared_by_private_fields_gets_a_warning()
    {
        var suite = Load(more: """
            Read("error", _ => Task.FromResult(new Exception()), _ => new Exception());
            Read("text", _ => Task.FromResult(new System.Text.StringBuilder()), _ => new System.Text.StringBuilder());
            """);

        Assert.That(suite.Warnings, Has.One.Items.And.All.StartsWith("Subject.cs: the result of 'text' contains the type StringBuilder"));
    }

    [TestCase("[7, 0]", true, true)]
    [TestCase("{0, 7}", false, true)]
    [TestCase("{0, 8}", false, false)]
    public void Only_an_earlier_history_may_have_the_earlier_text_of_a_result(string text, bool isLegalNow, bool isLegalEarlier)
    {
        var service = Ranking;
        var read = new Operation(0, OperationKind.Defined, "", 1, 2) { Name = "ranking", Input = "", Value = text };

        Assert.That(IsLegal(service.InModel(read)), Is.EqualTo(isLegalNow));
        Assert.That(IsLegal(service.InModelWithEarlierTexts(read)), Is.EqualTo(isLegalEarlier));

        bool IsLegal(Operation one) => new LinearizabilityChecker(service.Model).Check(new History([one])).Verdict == CheckVerdict.Ok;
    }

    [Test]
    public void The_final_reads_of_a_load_skip_an_operation_that_can_block_and_go_on()
    {
        var service = DeploymentWith(Waiting + """
            Update("take-last", clerk => clerk.AskAsync(null), jobs => jobs.IsEmpty ? [(null, jobs)] : [(jobs[^1], jobs.RemoveAt(jobs.Count - 1))]);
            """);
        var world = new World(new WorldOptions { Seed = 1 });
        List<string?> called = [];

        // The load is over at once, so all calls are final reads.
        world.Run(() => service.LoadAsync(world.Tester, PerformAsync, prefix: "k", readsPercent: null, isOver: () => true));

        Assert.That(called, Is.EqualTo(["take", "take-last"]));

        Task<Operation> PerformAsync(Operation operation)
        {
            called.Add(operation.Name);
            return Task.FromResult(operation with { Value = "null" });
        }
    }

    [Test]
    public void Keys_that_share_their_state_are_refused()
    {
        string source = Source.Replace("StepWord.Text", "StepWord.Key", StringComparison.Ordinal)
            .Replace("clerk => clerk.AskAsync(null), jobs =>", "StepWord.Key, (clerk, _) => clerk.AskAsync(null), (jobs, _) =>",
                StringComparison.Ordinal)
            .Replace("Func<NodeHandle, Task<string?>>", "Delegate", StringComparison.Ordinal);

        Assert.That(
            () => Submissions.LoadSuite(source, Listed), Throws.TypeOf<LabException>().With.Message.Contains("depends on more than"));
    }

    [Test]
    public void An_input_that_names_state_but_is_no_key_is_refused()
    {
        const string Operations = """
            Write("move", StepWord.Key, StepWord.Choice("TO", ["left", "right"], to => to), (clerk, _, to) => clerk.AskAsync(to), (jobs, _, to) => jobs.Add(to));
            Read("has", StepWord.Key, async (clerk, key) => await clerk.AskAsync(key) is null, (jobs, key) => jobs.Contains(key));
            Take = null!; //
            """;
        string source = Source.Replace("StepWord.Text", "StepWord.Key", StringComparison.Ordinal)
            .Replace("Take = Update", Operations, StringComparison.Ordinal);

        Assert.That(
            () => Submissions.LoadSuite(source, Listed), Throws.TypeOf<LabException>().With.Message.Contains("depends on more than"));
    }

    [Test]
    public void A_lab_json_must_list_exactly_the_scenarios_of_the_allowed_faults()
    {
        Assert.That(
            () => Submissions.LoadSuite(Source, [.. Listed, "The_service_works_with_pauses"]),
            Throws.TypeOf<LabException>().With.Message.Contains("lists The_service_works_with_pauses, but no node may suffer Harm.Pause"));
        Assert.That(
            () => Submissions.LoadSuite(Source, Listed[1..]),
            Throws.TypeOf<LabException>().With.Message.Contains("""{ "name": "One_client_gets_right_answers", "points": 5,"""));
    }

    [Test]
    public void One_refusal_names_all_changes_that_a_lab_json_needs()
    {
        string[] listed = [.. Listed[1..], "The_service_works_with_pauses", "The_service_works_with_partitions", "A_removed_scenario"];

        var refusal = Assert.Throws<LabException>(() => Submissions.LoadSuite(Source, listed));

        Assert.That(refusal.Message, Does.Contain("lab.json needs 4 changes:").And.Contain(Listed[0]));
        Assert.That(listed[^3..], Has.All.Matches<string>(name => refusal.Message.Contains($"lists {name}, ", StringComparison.Ordinal)));
    }

    [Test]
    public void A_service_whose_servers_would_stop_is_told_that_they_always_restart()
    {
        string source = Source.Replace("AddServers(Harm.Crash", "AddServers(Harm.Stop", StringComparison.Ordinal);

        Assert.That(
            () => Submissions.LoadSuite(source, Listed),
            Throws.TypeOf<LabException>().With.Message.Contains("always restart").And.Message.Contains("faults.Permits"));
    }

    private static ServiceDeployment Ranking => field ??= DeploymentWith("""
        var ranking = ImmutableSortedSet.Create(System.Collections.Generic.Comparer<int>.Create((a, b) => b - a), 0, 7);
        Read("ranking", _ => Task.FromResult(ranking), _ => ranking);
        """);

    private static ServiceDeployment DeploymentWith(string more)
    {
        var image = Submissions.CompileSuite("Suite", Source.Replace(More, more, StringComparison.Ordinal));
        return (ServiceDeployment)Deployment.Find(System.Reflection.Assembly.Load(image.Assembly))!;
    }

    private static Suite Load(string bug = "", string more = "") => Submissions.LoadSuite(
        Source.Replace("Name = \"\"", $"Name = \"{bug}\"", StringComparison.Ordinal).Replace(More, more, StringComparison.Ordinal), Listed);

    private static IEnumerable<TrialResult> Trials(Scenario scenario, int count) =>
        Enumerable.Range(0, count).Select(seed => TrialRunner.Run(scenario, Any, (ulong)seed));

    private static TrialResult? FirstFailure(Scenario scenario, int trials) =>
        Trials(scenario, trials).FirstOrDefault(one => one.Verdict != Verdict.Passed);
}
