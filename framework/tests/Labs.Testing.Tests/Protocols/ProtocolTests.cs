using System.Reflection;
using System.Text.RegularExpressions;
using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests the suites that Labs makes from declared protocols, and the examples in the authors' guides.</summary>
public sealed class ProtocolTests
{
    private const string Works = "The_protocol_works_";
    private const string Search = "Search_in_all_situations";
    private const string StoreScenario = "Each_write_counts_once_despite_faults";

    private const string Head = """
        using System; using System.Collections.Generic; using System.Linq; using System.Threading.Tasks;
        using Labs.Checking; using Labs.Framework; using Labs.Simulation; using Labs.Testing;

        """;

    private static readonly string[] Faults =
        ["lost_messages", "late_messages", "duplicated_requests", "partitions", "stopped_servers", "all_faults"];

    private static readonly string[] Ladder = [Works + "without_faults", .. Faults.Select(fault => $"{Works}with_{fault}"), Search];
    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    [TestCase("", null, null)]
    [TestCase("suspects at first", "without_faults", "accurate")]
    [TestCase("chatty", "without_faults", "cheap")]
    [TestCase("never forgives", "with_lost_messages", "exact")]
    [TestCase("flaps", "with_stopped_servers", "exact")]
    [TestCase("awaits the dead", "with_stopped_servers", "exact")]
    [Category("Thorough")]
    public void The_guides_failure_detector_finds_each_bug_in_the_simplest_scenario(string bug, string? name, string? rule)
    {
        var suite = Load(Example("LAB-AUTHORS.md", "Detector"), bug, Ladder);

        Assert.That(FirstFailure(suite, name), Is.EqualTo((name, rule)));
    }

    [TestCase("", null, null)]
    [TestCase("saves the last", "Search_in_crashes", "kept")]
    public void The_hand_written_suite_of_the_reference_works(string bug, string? name, string? rule)
    {
        var suite = Load(Example("LAB-SUITES.md", "Maximum"), bug, ["An_offer_survives_a_crash", "Search_in_crashes"]);

        Assert.That(FirstFailure(suite, name), Is.EqualTo((name, rule)));
    }

    [TestCase("", null, null)]
    [TestCase("repeats writes", StoreScenario, "one-copy")]
    [TestCase("never saves", StoreScenario, "one-copy")]
    [TestCase("forgets the numbers", StoreScenario, "one-copy")]
    [TestCase("gives up", StoreScenario, "answer")]
    [Category("Thorough")]
    public void The_guides_suite_with_clients_works(string bug, string? name, string? rule) =>
        Assert.That(FirstFailure(Load(Example("LAB-SUITES.md", "Store"), bug, [StoreScenario]), name), Is.EqualTo((name, rule)));

    [TestCase("", null, null)]
    [TestCase("race", "without_faults", "unique")]
    [TestCase("hangs", "without_faults", "faults")]
    [TestCase("costly", "without_faults", "cheap")]
    [TestCase("trusts the dead", "with_stopped_servers", "arrives")]
    [Category("Thorough")]
    public void Requests_and_upcalls_over_FIFO_links_are_checked(string bug, string? name, string? rule) =>
        Assert.That(FirstFailure(Chat(bug), name), Is.EqualTo((name, rule)));

    [TestCase("", null, null)]
    [TestCase("forgets", "with_crashes", "grows")]
    [TestCase("idle after a restart", "with_crashes", "agreed")]
    [TestCase("falls during a pause", "A_paused_restart", "grows")]
    [Category("Thorough")]
    public void Servers_that_restart_are_checked(string bug, string? name, string? rule) =>
        Assert.That(FirstFailure(Gossip(bug), name), Is.EqualTo((name, rule)));

    [Test]
    public void Servers_that_keep_all_goals_may_be_busy_at_the_end_of_a_large_trial()
    {
        var plan = Searching.CounterSearch.Plan("let 200 s pass, in which these nodes sleep: server/0");

        var run = TrialRunner.Run(Gossip("busy").Find(Search)!, Any, seed: 1, new TrialOptions { Schedule = plan }).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(run.Search!.IsLarge, Is.True);
    }

    [Test]
    public void A_crashed_server_makes_no_upcall() => Assert.That(Staged("upcall after send").Verdict, Is.EqualTo(Verdict.Passed));

    [Test]
    public void A_stop_is_not_called_a_crash()
    {
        var options = new TrialOptions { KeepTrace = true, Schedule = Schedule.Everything };

        var run = TrialRunner.Run(Chat().Find("A_send")!, Any, seed: 1, options).Run;

        Assert.That(run.Deviations.Select(fault => fault.Text), Has.Some.EqualTo("server/2 stops for good"));
    }

    [Test]
    public void A_failure_names_the_server_the_value_and_the_event_that_created_the_demand()
    {
        var late = Staged("mute").Run;

        Assert.That(
            Staged("twice").Run.Failure!.Violation.Text,
            Is.EqualTo("server 1 reports deliver(7), but it has done so before (at 0.000 s, server 1 reports deliver(7))"));
        Assert.That(
            late.Failure!.Violation.Text,
            Is.EqualTo(
                "server 1 has had 5 s without new faults or requests, but it lacks 7 (at 0.000 s, server 0 gets the request send(1, 7))"));
        Assert.That(Stall.Explain(late)!.Clues[0].Event,
            Has.Property("Node").EqualTo("server/0").And.Property("Event").EqualTo(EventKind.Call));
    }

    [Test]
    public void Plans_can_be_saved_and_runs_say_which_properties_have_applied()
    {
        var search = Chat().Find(Search)!;
        var check = new PlanRoundTripCheck(search, Any);

        Assert.That(check.Run([.. Enumerable.Range(0, 10).Select(seed => (ulong)seed)]), Is.Null);
        Assert.That(check.Checked, Is.SupersetOf(["ask NODE to send(SERVER, NUMBER)", "stop NODE for good, and lose its last messages"]));
        Assert.That(
            Trials(search).SelectMany(trial => trial.Run.Search!.AppliedRules).Distinct(),
            Is.EquivalentTo(["faults", "unique", "fifo", "arrives"]));
    }

    [Test]
    public void The_prompt_of_a_run_gives_requests_to_servers_with_FIFO_links_and_views()
    {
        string source = ChatSource("""View("last", server => server.Last);""");
        var image = Submissions.CompileSuite("Suite", $$"""{{Head}}{{source}} static class Bug { public static string Name = ""; }""");
        var deployment = Deployment.Find(Assembly.Load(image.Assembly))!;
        // The first use of this field compiles a submission, which must not happen in a node.
        var subject = Any;
        var world = new World(new WorldOptions { Seed = 1 });
        List<string> shown = [];
        using var console = new CapturedConsole();

        var run = world.Run(async () =>
        {
            var servers = world.AddGroup("server", 2, (node, _) => deployment.StartServer(subject, node));
            string[] addresses = ["server/0", "server/1"];
            var prompt = world.AddGroup("client", 1, (node, _) => deployment.StartCommands(subject, node, addresses, null!))[0];
            await world.Tester.Delay(1.Seconds());
            string[] lines = ["send 1 1 7", "send 0 1 7", "send 1 0 7", "send 1 0 07", "leave 1"];
            foreach (string[] words in lines.Select(line => line.Split(' ')))
            {
                var call = new CommandCall(words[0], words[1..], Server: null);
                shown.AddRange((await prompt.InvokeAsync((Func<CommandCall, Task<CommandReply>> perform) => perform(call))).Lines);
            }

            await world.Tester.Delay(1.Seconds());
            shown.Add(servers[1].Inspect((Func<ServerStatus> status) => status().Text)!);
        });

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(shown.Select(line => line.Split([';', ','])[0]).SkipLast(1), Is.EqualTo(
            ["server 1 can't name itself in send", "done", "7 has already been used", "7 has already been used", "done"]));
        Assert.That(shown[^1], Is.EqualTo("shows left = true, shows last = 7"));
        Assert.That(console.Text, Is.EqualTo("deliver(7)\n"));
    }

    [TestCase("MayStop = servers => servers;", "leave one server")]
    [TestCase("""View("stack", _ => new Stack<int>());""", "'stack' needs a type that a message can contain")]
    [TestCase("""Always("fifo", "Again.", got, _ => { });""", "two rules are named 'fifo'")]
    [TestCase("_ = Correct;", "use Correct only in Eventually")]
    [TestCase("AddServers(Harm.All, (_, _) => null!);", "FIFO links don't survive a restart")]
    public void A_mistake_in_the_declaration_gets_one_message(string mistake, string message) => Assert.That(
        () => Chat(more: mistake), Throws.TypeOf<LabException>().With.Message.StartsWith("Subject.cs").And.Message.Contains(message));

    private static string Read(string path) => File.ReadAllText(Path.Combine(Submissions.Root, "framework", path));

    private static string Example(string page, string solution)
    {
        string create = $"Subject.Create<I{solution}>";
        string code = Read(page).Split("```").Single(block => block.Contains(create, StringComparison.Ordinal))["csharp".Length..];
        return Regex.Replace(code, @"Subject\.Create<I(\w+)>", "new $1")
            + Read("tests/Labs.Testing.Tests/Protocols/Solutions.cs.txt");
    }

    private static string ChatSource(string more) =>
        Read("tests/Labs.Testing.Tests/Protocols/Chat.cs.txt").Replace("/* more */", more, StringComparison.Ordinal);

    private static Suite Chat(string bug = "", string more = "") =>
        Load(ChatSource(more), bug, [.. Ladder, Works + "with_concurrent_requests", "A_send"]);

    private static Suite Gossip(string bug)
    {
        string[] rungs = ["concurrent_requests", "crashes", "pauses", "stopped_servers", "all_faults"];
        string[] listed = ["A_paused_restart", Works + "without_faults", .. rungs.Select(rung => $"{Works}with_{rung}"), Search];
        return Load(Read("tests/Labs.Testing.Tests/Protocols/Gossip.cs.txt"), bug, listed);
    }

    internal static Suite Load(string source, string bug, string[] listed)
    {
        string inOnePart = source.Replace("AddServers(", """Parts = ("A", "A", "A"); AddServers(""", StringComparison.Ordinal);
        return Submissions.LoadSuite($$"""{{Head}}{{inOnePart}} static class Bug { public static string Name = "{{bug}}"; }""", listed);
    }

    private static TrialResult Staged(string bug) =>
        TrialRunner.Run(Chat(bug).Find("A_send")!, Any, seed: 1, new TrialOptions { KeepTrace = true });

    private static IEnumerable<TrialResult> Trials(Scenario scenario) =>
        Enumerable.Range(0, 20).Select(seed => TrialRunner.Run(scenario, Any, (ulong)seed));

    // The scenarios before the expected one get only a few trials.
    private static (string? Scenario, string? Rule) FirstFailure(Suite suite, string? expected)
    {
        var failures =
            from scenario in suite.Scenarios
            let name = scenario.Name.Replace(Works, "", StringComparison.Ordinal)
            from trial in expected is null || name == expected ? Trials(scenario) : Trials(scenario).Take(3)
            where trial.Verdict != Verdict.Passed
            let rule = trial.Run.Failure?.Rule ?? trial.Run.Failure?.Reason ?? trial.Run.Inconclusive
            select (name, rule);
        return failures.FirstOrDefault();
    }
}
