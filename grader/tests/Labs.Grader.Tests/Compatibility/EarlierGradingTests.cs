using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Labs.Grader.Authoring;
using Labs.Grader.Commands;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the trials of an earlier release are repeated, or that the release is named as the reason why not.</summary>
[Category("Thorough")]
public sealed class EarlierGradingTests
{
    private const string Renamed = "A_put_whose_reply_was_lost_may_have_been_done";
    private const string Unchanged = "Only_one_put_with_the_same_version_succeeds";
    private const string Changed = "A_put_needs_the_right_version";
    private const string Secret = "a secret of the class, with a mark";
    private const string Verified = "Verified: the second grading has the same result as the file.\n";

    private static readonly TrialRequest UncheckedTrial = new("Search_in_gets_and_puts", 4, 16832705814372953588);

    [Test]
    public void A_result_of_a_release_with_the_same_trials_is_verified()
    {
        var outcome = Run("grade", "--verify", "1.1.0/result.json", "--quiet", "--jobs", "1");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain("since release 1.1.0 gave 11 of 22 points").And.EndWith("8 of 17, not 11 of 22.\n"));
    }

    [TestCase("1.7.0/result.json", false, Verified)]
    [TestCase("1.4.0/result.json", false, "Today's score differs: 8 of 17, not 9 of 18.\n")]
    [TestCase("1.3.0/result.json", false, "Today's score differs: 8 of 17, not 9 of 18.\n")]
    [TestCase("1.2.0/result.json", false, "Today's score differs: 8 of 17, not 9 of 18.\n")]
    [TestCase("1.2.0/secret-result.json", true, "Today's score differs: 4 of 4, not 5 of 5.\n")]
    public void A_result_of_a_recent_release_is_verified(string file, bool isSecret, string ending)
    {
        using var folder = new ScratchFolder();
        folder.Write("secret", Secret);
        string[] secret = isSecret ? ["--seed-secret", $"{folder.Path}/secret"] : [];

        var outcome = Run("grade", ["--verify", file, "--quiet", "--jobs", "1", .. secret]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain("\nVerified: ").And.EndWith(ending));
    }

    [Test]
    [Category("Thorough")]
    public void A_forged_score_in_a_result_of_an_earlier_release_is_found()
    {
        using var folder = new ScratchFolder();
        string stored = File.ReadAllText(Releases.PathOf("1.1.0", "result.json"));
        folder.Write("result.json", stored.Replace("\"score\": 0", "\"score\": 5", StringComparison.Ordinal));

        var outcome = Run("grade", "--verify", $"{folder.Path}/result.json", "--quiet", "--jobs", "1");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("tests[1].score: 5 in the file, 0 now").And.Contain("verify with release 1.1.0"));
    }

    // The file's failures cite older-values, a rule of part C. Today, the same check cites a rule of part B.
    [TestCase("safety", 0, Verified)]
    [TestCase("liveness", 1, "failures[0].kind")]
    public void A_failure_may_cite_another_rule_than_in_an_earlier_release_but_must_keep_its_kind(string kind, int status, string text)
    {
        using var folder = new ScratchFolder();
        var catalog = new LabCatalog(Releases.Root);
        var mutant = MutantBank.Open(catalog, catalog.LabOf("eventual")).Find("last-arrival-wins");
        foreach (var file in mutant.Files) folder.Write($"ana/{file.Path}", file.Text());
        var stored = JsonNode.Parse(File.ReadAllText(Releases.PathOf("1.20.0", "eventual-result.json")))!;
        // The mutant is made from today's reference solution, whose comments may have changed.
        stored["submissionHash"] = SourceHash.Of(mutant.Files);
        stored["tests"]![0]!["failures"]![0]!["kind"] = kind;
        folder.Write("result.json", stored.ToJsonString());

        var outcome = Releases.Run(
            "grade", "eventual", "--submission", $"{folder.Path}/ana", "--verify", $"{folder.Path}/result.json", "--quiet", "--jobs", "1");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((status, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain(text));
    }

    [Test]
    public void A_changed_scenario_with_another_verdict_is_named_and_no_secret_is_advised()
    {
        const string Name = "Locks_with_different_names_are_independent";
        using var folder = new ScratchFolder();
        string stored = File.ReadAllText(Releases.PathOf("1.7.0", "result.json"));
        // The submission has no lock, but the file now says that it has passed this scenario.
        folder.Write("result.json", stored.Replace("A_put_whose_request_was_lost_is_sent_again", Name, StringComparison.Ordinal));

        var outcome = Run("grade", "--verify", $"{folder.Path}/result.json", "--quiet", "--jobs", "1");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(
            outcome.Output,
            Does.Contain($"have changed since release 1.7.0, and now give other verdicts:\n  {Name}: passed in the file, failed now\n"));
        Assert.That(outcome.Output, Does.Not.Contain("tests[1]").And.Not.Contain("secret"));
    }

    [Test]
    [Category("Thorough")]
    public void A_result_with_a_byte_order_mark_in_its_secret_and_line_ends_in_its_hash_is_verified()
    {
        using var folder = new ScratchFolder();
        folder.Write("secret", $"\uFEFF{Secret}\r\n");

        var outcome = Run("grade", "--verify", "1.1.0/secret-result.json", "--seed-secret", $"{folder.Path}/secret", "--jobs", "1");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
    }

    [Test]
    public void A_result_of_a_release_with_other_trials_names_the_release_that_it_needs()
    {
        var outcome = Run("grade", "--verify", "1.0.0/result.json");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.StartWith("Not verified: this file needs release 1.0.0, which graded it.\n"));
    }

    [Test]
    public void A_schedule_of_a_release_with_the_same_trials_gives_the_same_run([Values("1.1.0", "1.2.0")] string release)
    {
        var outcome = Run("replay", "--schedule", $"{release}/schedule.json");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.EndWith("The run is the same as that of the file, event by event.\n"));
    }

    [TestCase("schedule.json", $"Only release 1.0.0 called this scenario {Renamed}.")]
    [TestCase("schedule-with-messages.json", "If release 1.0.0 wrote it, that explains the difference")]
    [Category("Thorough")]
    public void A_schedule_of_a_release_with_other_trials_names_the_release_and_never_passes(string file, string cause)
    {
        var outcome = Run("replay", "--schedule", $"1.0.0/{file}");

        Assert.That(outcome.Status, Is.AnyOf(1, 4), outcome.Error);
        Assert.That(outcome.Output, Does.Contain(cause));
    }

    [TestCase(Unchanged, "1.1.0", 0, "Passed after")]
    [TestCase(Changed, "1.4.0", 4, "The scenario has changed in release 1.5.0", Category = "Long")]
    [TestCase(Unchanged, "1.0.0", 4, "Release 1.0.0 recorded this trial. This is release", Category = "Long")]
    [TestCase(Unchanged, "99.0.0", 4, "Release 99.0.0 recorded this trial. This is the older release", Category = "Long")]
    [TestCase("A_put_is_done_only_with_the_right_version", null, 4, "Only release 1.0.0 called this scenario", Category = "Long")]
    [Category("Thorough")]
    public void A_replay_line_passes_only_if_its_release_has_the_same_trials(string scenario, string? release, int status, string message)
    {
        string[] given = release is null ? [] : ["--release", release];

        var outcome = Run("replay", ["--scenario", scenario, "--seed", "0x1", "--last", "1", .. given]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((status, "")));
        Assert.That(outcome.Output, Does.Contain(message));
    }

    [Test]
    public void A_former_name_selects_its_scenario()
    {
        var suite = new LabCatalog(Releases.Root).LoadSuite("kv-server").Suite;

        var chosen = ScenarioChoice.Choose(suite, parts: null, Renamed);

        Assert.That(chosen.Single().Name, Is.EqualTo("A_put_whose_reply_was_lost_returns_maybe"));
    }

    [Test]
    public void A_renamed_scenario_keeps_its_seeds()
    {
        using var folder = new ScratchFolder();
        var built = new LabCatalog(LabsProcess.Root).LoadSuite("echo");
        folder.Write("secret", Secret);
        folder.Write("lab.json", File.ReadAllText(built.Files.Lab)
            .Replace("hears\",", "hears\", \"formerNames\": [\"First\", \"Second\"],", StringComparison.Ordinal));
        var renamed = BuiltSuite.Load(built.Files with { Lab = Path.Combine(folder.Path, "lab.json") }).Find("Second")!;
        var secret = SeedSecret.Read(Path.Combine(folder.Path, "secret"), "echo");
        var request = new GradeRequest
        {
            Suite = built,
            Scenarios = [renamed],
            // Seeds don't depend on the submission.
            Submission = null!,
            BaseSeed = 7,
            Jobs = 1,
            Limits = WorkerLimits.Default,
        };

        Assert.That(request.SeedOf(renamed, 3), Is.EqualTo(Seeds.Derive(7, "First", 3)));
        Assert.That((request with { Secret = secret }).SeedOf(renamed, 3), Is.EqualTo(secret.SeedOf("First", 3)));
    }

    [Test]
    public void A_journal_is_kept_if_only_the_release_differs([Values("1.1.0", "1.2.0", "1.3.0", "1.4.0")] string release)
    {
        using var folder = new ScratchFolder();
        var (path, identity) = CopyJournal(release, folder);
        using var journal = new TrialJournal(path, identity, resume: true);

        var kept = journal.Find(new TrialRequest(Changed, 0, 0xd618ea8fe048a121), isRepeat: false);

        Assert.That(kept?.Run.TraceHash, Is.EqualTo(11996772324891004070));
        Assert.That(journal.Notice, Does.StartWith($"Release {release} began this journal. Its trials are the same"));
    }

    [Test]
    public void A_trial_that_an_earlier_release_ended_early_runs_again()
    {
        using var folder = new ScratchFolder();
        var (path, identity) = CopyJournal("1.4.0", folder, "early-journal.txt");
        using var journal = new TrialJournal(path, identity, resume: true);

        var kept = journal.Find(new TrialRequest("Search_in_gets_and_puts", 0, 0x66bba201af5c8be5), isRepeat: false);

        Assert.That(journal.Notice, Does.StartWith("Release 1.4.0 began this journal. Its trials are the same"));
        Assert.That(kept, Is.Null);
    }

    [Test]
    public void A_journal_keeps_the_pairs_of_faults_of_a_trial()
    {
        using var folder = new ScratchFolder();
        var (path, identity) = CopyJournal("1.6.0", folder, "pairs-journal.txt");
        using var journal = new TrialJournal(path, identity, resume: true);

        var kept = journal.Find(new TrialRequest("The_protocol_works_with_partitions", 0, 10721162006571168776), isRepeat: false);

        Assert.That(kept?.Run.Search?.Pairs["short cut"], Is.EqualTo(["short cut"]));
    }

    [Test]
    public void A_journal_has_the_cause_and_the_dimensions_of_an_unchecked_trial()
    {
        using var folder = new ScratchFolder();
        var (path, _) = CopyJournal("1.6.0", folder, "unchecked-journal.txt");
        using var journal = new TrialJournal(path, File.ReadLines(path).First(), resume: true);

        var kept = journal.Find(UncheckedTrial, isRepeat: false);

        Assert.That(kept?.UncheckedCause, Is.EqualTo(UncheckedCause.Limit));
        Assert.That(kept?.Run.Search?.Dimensions, Is.EqualTo(["Lengths"]));
    }

    [Test]
    public void A_trial_that_was_unchecked_because_of_an_earlier_loop_runs_again()
    {
        using var folder = new ScratchFolder();
        var (path, identity) = CopyJournal("1.6.0", folder, "unchecked-journal.txt");
        using var journal = new TrialJournal(path, identity, resume: true);

        Assert.That(journal.Find(UncheckedTrial, isRepeat: false), Is.Null);
    }

    [TestCase("1.0.0", "suite ")]
    [TestCase("1.1.0", "suite 0")]
    public void A_journal_of_other_trials_or_another_suite_starts_again_and_says_why(string release, string suite)
    {
        using var folder = new ScratchFolder();
        var (path, identity) = CopyJournal(release, folder);
        identity = identity.Replace("suite ", suite, StringComparison.Ordinal);

        using (var journal = new TrialJournal(path, identity, resume: true))
            Assert.That(journal.Notice, Does.StartWith($"Release {release} began this journal").And.EndWith("all trials run again."));

        Assert.That(File.ReadAllText(path), Is.EqualTo(identity + "\n"));
    }

    [Test]
    public void An_earlier_journal_of_another_submission_is_refused_and_not_changed()
    {
        using var folder = new ScratchFolder();
        var (path, identity) = CopyJournal("1.1.0", folder);

        Assert.That(
            () => new TrialJournal(path, identity.Replace(" of ", " of 0", StringComparison.Ordinal), resume: true),
            Throws.TypeOf<InputException>().With.Message.Contains("another grading, by release 1.1.0"));
        Assert.That(File.ReadAllBytes(path), Is.EqualTo(File.ReadAllBytes(Releases.PathOf("1.1.0", "journal.txt"))));
    }

    [Test]
    public void A_secret_is_the_same_in_each_encoding_and_with_any_line_ends()
    {
        using var folder = new ScratchFolder();
        Encoding[] encodings = [new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];
        string path = Path.Combine(folder.Path, "secret");

        var sets = encodings.SelectMany(encoding => ((string[])["\n", "\r\n"]).Select(end =>
        {
            File.WriteAllText(path, $"{Secret}{end}and two lines{end}", encoding);
            return SeedSecret.Read(path, "echo").SetId;
        }));

        Assert.That(sets.Distinct().Count(), Is.EqualTo(1));
    }

    [Test]
    public void A_hash_of_sources_ignores_line_ends_but_nothing_else()
    {
        static SourceFile[] Files(string text) => [new("A.cs", Encoding.UTF8.GetBytes(text))];

        Assert.That(SourceHash.Of(Files("a\r\nb\rc\n")), Is.EqualTo(SourceHash.Of(Files("a\nb\nc\n"))));
        Assert.That(SourceHash.Of(Files("a\n\nb")), Is.Not.EqualTo(SourceHash.Of(Files("a\r\nb"))));
    }

    [Test]
    public void The_command_has_the_version_that_results_have() => Assert.That(
        typeof(SourceHash).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion,
        Is.EqualTo(Release.Current));

    private static (string Path, string Identity) CopyJournal(string release, ScratchFolder folder, string name = "journal.txt")
    {
        string path = Path.Combine(folder.Path, "journal");
        File.Copy(Releases.PathOf(release, name), path);
        return (path, File.ReadLines(path).First().Replace($" {release} ", $" {Release.Current} ", StringComparison.Ordinal));
    }

    private static LabsProcess.Outcome Run(string verb, params string[] options) =>
        Releases.Run([verb, "kv-server", "--submission", "hasty", .. options]);
}
