using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Grader.Tests.MutantRuns;

namespace Labs.Grader.Tests;

/// <summary>Tests that a report about two servers that differ names both, and shows how each got its value.</summary>
[Category("Thorough")]
public sealed class BothSidesTests
{
    [TestCase(Setup.None)]
    [TestCase(Setup.Models)]
    public void A_snapshot_behind_a_wrong_command_is_shown_where_it_is_made_and_restored(Setup setup)
    {
        var run = FailureOf("kv-raft", "snapshot-before-the-command", setup);

        Assert.That(TimelineOf(run), Does.Match(InOrder(
            @"(?<at>\S+ s) (?<maker>server \d) makes a snapshot of index (?<index>\d+) while it runs Apply\(\.\.\.\) at index \k<index>"
                + @"; the snapshot is ""(?<count>\d+) ",
            @"(?<failing>server \d) runs ApplySnapshot\(\.\.\.\) at index \k<index>; \k<maker> made this snapshot at \k<at>",
            @"\k<failing> calls Restore on its machine, with a snapshot that contains \k<count> commands",
            @"\k<failing> calls Apply\(""c\d+""\) on its machine, as command \k<index>")));
        var made = Diagnosis.Of(run)!.ChooseRows().Single(row => row.Text.StartsWith("makes a snapshot", StringComparison.Ordinal));
        Assert.That(made.Source?.File, Does.EndWith("ReplicatedStateMachine.cs"));
    }

    // Both servers get dozens of entries in the turns in which they execute the two commands.
    [TestCase(Setup.None)]
    [TestCase(Setup.Models)]
    public void The_row_above_a_call_of_the_machine_has_only_the_changes_of_that_entry(Setup setup)
    {
        string timeline = TimelineOf(FailureOf("kv-raft", "snapshot-not-restored", setup));

        var rows = Regex.Matches(
            timeline,
            @"runs Apply\(\.\.\.\) at index (?<index>\d+);.*_reached: (?<change>\d+ -> \d+).*\n.* calls Apply\(",
            RegexOptions.None,
            TimeSpan.FromMinutes(1));
        Assert.That(rows, Has.Count.EqualTo(2), timeline);
        foreach (var row in rows.Select(row => row.Groups))
        {
            int index = int.Parse(row["index"].Value, CultureInfo.InvariantCulture);
            Assert.That(row["change"].Value, Is.EqualTo($"{index - 1} -> {index}"));
        }

        Assert.That(timeline, Does.Contain("runs ApplySnapshot(...)").And.Not.Contain("Applied(").And.Not.Contain("calls Restore"));
    }

    [Test]
    public void The_changes_of_many_entries_are_not_shown_as_those_of_one_call()
    {
        const string Execution = "var answer = _machine.Apply(message.Command);";
        const string Throw = "if (message.Index == 20) throw new InvalidOperationException();";
        var bug = new Edit("kv-raft", "ReplicatedStateMachine.cs", Execution, Throw + Execution);

        var run = FailureOf(bug, "A_server_that_lags_behind_gets_a_snapshot", seed: 1, Setup.Models);

        Assert.That(TimelineOf(run), Does.Match("is given the log from index 2 to 20;.*_reached: 1 -> 19"));
    }

    [Test]
    public void Both_executions_of_one_command_are_shown()
    {
        var run = FailureOf("kv-raft", "snapshot-made-after-later-commands", Setup.Models);

        Assert.That(TimelineOf(run), Does.Match(InOrder(
            @"(?<command>c\d+) was submitted once, but executed twice: by (?<one>server \d) as command (?<first>\d+), "
                + @"and by (?<other>server \d) as command (?<second>\d+)",
            @"\k<one> calls Apply\(""\k<command>""\) on its machine, as command \k<first>",
            "makes a snapshot",
            @"\k<other> runs ApplySnapshot",
            @"\k<other> calls Apply\(""\k<command>""\) on its machine, as command \k<second>")));
    }

    [Test]
    public void A_damaged_snapshot_is_shown_where_it_is_made() => Assert.That(
        TimelineOf(FailureOf("kv-raft", "snapshot-lacks-its-last-byte", Setup.Models)),
        Does.Match(InOrder(
            @"was given the snapshot (?<bytes>""[^""]+"")", @"makes a snapshot.*the snapshot is \k<bytes>", @"Restore\(\k<bytes>")));

    [TestCase("kv-raft", "snapshot-without-versions")]
    [TestCase("shard-kv", "numbers-not-in-the-snapshot")]
    public void Machines_that_differ_have_the_step_behind_each_value_and_the_snapshot(string lab, string mutant)
    {
        string timeline = TimelineOf(FailureOf(lab, mutant, Setup.Models));

        const string Server = @"(?:server \d|group-\d/\d)";
        Assert.That(timeline, Does.Match(InOrder(
            $@"(?<other>{Server}) runs Apply.*; (?<field>_\S+): .* -> (?<value>\S+)",
            @"\k<field> is .*, but at the same index it was \k<value> on \k<other>")));
        Assert.That(timeline, Does.Match(InOrder(
            $@"(?<at>\S+ s) (?<maker>{Server}) makes a snapshot of index (?<index>\d+)",
            $@"(?<failing>{Server}) runs Restore.* at index \k<index>.*\k<maker> made this snapshot at \k<at>",
            @"\k<failing> .*, but at the same index")));
    }

    [Test]
    public void A_wrong_answer_leads_to_the_last_snapshot_of_its_server()
    {
        var mutant = MutantOf("kv-raft", "cache-survives-a-snapshot");

        // The first difference between the machines is on another server, whose cache the snapshot has rightly left empty.
        var run = FailureOf("kv-raft", mutant, mutant.ShownIn!, [23], Setup.Models)!;

        Assert.That(TimelineOf(run), Does.Match(InOrder("server 2 runs .*made this snapshot", "server 2 answers Request")));
    }

    [Test]
    public void Two_entries_that_the_Raft_below_applies_at_one_index_are_shown()
    {
        var (suite, suiteOfRaft) = (Catalog.LoadSuite("kv-raft"), Catalog.LoadSuite("raft"));
        var service = new MutantCompiler(suite, Catalog, checksBans: false).CompileReference(MutantBank.Open(Catalog, suite.Suite.Lab));
        var bug = MutantOf("raft", "conflicting-entries-kept");
        var raft = LoadedSubmission.Compile(suiteOfRaft, bug.Name, bug.Files, [], checksBans: false, models: null);
        var subject = Subject.Load([service.Images[0], .. raft.Job.Images]);

        var run = FailureOf(subject, suite.Suite.Find("Alternating_majorities_give_right_answers")!, FirstSeeds())!;

        Assert.That(TimelineOf(run), Does.Match(InOrder(
            @"entries at index (?<index>\d+): term (?<old>\d+) on (?<one>server \d), and term (?<new>\d+) on (?<other>server \d)",
            @"\k<one> calls Apply\(ApplyMessage\(Index=\k<index>, Term=\k<old>,",
            @"\k<other> calls Apply\(ApplyMessage\(Index=\k<index>, Term=\k<new>,")));
    }

    [Test]
    public void Both_owners_of_a_shard_are_shown_with_the_snapshot_that_kept_it() => Assert.That(
        TimelineOf(FailureOf("shard-kv", "snapshot-is-merged", Setup.Models | Setup.Probe)),
        Does.Match(InOrder(
            @"both serve shard (?<shard>\d+), on (?<old>group-\d/\d) and (?<new>group-\d/\d)",
            @"\k<old> begins to serve shard \k<shard>,",
            @"\k<new> begins to serve shard \k<shard>,",
            "makes a snapshot",
            @"\k<old> .*made this snapshot")));

    [TestCase(Setup.None)]
    [TestCase(Setup.Models)]
    public void Two_entries_of_one_put_are_told_apart(Setup setup) => Assert.That(
        TimelineOf(FailureOf("kv-raft", "resent-put-reported-as-mismatch", setup)),
        Does.Match(InOrder(
            @"sends (?<put>Request\(.*?\)) to (?<first>server \d)",
            @"runs Apply.* at index (?<index>\d+);.*_values.*; \k<first> proposed this entry",
            @"(?<second>server \d) runs Apply.* at index (?!\k<index>;)\d+; (?!\k<first>)\k<second> proposed this entry",
            @"\k<second> answers Request")));

    [Test]
    public void Both_logs_that_differ_are_named_and_shown()
    {
        var bug = new Edit("raft", "RaftLog.cs", "for (var i = 0; i < entries.Count; i++)", """
            if (LastIncludedIndex > 0 && prevLogIndex == 0)
                prevLogIndex = LastIndex;
            for (var i = 0; i < entries.Count; i++)
            """);

        // The follower's log is wrong first, but the difference shows only when the leader's log reaches that index.
        var run = FailureOf(bug, "Search_in_snapshots", seed: 0x3e24a036a89f2140, Setup.Probe);

        Assert.That(TimelineOf(run), Does.Match(InOrder(
            @"index 3 of term 1 is ""c1"" in the log of server 1, but ""c3"" in the log of server 2",
            @"server 1 .*gets AppendEntries\(.*PrevLogIndex=0.*_log._entries: empty -> .*""c1""",
            @"server 2 runs Propose\(command: ""c3""\)")));
    }

    [TestCase(Setup.None, @"index 1: (?<one>server \d) applied ""c4"" \(term 2\), (?<other>server \d) applied ""c1""")]
    [TestCase(Setup.Probe, @"^(?<one>server \d) committed index 1 with term 2, but (?<other>server \d) commits it with term 1")]
    public void Two_entries_at_one_index_are_shown_where_each_log_got_them(Setup setup, string reason) => Assert.That(
        TimelineOf(FailureOf("raft", "prev-term-not-compared", setup)),
        Does.Match(InOrder(reason, @"\k<other> runs Propose\(command: ""c1""\)", @"\k<one> runs Propose\(command: ""c4""\)")));

    [Test]
    public void A_command_that_a_log_gets_twice_is_shown_where_its_second_copy_is_stored() => Assert.That(
        TimelineOf(FailureOf("raft", "entries-appended-after-a-pause")),
        Does.Match(InOrder(
            @"index 4: .*, (?<failing>server \d) applied (?<command>""c\d"")",
            @"\k<failing> .*adds _log._entries\[3\] = \(Term=1, Command=\k<command>\)")));

    [TestCase("snapshot-drops-the-whole-log", "removed index .* although")]
    [TestCase("votes-without-looking-at-the-log", "was elected .*, which")]
    public void The_commit_of_an_entry_that_another_server_lacks_is_shown(string mutant, string reason) => Assert.That(
        TimelineOf(FailureOf("raft", mutant, Setup.Probe)),
        Does.Match(InOrder($@"{reason} (?<other>server \d) has committed", @"\k<other> .*_commitIndex: ")));

    [Test]
    public void The_first_of_two_promises_of_one_index_is_shown()
    {
        var bug = new Edit("raft", "Raft.Replication.cs", "new Proposal(_log.LastIndex,", "new Proposal(1,");

        var run = FailureOf(bug, "Concurrent_commands_are_all_committed", seed: 1);

        Assert.That(TimelineOf(run), Does.Match(InOrder(
            @"^(?<leader>server \d) promised index 1 of term 1 to ""c1""", @"\k<leader> promises index 1 of term 1 to ""c1""")));
    }

    [Test]
    public void A_snapshot_with_another_term_is_shown_beside_the_entry_at_its_index() => Assert.That(
        TimelineOf(FailureOf("raft", "snapshot-with-the-current-term")),
        Does.Match(InOrder(
            @"(?<failing>server \d) applied a snapshot up to index (?<index>\d+) .*, but (?<other>server \d) applied that index",
            @"\k<other> calls Apply\(ApplyMessage\(Index=\k<index>,",
            @"runs Snapshot\(index: \k<index>,",
            @"\k<failing> .*its service gets a snapshot of index \k<index>; server \d made this snapshot")));

    // The service calls Snapshot from inside Apply, and Raft then goes on applying.
    [TestCase("snapshot-keeps-one-entry-too-many")]
    [TestCase("snapshot-index-off-by-one")]
    public void The_row_of_a_nested_call_has_no_changes_that_follow_its_return(string mutant) => Assert.That(
        TimelineOf(FailureOf("raft", mutant)),
        Does.Match(@"runs Snapshot\(.*_log.LastIncludedIndex: 0 ->").And.Not.Match(@"runs Snapshot\(.*_lastApplied: "));

    // Returns a pattern for lines that come in this order, with any others between them.
    private static string InOrder(params string[] lines) => string.Join(@".*\n(?:.*\n)*?.*?", lines);

    // Returns the reason, and then a line for each row that the report shows.
    private static string TimelineOf(RunResult run)
    {
        var diagnosis = Diagnosis.Of(run)!;
        var formatter = diagnosis.Scene.Formatter;
        Assert.That(diagnosis.Error, Is.Null);
        var rows = Diagnosis.InOrderOfTime(diagnosis.ChooseRows()).Select(row =>
            $"{PhraseFormatter.FormatTime(row.At)} {formatter.NameNode(row.Node)} {string.Join("; ", row.DetailLines.Prepend(row.Text))}");
        return string.Join('\n', rows.Prepend(formatter.Reword(run.Failure!.Violation).WithoutLinks()));
    }
}
