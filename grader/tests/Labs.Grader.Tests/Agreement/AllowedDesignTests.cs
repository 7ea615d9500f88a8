using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that designs which a handout allows pass in situations that a drawn trial seldom reaches.</summary>
[Category("Thorough")]
public sealed class AllowedDesignTests
{
    // Server 2 becomes the backup in a view that the primary never learns, and the old backup refuses the next operation.
    private const string PrimaryMissesAView = """
        format: labs-plan/1
        lab: primary-backup
        scenario: Search_in_asynchronous_mode
        servers: 3
        seed: 0x2

        crash server/1 for 2500 ms
        crash server/2 for 6 s
        wait 7 s
        client/1 appends "[a]" to "key"
        wait 200 ms
        cut the link from view/0 to server/0 forever
        cut the link from server/1 to view/0 for 2 s
        wait 2500 ms
        client/1 appends "[b]" to "key"
        wait 700 ms
        client/1 appends "[c]" to "key"
        wait 3 s
        """;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    // With this seed, the refusal of a second copy overtakes the promise in each ballot for over five seconds.
    [Test]
    public void A_proposer_with_long_pauses_gets_time_while_every_message_arrives_twice()
    {
        var lab = Catalog.LoadSuite("paxos");
        var variant = MutantBank.Open(Catalog, Catalog.LabOf("paxos")).CorrectVariants().Single(one => one.Name == "late-and-seldom");
        var subject = new MutantCompiler(lab, Catalog, checksBans: false).Load(variant);

        var result = TrialRunner.Run(lab.Suite.Find("Duplicated_and_late_messages_change_nothing")!, subject, 0xbdc0b47c5a14a502);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
    }

    [Test]
    public void A_gossip_with_a_request_for_each_type_fits_the_shortest_interval_of_its_page()
    {
        string page = string.Join(' ', File.ReadLines(Path.Combine(Catalog.LabsFolder, "eventual", "README.md")));
        string shortest = Regex.Match(page, @"every (\d+) to \d+ ms").Groups[1].Value;
        var lab = Catalog.LoadSuite("eventual");
        var variant = MutantBank.Open(Catalog, Catalog.LabOf("eventual")).CorrectVariants().Single(one => one.Name == "early-and-often");
        const string Call = "_node.Start(() => PullAsync(other));";
        var files = variant.Files.Select(file => SourceFile.OfText(file.Path, file.Text()
            .Replace("PullInterval = 100.", $"PullInterval = {shortest}.", StringComparison.Ordinal)
            .Replace(Call, Call + Call + Call, StringComparison.Ordinal)));
        var subject = new MutantCompiler(lab, Catalog, checksBans: false).Load(variant with { Files = [.. files] });

        var result = TrialRunner.Run(lab.Suite.Find("Servers_that_agree_send_little")!, subject, seed: 1);

        Assert.That(variant.Files.Select(file => file.Text()), Has.One.Contains(Call));
        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
    }

    [Test]
    public void An_asynchronous_primary_may_stop_until_it_has_learned_a_view_that_its_backup_knows()
    {
        var plan = PlanFile.Read(PrimaryMissesAView);
        var lab = Catalog.LoadSuite(plan.Lab);
        var variant = MutantBank.Open(Catalog, Catalog.LabOf(plan.Lab)).CorrectVariants().Single(one => one.Name == "early-and-often");
        var subject = new MutantCompiler(lab, Catalog, checksBans: false).Load(variant);
        var options = new TrialOptions { Schedule = plan.Attempt.Schedule, Servers = plan.Attempt.Servers };

        var result = TrialRunner.Run(lab.Suite.Find(plan.Scenario)!, subject, plan.Attempt.Seed, options);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
    }

    // The queue grows while the clients work, and the primary needs a few seconds after the faults to empty it.
    [Test]
    public void An_asynchronous_primary_that_sends_slowly_gets_time_to_catch_up()
    {
        const string SendsSlowly = """
            file: src/Server.Primary.cs
            <<<<<<<
                                _behind.TryDequeue(out _);
                            else
                                await _node.Delay(Pause);
            =======
                                _behind.TryDequeue(out _);
                            if (_view.Backup is not null)
                                await _node.Delay(Pause);
            >>>>>>>
            """;

        AssertEditedReferencePasses("primary-backup", SendsSlowly, "Nothing_is_lost_while_the_primary_stays_the_same", seeds: [1, 2]);
    }

    // The get takes over two seconds, but its clerk still waits for it, and the backup doesn't know of a new view yet.
    [Test]
    public void A_late_get_may_be_answered_by_a_primary_that_has_not_been_replaced_yet()
    {
        const string WaitsLong = """
            file: src/ViewService.cs
            <<<<<<<
            >= Pace.Death
            =======
            >= Pace.Death + 2200.Milliseconds()
            >>>>>>>

            file: src/Clerk.cs
            <<<<<<<
            Patience = 1.Seconds()
            =======
            Patience = 2450.Milliseconds()
            >>>>>>>
            """;

        AssertEditedReferencePasses("primary-backup", WaitsLong, "A_late_get_at_an_old_primary_returns_no_old_value", seeds: [1, 2, 3]);
    }

    // With these seeds, a bad network withholds the pings of one server just as the other crashes. That stops even a correct service.
    [TestCase("Pings_from_before_a_restart_do_no_harm", 0x143cc0bcc5276bbcUL)]
    [TestCase("The_service_survives_crashes_on_an_unreliable_network", 0x7171440a122f124dUL)]
    [TestCase("Only_the_last_appends_can_be_lost", 0x45b86369e6ab9325UL)]
    [TestCase("Only_the_last_appends_can_be_lost", 0x6a8eb0438a152eeaUL)]
    public void Missing_pings_around_a_crash_cost_no_points(string scenario, ulong seed)
    {
        var lab = Catalog.LoadSuite("primary-backup");
        var sources = MutantBank.Open(Catalog, Catalog.LabOf("primary-backup")).Reference;
        var subject = LowerLabTests.LoadOn("primary-backup", "primary-backup", sources);

        var result = TrialRunner.Run(lab.Suite.Find(scenario)!, subject, seed);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
    }

    [Test]
    public void A_transaction_may_fail_because_one_of_its_groups_is_down()
    {
        const string GivesUp = """
            file: src/ShardClerk.Transactions.cs
            <<<<<<<
                        isReady = (await AskAsync(request)).Answer.Outcome == Outcome.Done;
            =======
                        var locking = AskAsync(request);
                        if (await Task.WhenAny(locking, _node.Delay(TimeSpan.FromMilliseconds(1500))) != locking)
                            return false;
                        isReady = (await locking).Answer.Outcome == Outcome.Done;
            >>>>>>>
            """;

        AssertEditedReferencePasses("shard-kv", GivesUp, "Transactions_need_only_the_groups_of_their_keys", seeds: [1]);
    }

    // This seed draws a large trial that ends over links on which an answer takes longer than the clerk waits.
    [Test]
    public void A_fast_clerk_keeps_its_points_over_slow_links_and_an_older_result_with_more_events_verifies()
    {
        using var folder = new ScratchFolder();
        string variant = Path.Combine(Catalog.SolutionsFolder, "kv-raft", "variants", "early-and-often.variant");
        string file = Path.Combine(folder.Path, "result.json");
        Run("mutants", "kv-raft", "--mutant", variant, "--write", folder.Path);
        string[] grade = ["grade", "kv-raft", "--submission", "early-and-often", "--with-reference", "raft", "--jobs", "1", "--quiet"];

        var graded = Run([.. grade, "--scenario", "Search_in_the_service", "--seed", "0x1f6d5", "--trials", "1", "--json", file]);

        Assert.That(graded.Status, Is.Zero, graded.Output + graded.Error);
        var result = ResultReader.Read(File.ReadAllBytes(file));
        var older = result with { Framework = "1.12.0", Tests = [result.Tests[0] with { Events = result.Tests[0].Events + 1 }] };
        using (var stream = File.Create(file)) ResultFile.Write(stream, older);

        var verified = Run([.. grade, "--verify", file]);

        Assert.That(verified.Status, Is.Zero, verified.Output + verified.Error);
        Assert.That(verified.Output, Does.Contain("the trials of 1 of these scenarios"));

        LabsProcess.Outcome Run(params string[] arguments) => LabsProcess.RunWith([("LABS_ROOT", Catalog.Root)], folder.Path, arguments);
    }

    private static void AssertEditedReferencePasses(string lab, string edits, string scenario, ulong[] seeds)
    {
        var sources = EditFile.Parse("edits", edits).ApplyTo(MutantBank.Open(Catalog, Catalog.LabOf(lab)).Reference, lab);
        var subject = LowerLabTests.LoadOn(lab, lab, sources);

        foreach (ulong seed in seeds)
        {
            var result = TrialRunner.Run(Catalog.LoadSuite(lab).Suite.Find(scenario)!, subject, seed);
            Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
        }
    }
}
