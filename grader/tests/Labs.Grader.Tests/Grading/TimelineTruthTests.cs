using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Grader.Tests.MutantRuns;

namespace Labs.Grader.Tests;

/// <summary>Checks that the timelines of mutants from all labs claim only what their runs show.</summary>
[Category("Thorough")]
public sealed class TimelineTruthTests
{
    // To try other mutants, raise the number or change the key.
    private const int DrawnOfEachLab = 2;
    private const string Key = "timelines";

    // A mutant that loops or floods needs a worker process, which can be ended.
    private static readonly string[] Kinds = ["safety", "liveness", "budget", "exception"];

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void The_rows_of_drawn_mutants_are_true(BuiltLab lab)
    {
        var staged = MutantBank.Open(Catalog, lab.Lab).ReadMutants()
            .Where(mutant => mutant.ShownIn is { } name && !Scenario.IsSearchName(name) && mutant.Expect.All(Kinds.Contains));
        var drawn = MutantSample.Pick([.. staged], 3 * DrawnOfEachLab, Key);

        // The trials of a lab that builds on others are costly. Any bug may be too rare for a few trials.
        int count = lab.Lab.BuildsOn.Any() ? DrawnOfEachLab / 2 : DrawnOfEachLab;
        var runs = drawn.Select(mutant => FailureOf(lab.Name, mutant)).OfType<RunResult>().Take(count).ToList();

        Assert.That(runs, Is.Not.Empty);
        foreach (var run in runs)
            Check(run);
    }

    // If a row is reworded, its claim would otherwise go unchecked.
    [TestCase("raft", "truncates-on-every-append-with-entries", "late")]
    [TestCase("raft", "log-not-saved", "restart")]
    [TestCase("raft", "timer-reset-by-heartbeats-of-an-old-leader", "one way")]
    [TestCase("raft", "leader-ignores-its-successor", "answer")]
    [TestCase("raft", "no-heartbeats-while-commands-arrive", "loss")]
    [TestCase("raft", "back-up-off-by-one", "series")]
    [TestCase("raft", "snapshot-not-given-after-a-restart", "together")]
    [TestCase("raft", "lease-ended-by-a-timer", "pause")]
    [TestCase("broadcast", "delivers-the-counter", "arrival")]
    [TestCase("primary-backup", "refused-forward-counts-as-done", "standing")]
    [TestCase("primary-backup", "dead-backup-waits-for-the-acknowledgement", "calls")]
    public void A_known_claim_is_found_and_true(string lab, string name, string claim) =>
        Assert.That(Check(FailureOf(lab, name)), Has.Member(claim));

    [Test]
    public void An_exception_after_the_failure_has_no_row()
    {
        const string Return = "return new Proposal(_log.LastIndex, _currentTerm);";
        var bug = new Edit("raft", "Raft.Replication.cs", Return, "CommitUpTo(_log.LastIndex); throw new InvalidOperationException();");

        var run = FailureOf(bug, "A_minority_agrees_on_nothing", seed: 1);

        Assert.That(run.Trace.Select(one => one.Event), Has.Member(EventKind.Throw));
        Assert.That(Check(run), Has.No.Member("caught"));
    }

    // A check fails inside Propose, which still returns. The suite then checks that result, too.
    [Test]
    public void The_suite_throws_no_exception_of_its_own_after_a_failed_check() =>
        Assert.That(FailureOf("raft", "proposal-applied-at-once").Trace.Select(one => one.Event), Has.No.Member(EventKind.Throw));

    [Test]
    public void A_budget_of_bytes_leaves_out_the_small_messages()
    {
        var rows = Diagnosis.Of(FailureOf("raft", "snapshot-after-every-refusal"))!.ShownRows.Select(row => row.Text);

        Assert.That(rows, Has.Some.StartsWith("sends InstallSnapshot").And.None.StartsWith("sends RequestVote"));
    }

    [Test]
    public void A_stale_read_is_not_blamed_on_a_lost_request_of_the_log()
    {
        var lead = Diagnosis.Of(FailureOf("kv-raft", "get-without-an-index-reads-the-copy"))!.Cause;

        Assert.That(lead?.Source?.File, Does.EndWith("KeyValueServer.Reads.cs"));
    }

    [TestCase("primary-backup", "acknowledgement-of-any-view-counts", @"Primary: null -> \(Address=", @"in view \d+, gets Ping")]
    [TestCase("eventual", "waits-for-a-server-that-is-cut-off", @"is connected with server \d until", "such as")]
    [TestCase("paxos", "min-leaves-the-unheard-out", "gets AcceptReply", "in ballot")]
    [TestCase("paxos", "kv-paxos-waits-for-all-votes", "for Task.WhenAny", "(?m)^in other code|^answers AcceptReply")]
    [TestCase("paxos", "kv-no-table-of-clients", "now has \".*\" twice", "loses ")]
    [TestCase("primary-backup", "forward-not-waited-for", "has never stored", @"(?s)sends (Forward\S+ \S+ \S+).*sends \1")]
    [TestCase("kv-raft", "length-of-a-key-in-one-byte", @"adds _waiters", "SubmitAsync.* at index")]
    [TestCase("kv-server", "gets-under-way-are-shared", "removes _gets", "absent on clients")]
    [TestCase("broadcast", "clocks-must-be-equal", "ends with _waiting", @"_waiting\[\d+\]\.Past")]
    [TestCase("map-reduce", "maps-written-under-their-final-names", @"writes a part of map-\d", "becomes reduce")]
    public void A_timeline_has_a_fact_but_not_a_misleading_one(string lab, string name, string fact, string misleading) =>
        Assert.That(TextOf(FailureOf(lab, name)), Does.Match(fact).And.Not.Match(misleading));

    [Test]
    public void A_check_of_two_puts_shows_both_and_not_the_get_after_them()
    {
        var rows = Diagnosis.Of(FailureOf("kv-server", "equal-puts-sent-as-one"))!.ChooseRows().Select(row => row.Text);

        Assert.That(rows, Has.Exactly(2).StartsWith("PutAsync returns Ok").And.None.Contains("Get"));
    }

    [Test]
    public void The_earlier_operation_that_a_reason_names_has_a_row()
    {
        var run = FailureOf("kv-server", "gets-under-way-are-shared");
        var diagnosis = Diagnosis.Of(run)!;

        var row = diagnosis.ChooseRows().Single(row => row.Event.Event == EventKind.Return);
        string shown = $"{diagnosis.Scene.Formatter.NameNode(row.Node)} {row.Text.Replace(", and", " and", StringComparison.Ordinal)}";
        Assert.That(run.Failure!.Reason, Does.Contain($"but earlier {shown}"));
        Assert.That(row.At, Is.EqualTo(row.Event.At));
    }

    [Test]
    public void A_correct_server_is_not_blamed_for_an_append_that_its_client_sends_under_a_new_number()
    {
        var run = FailureOf("primary-backup", "new-number-on-resend");

        Assert.That(TextOf(run), Does.Match("now has \".*\" twice"));
        Assert.That(Diagnosis.Of(run)!.Lead, Is.Null);
    }

    [Test]
    public void An_answer_without_consent_is_blamed_neither_on_the_clerk_nor_on_a_loss() => Assert.That(
        Diagnosis.Of(FailureOf("primary-backup", "refused-forward-counts-as-done"))!.Lead?.Kind,
        Is.Not.AnyOf(FactKind.Result, FactKind.Loss));

    [Test]
    [Category("Long")]
    public void A_put_among_transactions_has_its_calls_and_a_released_lock_is_no_loss()
    {
        var run = FailureOf("shard-kv", "locked-key-refuses-a-put");

        Assert.That(TextOf(run), Does.Match(@"sends Request\(Command=\{\$type=""put""").And.Not.Contain("for its result"));
        Assert.That(Diagnosis.Of(run)!.Lead?.Kind, Is.Not.EqualTo(FactKind.Loss));
    }

    [TestCase("target-needs-only-committed-entries")]
    [TestCase("lease-before-the-first-commit")]
    [Category("Long")]
    public void Neither_an_election_nor_the_change_behind_an_answer_has_the_mark(string name) =>
        Assert.That(Diagnosis.Of(FailureOf("raft", name))!.Lead, Is.Null);

    [Test]
    public void A_worker_that_reduces_wrongly_is_not_blamed_on_the_coordinator() =>
        Assert.That(Diagnosis.Of(FailureOf("map-reduce", "value-ends-at-its-first-space"))!.Cause, Is.Null);

    [Test]
    public void A_key_that_was_never_stored_is_not_blamed_on_another_change() => Assert.That(
        Diagnosis.Of(FailureOf("primary-backup", "key-created-during-the-transfer-is-left-out"))!.Cause, Is.Null);

    [Test]
    public void A_primary_that_restarts_does_not_step_down()
    {
        var bug = new Edit("primary-backup", "ViewService.cs", "ping.Server == _view.Primary && ping.View", "ping.View");

        var run = FailureOf(bug, "Search_in_the_service", seed: 4);

        Assert.That(TextOf(run), Does.Contain("restarts").And.Not.Contain("steps down"));
    }

    [Test]
    public void A_handler_that_polls_with_the_lock_is_the_end_of_the_chain()
    {
        var bug = new Edit("primary-backup", "Server.Primary.cs", "is not { } backup\n            ||", "is { } backup &&");

        var run = FailureOf(bug, "A_primary_does_not_return_to_an_older_view", seed: 1);

        Assert.That(Diagnosis.Of(run)!.Cause!.Text, Does.EndWith("again and again"));
    }

    [Test]
    public void A_release_that_a_search_waits_for_is_not_blamed_on_a_waiting_client()
    {
        const string Put = "await _clerk.PutAsync(_name, Free, seen.Version)";
        var bug = new Edit("kv-server", "Lock.cs", Put, $"if ({Put} == PutResult.Maybe) await new TaskCompletionSource().Task");

        var run = FailureOf(bug, "Search_in_locks", seed: 0x566c2f271a147110);

        Assert.That(TextOf(run), Does.Contain("begins ReleaseAsync").And.Not.Contain("begins AcquireAsync"));
    }

    [Test]
    public void A_put_that_never_arrives_is_not_blamed_on_the_client_that_watches_its_key()
    {
        const string Request = "var request = new PutRequest";
        var bug = new Edit("kv-server", "Clerk.cs", Request, $"await GetAsync(key); {Request}");

        var run = FailureOf(bug, "A_put_whose_reply_was_lost_returns_maybe", seed: 1);

        Assert.That(Diagnosis.Of(run)!.Scene.FollowedOperation?.Begin.Text, Does.Contain("\"blind\""));
    }

    [Test]
    public void A_value_that_has_arrived_is_not_blamed_on_a_timer()
    {
        var bug = new Edit("broadcast", "BroadcastServer.cs", "relay.Holder", "relay.Post.Sender");

        var run = FailureOf(bug, "A_server_that_was_cut_off_for_minutes_catches_up", seed: 1);

        Assert.That(Diagnosis.Of(run)!.Cause!.Kind, Is.EqualTo(FactKind.Delivery));
    }

    [Test]
    public void A_text_that_several_clients_append_is_not_taken_for_a_second_execution()
    {
        var bug = new Edit("paxos", "KeyValueServer.cs", "session.Number >= request.Number", "session.Number == request.Number");

        var run = FailureOf(bug, "Search_in_the_service", seed: 2);

        Assert.That(Diagnosis.Of(run)!.Cause!.Kind, Is.EqualTo(FactKind.LastWrite));
    }

    // The scenario starts several services, whose clients append the same texts to the same key.
    [Test]
    public void An_append_is_followed_in_its_own_service()
    {
        const string Lab = "primary-backup";
        var mutant = MutantBank.Open(Catalog, Catalog.LabOf(Lab)).ReadMutants()
            .Single(one => one.Name == "promoted-primary-acknowledges-immediately");

        var run = FailureOf(Lab, mutant, mutant.ShownIn!, [0xc4f8e746b748683a])!;

        Assert.That(TextOf(run), Does.Contain("has never stored \"[1.1]\""));
    }

    [Test]
    public void A_crash_before_a_save_is_not_blamed_for_a_wrong_proposal()
    {
        const string Highest = "MaxBy(accepted => accepted?.Ballot ?? 0)";
        var bug = new Edit("paxos", "Paxos.Proposer.cs", Highest, "FirstOrDefault(accepted => accepted is not null)");

        var run = FailureOf(bug, "A_value_that_is_chosen_stays_chosen", seed: 0x11);

        Assert.That(Diagnosis.Of(run)!.Lead?.Kind, Is.EqualTo(FactKind.Vote));
    }

    [Test]
    public void A_failure_while_a_server_delivers_leads_back_to_the_message()
    {
        var bug = new Edit("broadcast", "BroadcastServer.cs", "_deliver(post.Value);", "_deliver(_delivered[post.Sender]);");

        var run = FailureOf(bug, "The_protocol_works_without_faults", seed: 1);

        var scene = Diagnosis.Of(run)!.Scene;
        Assert.That(scene.OffendingEvent?.Event, Is.EqualTo(EventKind.Call));
        Assert.That(scene.Index.CausesOf(scene.FailureEvent).Select(cause => cause.Event), Has.Member(EventKind.Receive));
    }

    [Test]
    public void A_client_that_waits_for_a_free_lock_is_not_blamed_on_the_holder_of_another()
    {
        var run = FailureOf("kv-server", "one-key-for-all-locks");

        Assert.That(run.Failure!.Reason, Does.Match(@"no client holds "".+""; as for the other locks, client\W\d has held"));
    }

    [Test]
    public void A_value_that_is_lost_inside_an_item_is_shown()
    {
        var bug = new Edit("paxos", "Paxos.Proposer.cs", "MaxBy(accepted => accepted?.Ballot ?? 0)", "LastOrDefault()");

        var run = FailureOf(bug, "Alternating_majorities_agree_on_every_instance", seed: 1);

        Assert.That(TextOf(run), Does.Match(@"loses (""\w+""): \S+\.Accepted: \(Ballot=\d+, Value=\1\)"));
    }

    [Test]
    public void A_wrong_snapshot_has_neither_the_line_of_Raft_nor_a_put_that_may_have_failed()
    {
        const string Replaces = "=> _values = Bytes.To<Dictionary<string, VersionedValue>>(snapshot);";
        const string Merges =
            "{ foreach (var (key, held) in Bytes.To<Dictionary<string, VersionedValue>>(snapshot)) _values.TryAdd(key, held); }";
        var bug = new Edit("kv-raft", "KeyValueMachine.cs", Replaces, Merges);

        var run = FailureOf(bug, "Clients_see_one_copy_with_snapshots_through_all_faults", seed: 1);

        var lead = Diagnosis.Of(run)!.Cause!;
        Assert.That(lead.Text, Does.StartWith("restores a snapshot"));
        Assert.That(lead.Source?.File, Is.Null.Or.EndsWith("KeyValueMachine.cs"));
        Assert.That(TextOf(run), Does.Not.Contain("OtherVersion"));
    }

    private static string TextOf(RunResult run) =>
        string.Join('\n', Diagnosis.Of(run)!.ShownRows.SelectMany(row => row.DetailLines.Prepend(row.Text + row.TextSuffix)));

    // Returns the kinds of the claims that it has checked.
    private static List<string> Check(RunResult run)
    {
        var diagnosis = Diagnosis.Of(run)!;
        var claims = new RowClaims(diagnosis).All().ToList();
        var messages = diagnosis.Evidence.Where(row => row.Event.Peer is not null).ToList();
        var arrivals = messages.Where(row => row.Event.Event == EventKind.Receive && row.Text.Contains("gets ", StringComparison.Ordinal));
        var replayed = new EventLines(servers: null, last: null).Format(run.Trace, diagnosis);
        string reason = run.Failure!.Reason;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(diagnosis.Error, Is.Null, reason);
        Assert.That(claims.Where(claim => !claim.Holds), Is.Empty, reason);
        Assert.That(arrivals.Select(row => row.Event.Id), Is.Unique, reason);
        Assert.That(messages.Select(row => TraceText.Line(row.Event)).Except(replayed), Is.Empty, reason);
        Assert.That(diagnosis.Cause?.Kind, Is.Not.AnyOf(FactKind.Other, FactKind.Circumstance, FactKind.CaughtException), reason);
        return claims.ConvertAll(claim => claim.Name);
    }
}
