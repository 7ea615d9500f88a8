using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;
using static Labs.Testing.Tests.Stalls.StalledToy;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Tests the chains that explain the timeouts of <see cref="StalledToy"/>.</summary>
public sealed class StallTests
{
    [Test]
    public void The_chains_have_the_approved_text() =>
        Approved.Check(string.Concat(Bugs.Select(bug => $"{bug}:\n{string.Join('\n', Stall.Explain(Run(bug))!.Lines())}\n\n")), "Chains");

    [TestCase("declines", "pauses calls pushes declines")]
    [TestCase("hurries", "pauses calls")]
    [TestCase("sleeps", "sleeps")]
    [TestCase("polls", "polls")]
    [TestCase("drops", "drops")]
    [TestCase("awaits-all", "calls all all")]
    [TestCase("awaits-any", "calls any")]
    [TestCase("reads-channel", "calls reads")]
    [TestCase("holds-lock", "calls enters holds")]
    [TestCase("keeps-lock", "calls enters takes")]
    [TestCase("asks-cut-off", "calls calls calls")]
    [TestCase("fills", "fills")]
    [TestCase("refuses", "pushes refuses")]
    [TestCase("blocks", "pushes blocks")]
    [TestCase("throws", "pushes accepts throws")]
    [TestCase("tells-once", "once accepts")]
    public void A_chain_names_the_lines_that_wait_for_each_other_and_no_others(string bug, string lines) => Assert.That(
        Stall.Explain(Run(bug))!.Clues.Select(clue => clue.Source).OfType<SourceLine>(), Is.EqualTo(lines.Split(' ').Select(LineOf)));

    [TestCase("declines", null)]
    [TestCase("has-timer", null)]
    [TestCase("hurries", "calls")]
    [TestCase("awaits-all", "all")]
    [TestCase("holds-lock", "holds")]
    [TestCase("forgets", "pushes")]
    [TestCase("throws", "throws")]
    [TestCase("tells-once", null)]
    public void The_cause_is_the_last_line_that_the_late_work_is_known_to_wait_for(string bug, string? line) =>
        Assert.That(Diagnosis.Of(Run(bug))!.Cause?.Source, Is.EqualTo(line is null ? null : LineOf(line)));

    [TestCase("holds-lock", true)]
    [TestCase("awaits-all", false)]
    public void A_wait_is_marked_only_if_it_is_for_a_delay(string bug, bool isMarked) =>
        Assert.That(Diagnosis.Of(Run(bug))!.Lead is not null, Is.EqualTo(isMarked));

    [Test]
    public void Without_a_known_cause_no_row_is_marked_and_no_line_is_offered()
    {
        var traced = new TrialResult(1, Verdict.Failed, Run("tells-once"));

        var report = new FailureReport("A", "Numbers", "liveness", new("timed out")).WithEventsOf(traced);

        using var scope = Assert.EnterMultipleScope();
        Assert.That(report.Lines(), Has.Some.Contains("no request is sent").And.None.StartsWith(">"));
        Assert.That(report.ClueLine, Is.Null);
    }

    [Test]
    public void A_wait_with_a_delay_says_when_that_is_due() =>
        Assert.That(Diagnosis.Of(Run("awaits-any"))!.ShownRows.Select(row => row.Text), Has.Some.Match(@"is due only at 6[01]\.\d+ s$"));

    [Test]
    public void A_timeout_says_which_servers_lag_behind() =>
        Assert.That(Diagnosis.Of(Run("ignores"))!.ShownRows.Select(row => row.Text), Has.Member("server 2 lags behind servers 0 and 1"));

    [Test]
    public void No_chain_changes_if_the_events_are_reworded([ValueSource(typeof(StalledToy), nameof(Bugs))] string bug)
    {
        var run = Run(bug);
        var reworded = run with { Trace = [.. run.Trace.Select(happened => happened with { Text = "other words" })] };

        Assert.That(Stall.Explain(reworded)!.Lines(), Is.EqualTo(Stall.Explain(run)!.Lines()));
    }

    [Test]
    public void The_events_for_waits_keep_the_trace_in_order_and_its_hash([ValueSource(typeof(StalledToy), nameof(Bugs))] string bug)
    {
        var run = Run(bug);

        using var scope = Assert.EnterMultipleScope();
        Assert.That(run.Trace.Select(happened => happened.At), Is.Ordered);
        Assert.That(run.Trace.Where(happened => happened.Cause >= happened.Id), Is.Empty);
        Assert.That(run.TraceHash, Is.EqualTo(Run(bug, traceLimit: 0).TraceHash));
    }

    [Test]
    public void A_failure_that_follows_no_wait_has_no_chain()
    {
        var run = Run("ignores");
        var events = run.Trace.Select(happened => happened.Kind == "expects" ? happened with { Kind = "note" } : happened);

        Assert.That(Stall.Explain(run with { Trace = [.. events] }), Is.Null);
    }

    [Test]
    public void A_stall_says_what_was_expected_and_since_when() => Assert.That(
        Stall.Explain(Run("declines"))!.ScenarioWait,
        Has.Property("Text").EqualTo("the put (client 0)").And.Property("At").EqualTo(520.Milliseconds()));

    [Test]
    public void A_full_trace_keeps_the_chain_of_a_long_stall()
    {
        var run = Run("ignores", traceLimit: 4000, seconds: 60);

        Assert.That(run.Trace, Has.Count.LessThan(4020).And.Some.Property("Text").Contains("events were dropped here"));
        Assert.That(Lines(run), Is.EqualTo(Lines(Run("ignores"))));

        static IEnumerable<SourceLine?> Lines(RunResult run) => Stall.Explain(run)!.Clues.Select(clue => clue.Source);
    }

    [TestCase(false, "At 0.001 s on server 1: gets its last request from server 0, Rumor.Number=1., and answers Heard.Number=1.")]
    [TestCase(true, "At 0.000 s on server 0: sends Rumor.* to server 1; no reply.*its last request to server 1 before the election")]
    public void A_needless_election_leads_to_the_last_request_of_the_leader(bool isLost, string request)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        var delay = new NetworkProfile.Range(1.Milliseconds(), 1.Milliseconds());
        world.Network.Profile = new NetworkProfile { RequestDelay = delay, ReplyDelay = delay };
        StateRole[] roles = [StateRole.Leads, StateRole.Follows];
        world.ShowState(node => [new("role", $"{roles[node.Id]}", roles[node.Id])]);
        world.AddGroup("toy", 2, (node, _) =>
        {
            node.Handle((Rumor rumor) => new Heard(rumor.Number));
            node.Start(async () =>
            {
                await (node.Id == 0 ? node.Others[0].CallAsync(new Rumor(1)) : node.Delay(301.Milliseconds()));
                roles[node.Id] = node.Id == 0 ? StateRole.Leads : StateRole.Stands;
            });
            return node;
        });

        if (isLost)
            world.Network.Isolate(world.Nodes[1]);

        var run = world.Run(async () =>
        {
            await world.Tester.Delay(100.Milliseconds());
            world.Network.Heal();
            await world.Tester.Delay(300.Milliseconds());
            throw new FailureException(FailureKind.Liveness, "the leader was replaced");
        });

        var clues = Stall.Explain(run)!.Clues;
        Assert.That(clues[0].Text, Is.EqualTo("At 0.301 s on server 1: begins an election while server 0 leads"));
        Assert.That(clues[1].Text, Does.Match(request));
    }

    [Test]
    public void A_needless_election_is_the_one_that_deposes_the_leader_and_has_the_restart_of_its_candidate([Values] bool showsCandidates)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        int[] terms = [1, 1, 1];
        StateRole[] roles = [StateRole.Leads, StateRole.Follows, StateRole.Follows];
        world.ShowState(node => [new("role", $"{roles[node.Id]}", roles[node.Id]), new("term", $"{terms[node.Id]}", StateRole.Epoch)]);
        world.AddGroup("toy", 3, (node, _) =>
        {
            node.Handle((Rumor rumor) => new Heard(rumor.Number));
            bool hasRestarted = world.Now > TimeSpan.Zero;
            node.Start(async () =>
            {
                await node.Others[0].CallAsync(new Rumor(1), 10.Milliseconds());
                await node.Delay(100.Milliseconds());
                if (node.Id != 1 && !hasRestarted)
                    return;
                terms[node.Id] = terms.Max() + 1;
                roles[node.Id] = showsCandidates ? StateRole.Stands : StateRole.Follows;
            });
            return node;
        });
        world.Network.Isolate(world.Nodes[1]);

        var run = world.Run(async () =>
        {
            await world.Tester.Delay(1.Seconds());
            world.Network.Heal();
            world.Nodes[2].Crash();
            await world.Tester.Delay(5.Seconds());
            world.Nodes[2].Start();
            await world.Tester.Delay(200.Milliseconds());
            throw new FailureException(FailureKind.Liveness, "the leader was replaced");
        });

        var diagnosis = Diagnosis.Of(run)!;
        using var scope = Assert.EnterMultipleScope();
        Assert.That(diagnosis.ShownRows.Select(row => $"{row.Node} {row.Text}"), Has.Some.StartsWith("toy/2 begins an election"));
        Assert.That(diagnosis.ShownRows.Select(row => row.Text), Has.Some.EndsWith("after its crash at 1.000 s"));
    }

    [TestCase(2, StateRole.Stands, 4, "At 0.100 s on server 1")]
    [TestCase(2, StateRole.Follows, 3, "At 0.100 s on server 1")]
    [TestCase(1, StateRole.Follows, 3, "At 1.600 s on server 2")]
    public void Of_several_elections_the_first_with_a_higher_term_is_shown(int firstTerm, StateRole nextRole, int nextTerm, string shown)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        int[] terms = [1, 1, 1];
        StateRole[] roles = [StateRole.Leads, StateRole.Follows, StateRole.Follows];
        world.ShowState(node => [new("role", $"{roles[node.Id]}", roles[node.Id]), new("term", $"{terms[node.Id]}", StateRole.Epoch)]);
        var servers = world.AddGroup("toy", 3, (node, _) =>
        {
            node.Handle((Rumor rumor) => new Heard(rumor.Number));
            node.Start(() => node.Others[0].CallAsync(new Rumor(1)));
            return node;
        });

        var run = world.Run(async () =>
        {
            await ChangeAsync(100, server: 1, StateRole.Stands, firstTerm);
            await ChangeAsync(1500, server: 2, StateRole.Stands, term: 3);
            await ChangeAsync(100, server: 1, nextRole, nextTerm);
            await ChangeAsync(100, server: 0, StateRole.Follows, term: 3);
            throw new FailureException(FailureKind.Liveness, "the leader was replaced");
        });

        Assert.That(Stall.Explain(run)!.Clues[0].Text, Is.EqualTo($"{shown}: begins an election while server 0 leads"));

        async Task ChangeAsync(int afterMilliseconds, int server, StateRole role, int term)
        {
            await world.Tester.Delay(afterMilliseconds.Milliseconds());
            await servers[server].InvokeAsync<INode>(_ =>
            {
                roles[server] = role;
                terms[server] = term;
            });
        }
    }

    [Test]
    public void A_timeout_names_a_jump_of_a_clock_that_the_code_reads([Values] bool hasJump, [Values] bool isRead)
    {
        var fields = new FieldLog([], []) { TimeOfDayReaders = isRead ? ["client/0"] : ["toy/0"] };
        var traced = new TrialResult(1, Verdict.Failed, Run("sleeps", hasJump: hasJump) with { Fields = fields });

        string report = new FailureReport("A", "Numbers", "liveness", new("timed out")).WithEventsOf(traced).ToString();

        Assert.That(report.Contains("client 0  its time of day jumps", StringComparison.Ordinal), Is.EqualTo(hasJump && isRead), report);
    }

    [TestCase(new[] { -1000, 3800 }, ExpectedResult = true)]
    [TestCase(new[] { 500, 500 }, ExpectedResult = false)]
    [TestCase(new[] { 3800 }, ExpectedResult = false)]
    public bool A_report_says_how_far_the_clocks_differ_if_the_code_reads_unequal_ones(int[] milliseconds)
    {
        var offsets = milliseconds.Index().ToDictionary(one => $"toy/{one.Index}", one => one.Item.Milliseconds());
        var fields = new FieldLog([], []) { TimeOfDayOffsets = offsets };
        var traced = new TrialResult(1, Verdict.Failed, Run("sleeps") with { Fields = fields });

        var rows = Diagnosis.Of(traced.Run)!.ChooseRows().FindAll(row => row.Text.Contains("time of day", StringComparison.Ordinal));

        Assert.That(rows.Select(row => row.Text), Has.All.Match(@"compared with \D+0, it is ahead by 4\.8 s on \D+1$"));
        return rows.Count == 1;
    }

    [Test]
    public void The_report_prints_the_chain_with_paths_that_the_reader_can_open()
    {
        var traced = new TrialResult(1, Verdict.Failed, Run("declines"));
        var report = new FailureReport("A", "Numbers", "liveness", new("timed out")) { PathFor = path => $"labs/{path}" };

        using var scope = Assert.EnterMultipleScope();
        Assert.That(report.WithEventsOf(traced).ToString(), Does.Contain("client 0  begins its operation")
            .And.Contain($" labs/{LineOf("calls")}"));
        Assert.That(report.WithEventsOf(traced.WithoutCode()).ToString(), Does.Contain("client 0  sends").And.Not.Contain(".cs"));
    }

    [Test]
    public void A_finder_that_throws_costs_only_its_own_evidence_and_the_report_says_so()
    {
        var diagnosis = Diagnosis.Create(
            Run("declines"), WaitChain.Of, [_ => throw new InvalidOperationException(), scene => scene.Chain!.Clues]);

        var report = new FailureReport("A", "Numbers", "liveness", new("timed out")) { Diagnosis = diagnosis };

        Assert.That(report.ToString(), Does.Contain("client 0  begins its operation")
            .And.Contain("incomplete because of a bug in Labs (InvalidOperationException)"));
    }

    [Test]
    public void A_chain_that_throws_leaves_the_other_evidence()
    {
        var diagnosis = Diagnosis.Create(
            Run("declines"), _ => throw new InvalidOperationException(), [scene => [new Evidence("another fact", scene.FailureEvent)]]);

        var report = new FailureReport("A", "Numbers", "liveness", new("timed out")) { Diagnosis = diagnosis };

        Assert.That(report.ToString(), Does.Contain("another fact").And.Contain("incomplete because of a bug in Labs"));
    }

    [TestCase(100_000, "has never sent a request to server 1")]
    [TestCase(1000, "has never sent a request to server 1 in the events that were kept")]
    public void A_trace_with_a_gap_cannot_show_that_something_never_happens(int traceLimit, string claim)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, TraceLimit = traceLimit });
        StateRole[] roles = [StateRole.Leads, StateRole.Follows];
        world.ShowState(node => [new("role", $"{roles[node.Id]}", roles[node.Id])]);
        world.AddGroup("toy", 2, (node, _) =>
        {
            node.Handle((Rumor rumor) => new Heard(rumor.Number));
            if (node.Id == 1)
                node.Every(5.Milliseconds(), () => node.Start(() => node.Others[0].CallAsync(new Rumor(1))));
            node.Every(3.Seconds(), () => { roles[node.Id] = node.Id == 0 ? StateRole.Leads : StateRole.Stands; });
            return node;
        });

        var run = world.Run(async () =>
        {
            await world.Tester.Delay(3010.Milliseconds());
            throw new FailureException(FailureKind.Liveness, "the leader was replaced");
        });

        Assert.That(Stall.Explain(run)!.Clues.Select(clue => clue.Text), Has.Some.EndsWith(claim));
    }

    private static SourceLine LineOf(string comment) => SourceLines.Of(Source, comment);

    private sealed record Rumor(int Number) : IRequest<Heard>;

    private sealed record Heard(int Number);
}
