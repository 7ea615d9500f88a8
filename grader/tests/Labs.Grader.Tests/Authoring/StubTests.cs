using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks the stubs and the blunt mutants of <c>labs mutants</c>.</summary>
public sealed class StubTests
{
    private const string PartB = "It_comes_back_within_a_second";
    private const string OnlyFirstServer = "node.Id < 1";
    private const string BothServers = "node.Id < 3";

    [Test]
    public void A_stub_that_loses_its_part_is_right()
    {
        var outcome = RunStub("part: B", OnlyFirstServer);

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain("1 of 1 stub lose"));
    }

    [TestCase("part: B")]
    [TestCase("part: B\nfails: It_comes_*")]
    public void A_scenario_that_gives_points_to_a_stub_is_named(string header)
    {
        var outcome = RunStub(header, BothServers);

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("lazy is a stub of part B, but passes:").And.Contain(PartB));
    }

    [Test]
    public void A_stub_that_is_broken_in_an_earlier_part_proves_nothing()
    {
        var outcome = RunStub("part: B", "node.Id < 0");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("lazy must be right before part B, but fails:"));
    }

    [Test]
    public void A_stub_of_the_first_part_that_only_throws_is_refused()
    {
        var outcome = RunStub("part: A", "node.Id / (_heard - _heard) < 2");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("lazy must work apart from its subject, but it fails before any rule can judge it:"));
        Assert.That(outcome.Output, Does.Contain("0 of 1 stub lose"));
    }

    [TestCase("part: A", "--part", "A", "it need not pass any scenario; name the rule that it breaks after 'breaks:'")]
    [TestCase("part: B", "--part", "B", "no scenario of an earlier part was chosen")]
    public void A_quiet_run_says_if_nothing_shows_that_a_stub_works(string header, string option, string value, string gap)
    {
        var outcome = Run("stubs/lazy.variant", $"title: t\n{header}\n{Edit("node.Id < 0")}", option, value, "--quiet");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output.ReplaceLineEndings(" "), Does.Contain($"whether lazy works apart from its subject, because {gap}."));
    }

    [TestCase("", "", "lost=versions other=passed", null, null)]
    [TestCase("", "", "lost=exception other=failed next=passed", null, null)]
    [TestCase(
        "", "", "lost=a other=a next=a", null, "it passes no other scenario of its part; name the rule that it breaks after 'breaks:'")]
    [TestCase("", "", "lost=exception other=exception next=exception", "it fails before any rule can judge it", null)]
    [TestCase("", "", "lost=versions other=failed", null, "no scenario that it passes was chosen")]
    [TestCase("whole", "versions", "lost=answers other=versions next=exception", null, null)]
    [TestCase("whole", "versions", "lost=answers other=answers next=answers", "it never fails by the rule versions", null)]
    [TestCase("whole", "versions", "lost=answers", null, "no scenario in which it breaks its rule was chosen")]
    [TestCase("whole", "", "lost=exception", "it fails before any rule can judge it", null)]
    public void A_stub_works_if_it_passes_another_scenario_or_breaks_its_rule(
        string subject, string breaks, string results, string? defect, string? gap)
    {
        HashSet<string> all = ["lost", "other", "next"];
        HashSet<string> lost = subject == "whole" ? all : ["lost"];
        var stub = new StubDemands(lost, new HashSet<string>(), all.Except(lost).ToHashSet(), breaks.Length == 0 ? [] : [breaks]);

        var proof = StubProof.Of(stub, [.. results.Split(' ').Select(result => result.Split('=')).Select(pair => Test(pair[0], pair[1]))]);

        Assert.That(((proof as StubProof.Defect)?.Reason, (proof as StubProof.Gap)?.Reason), Is.EqualTo((defect, gap)));
    }

    [TestCase("blunt.mutant", "rule: r\nexpect: safety\nshares: 1%", "4: the unknown key 'shares' is ignored; did you mean 'share'?")]
    [TestCase("stubs/lazy.variant", "fail: It\npart: B", "2: the unknown key 'fail' is ignored; did you mean 'fails'?")]
    [TestCase("other.variant", "\r\npart: B", "3: the unknown key 'part' is ignored; choose from title, base")]
    public void An_unknown_key_gets_a_warning(string file, string header, string warning)
    {
        var outcome = Run(file, $"title: t\n{header}\n{Edit(OnlyFirstServer)}", "--write", "out", "--quiet");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, $"Warning: {file}:{warning}\n")));
    }

    [Test]
    public void A_stub_does_not_count_as_checked_if_its_scenarios_did_not_run()
    {
        var outcome = Run("stubs/lazy.variant", $"title: t\npart: B\n{Edit(BothServers)}", "--part", "A");

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Output);
        Assert.That(outcome.Error, Does.Contain("lazy need not lose any of the chosen scenarios"));
    }

    [TestCase("", "Search_in_numbers")]
    [TestCase("*", "Search_in_numbers")]
    [TestCase("Thirteen_*", "Thirteen_is_doubled_too")]
    public void A_stub_must_lose_a_hidden_scenario_only_if_its_header_selects_no_other(string fails, string lost)
    {
        var stub = new Stub("lazy.variant", "A", fails.Length == 0 ? [] : [fails], Passes: []);

        var demands = stub.DemandsIn(new LabCatalog(LabsProcess.Root).LoadSuite("vault").Suite);

        Assert.That(demands.MustLose, Is.EquivalentTo([lost]));
        Assert.That(demands.OthersOfPart, Is.SubsetOf(["Search_in_numbers"]));
    }

    [TestCase("part: C", "echo has no part 'C'")]
    [TestCase("fails: It_*", "the header lacks 'part:'")]
    [TestCase("part: B\nfails: It_says_back_what_it_hears", "no scenario of part B matches 'It_says_back_what_it_hears'")]
    [TestCase("part: B\npasses: It_*", "give 2 of the 2 points of part B, but a stub may get at most a quarter")]
    [TestCase("part: B\nbreaks: versions", "echo has no rule 'versions'")]
    [TestCase("part: B\npasses: It_*\nfails: It_*", "remove one of them")]
    public void A_wrong_header_of_a_stub_is_refused(string header, string message)
    {
        var outcome = RunStub(header, OnlyFirstServer);

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Output);
        Assert.That(outcome.Error, Does.Contain("lazy.variant").And.Contain(message));
    }

    [Test]
    public void A_blunt_mutant_runs_until_it_has_failed_its_share()
    {
        var outcome = RunBlunt($"50% of {PartB}");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain($"dies in {PartB}, 20 of 20"));
    }

    [Test]
    public void A_blunt_mutant_that_dies_below_its_share_fails_the_command()
    {
        var outcome = RunBlunt("20 % of It_says_back_what_it_hears");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("dies too rarely: blunt fails 0 of 25 trials of It_says_back_what_it_hears, but must fail at least 5"));
    }

    [Test]
    public void A_missed_share_is_judged_on_four_times_the_trials()
    {
        string header = "title: t\nrule: r\nexpect: safety\nshare: 95% of It_says_back_what_it_hears";

        var outcome = Run("blunt.mutant", $"{header}\n{Edit("node.Random.Next(2) == 0")}", "--until-dead");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain("of 100 trials of It_says_back_what_it_hears, but must fail at least 95"));
    }

    [Test]
    public void A_share_is_checked_in_full_if_only_the_best_scenarios_go_on()
    {
        string header = $"title: t\nrule: r\nexpect: liveness\nshare: 90% of {PartB}";

        var outcome = Run("blunt.mutant", $"{header}\n{Edit("node.Id < 0")}", "--best", "1", "--trials", "30");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain($"30 of 30  B  {PartB}"));
    }

    [Test]
    public void A_share_that_rounds_to_no_trial_is_called_unchecked() =>
        Assert.That(RunBlunt($"1% of {PartB}", "--quiet").Output, Does.Contain($"share not checked: blunt needs more trials of {PartB}"));

    [TestCase("half", "needs a percentage and a scenario")]
    [TestCase("0% of It_says_back_what_it_hears", "needs a percentage and a scenario")]
    [TestCase("5% of It_comes_back_within_a_secnd", $"did you mean '{PartB}'?")]
    public void A_wrong_share_is_refused(string share, string message) => Assert.That(RunBlunt(share).Error, Does.Contain(message));

    [Test]
    public void Any_share_is_read_or_refused()
    {
        string[] pieces = ["4", "0.5", "101", "-1", "1e9", "9999999999999999999999999999999", "%", " ", " of ", "Search", "% of Search"];
        var random = new Random(1);
        int read = 0;
        for (int i = 0; i < 5000; i++)
        {
            string text = string.Concat(random.GetItems(pieces, random.Next(1, 5)));
            try
            {
                Assert.That(FailureShare.Parse("file", text).FailuresMin(1000), Is.InRange(0, 1000), text);
                read++;
            }
            catch (InputException error)
            {
                Assert.That(error.Message, Does.StartWith("file: "), text);
            }
        }

        Assert.That(read, Is.Positive);
    }

    private static LabsProcess.Outcome RunStub(string header, string condition) =>
        Run("stubs/lazy.variant", $"title: t\n{header}\n{Edit(condition)}");

    private static LabsProcess.Outcome RunBlunt(string share, params string[] options) =>
        Run("blunt.mutant", $"title: t\nrule: r\nexpect: liveness\nshare: {share}\n{Edit(OnlyFirstServer)}", ["--until-dead", .. options]);

    // The outcome is "passed", "exception", or the id of a broken rule.
    private static TestResult Test(string name, string outcome)
    {
        var passed = ResultReader.Read(File.ReadAllBytes(Releases.PathOf("1.7.0", "result.json"))).Tests[1] with { Name = name };
        if (outcome == "passed") return passed;
        bool hasThrown = outcome == "exception";
        var failure = new TrialFailure
        {
            Trial = 0,
            Seed = 0,
            Kind = hasThrown ? outcome : "safety",
            Reason = outcome,
            Replay = "",
            Rule = hasThrown ? null : outcome,
        };
        return passed with { Verdict = TestVerdict.Failed, Passed = 0, Failed = 1, Failures = [failure] };
    }

    private static string Edit(string condition) => $"file: src/EchoServer.cs\n<<<<<<<\nnode.Id < 2\n=======\n{condition}\n>>>>>>>\n";

    private static LabsProcess.Outcome Run(string file, string text, params string[] options)
    {
        using var folder = new ScratchFolder();
        folder.Write(file, text);
        return LabsProcess.RunIn(folder.Path, ["mutants", "echo", "--mutant", file, "--jobs", "1", .. options]);
    }
}
