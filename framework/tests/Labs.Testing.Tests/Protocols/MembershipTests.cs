using System.Collections.Concurrent;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests lasting cuts, pairs of faults and large groups, on two protocols that gossip.</summary>
public sealed class MembershipTests
{
    private const string Partitions = "The_protocol_works_with_partitions";
    private const string AllFaults = "The_protocol_works_with_all_faults";
    private const string Staged = "An_isolated_server";
    private const string OneLink = "at the end, a lasting cut separates server/0 from server/1";
    private const string Isolation = "at the end, a lasting cut separates server/0 from server/1, server/2";
    private const string EarlyPoke = "just before the lasting cut, ask server/1 to poke()";
    private const string HeadStart = "the request before the lasting cut has a head start of 0.5 ms";

    private static readonly string[] Ladder =
    [
        "The_protocol_works_without_faults", "The_protocol_works_with_concurrent_requests", Partitions,
        "The_protocol_works_with_jumping_clocks", "The_protocol_works_with_stopped_servers", AllFaults, "Search_in_all_situations",
    ];

    private static readonly Subject Any = Submissions.Load(Submissions.Toy());
    private static readonly ConcurrentDictionary<string, Suite> Suites = [];

    [TestCase("only direct", OneLink, "server 0 reaches server 2 directly and server 1 through others, but ")]
    [TestCase("never alone", Isolation, "server 0 reaches no other server, but ")]
    public void A_failure_during_a_lasting_cut_says_whom_the_server_reaches(string bug, string step, string text)
    {
        Assert.That(Follow("", step).Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(Follow(bug, step).Run.Failure!.Violation.Text, Does.StartWith($"the cut has lasted for 10 s, and {text}"));
    }

    [Test]
    public void A_stopped_server_is_no_bridge() =>
        Assert.That(Follow("only direct", "stop server/2 for good", OneLink).Verdict, Is.EqualTo(Verdict.Passed));

    [Test]
    public void A_request_can_come_during_the_lasting_cut()
    {
        Assert.That(Follow("poked", OneLink, "ask server/1 to poke()").Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(Follow("poked", OneLink, "during the lasting cut, ask server/1 to poke()").Run.Failure?.Rule, Is.EqualTo("calm"));
    }

    [Test]
    public void A_late_request_gets_the_whole_limit() => Assert.That(
        Follow("poked", OneLink, "late in the lasting cut, ask server/1 to poke()").Run.Failure?.Violation.Text,
        Does.StartWith("the cut has lasted for 1 s since the last request"));

    [Test]
    public void A_request_can_come_just_before_the_lasting_cut() =>
        Assert.That(Follow("never poked", OneLink, EarlyPoke, HeadStart).Run.Failure?.Rule, Is.EqualTo("calm"));

    [Test]
    public void A_check_that_reads_the_time_of_the_cut_may_assume_that_earlier_work_has_ended() =>
        Assert.That(Follow("settled", OneLink, EarlyPoke, HeadStart).Verdict, Is.EqualTo(Verdict.Passed));

    [TestCase("", null)]
    [TestCase("never alone", "reachable")]
    public void A_staged_scenario_can_keep_its_cut(string bug, string? rule) =>
        Assert.That(FirstFailure(Members(bug), Staged, trials: 1), Is.EqualTo(rule));

    [TestCase("only direct", Partitions, "reachable")]
    [TestCase("never alone", Partitions, "reachable")]
    [TestCase("time of day", AllFaults, "exact")]
    public void Drawn_plans_find_the_bug(string bug, string scenario, string rule) =>
        Assert.That(FirstFailure(Members(bug), scenario, trials: 100), Is.EqualTo(rule));

    [Test]
    [Category("Long")]
    public void A_correct_solution_passes_and_its_saved_plans_give_the_same_runs()
    {
        var check = new PlanRoundTripCheck(Members("").Find(AllFaults)!, Any);

        Assert.That(FirstFailure(Members(""), AllFaults, trials: 20), Is.Null);
        Assert.That(check.Run([.. Enumerable.Range(0, 20).Select(seed => (ulong)seed)]), Is.Null);
    }

    [Test]
    public void A_run_notes_the_pairs_that_have_met()
    {
        var result = Follow(
            "", "cut off server/0 for 12 s", "wait 6 s", "move the time of day of server/1 by -5 s", "wait 7 s", "stop server/2 for good");

        var pairs = result.Run.Search!.Pairs.SelectMany(first => first.Value.Select(second => $"{first.Key}, {second}"));
        Assert.That(pairs, Is.EquivalentTo(["long cut, clock jumps back", "long cut, stop"]));
        Assert.That(result.Run.Search.Pairs.Keys, Has.Member("many requests").And.No.Member("long crash"));
    }

    [TestCase("", null)]
    [TestCase("islands", "spread", Category = "Thorough")]
    public void Gossip_among_25_servers_is_checked(string bug, string? rule) =>
        Assert.That(FirstFailure(Load(Fixture("Rumors"), bug, Ladder), AllFaults, trials: 3), Is.EqualTo(rule));

    [TestCase("AddServers(Harm.Cut | ", "AddServers(", "WhileCut needs a link that can be cut")]
    [TestCase("var pokes", "GroupSizes = [51]; var pokes", "GroupSizes must list numbers from 1 to 50")]
    public void A_mistake_in_the_declaration_is_refused(string right, string wrong, string message) => Assert.That(
        () => Load(MembersSource().Replace(right, wrong, StringComparison.Ordinal), "", Ladder),
        Throws.TypeOf<LabException>().With.Message.Contains(message));

    private static string Read(string path) => File.ReadAllText(Path.Combine(Submissions.Root, "framework", path));

    private static string Fixture(string name) => Read($"tests/Labs.Testing.Tests/Protocols/{name}.cs.txt");

    private static string MembersSource()
    {
        string example = Read("LAB-REFERENCE.md").Split("```csharp")
            .Single(block => block.TrimStart().StartsWith("WhileCut(", StringComparison.Ordinal));
        return Fixture("Members").Replace("/* guide */", example.Split("```")[0], StringComparison.Ordinal);
    }

    private static Suite Members(string bug) => Suites.GetOrAdd(bug, name => Load(MembersSource(), name, [.. Ladder, Staged]));

    private static Suite Load(string source, string bug, string[] listed) => ProtocolTests.Load(source, bug, listed);

    private static TrialResult Follow(string bug, params string[] steps)
    {
        var options = new TrialOptions { Schedule = Searching.CounterSearch.Plan(steps), Probing = Probing.Always };
        return TrialRunner.Run(Members(bug).Find(AllFaults)!, Any, seed: 1, options);
    }

    private static string? FirstFailure(Suite suite, string scenario, int trials) => Enumerable.Range(0, trials)
        .Select(seed => TrialRunner.Run(suite.Find(scenario)!, Any, (ulong)seed))
        .Where(trial => trial.Verdict != Verdict.Passed)
        .Select(trial => trial.Run.Failure?.Rule ?? trial.Run.Failure?.Reason ?? trial.Run.Inconclusive)
        .FirstOrDefault();
}
