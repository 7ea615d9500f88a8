using Labs.Grader.Authoring;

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
    public void A_stub_does_not_count_as_checked_if_its_scenarios_did_not_run()
    {
        var outcome = Run("stubs/lazy.variant", $"title: t\npart: B\n{Edit(BothServers)}", "--part", "A");

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Output);
        Assert.That(outcome.Error, Does.Contain("lazy need not lose any of the chosen scenarios"));
    }

    [TestCase("part: C", "echo has no part 'C'")]
    [TestCase("fails: It_*", "the header lacks 'part:'")]
    [TestCase("part: B\nfails: It_says_back_what_it_hears", "no scenario of part B matches 'It_says_back_what_it_hears'")]
    [TestCase("part: B\npasses: It_*", "give 2 of the 2 points of part B, but a stub may get at most a quarter")]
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
    public void A_share_is_checked_in_full_if_only_the_best_scenarios_go_on()
    {
        string header = $"title: t\nrule: r\nexpect: liveness\nshare: 90% of {PartB}";

        var outcome = Run("blunt.mutant", $"{header}\n{Edit("node.Id < 0")}", "--best", "1", "--trials", "30");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain($"30 of 30  B  {PartB}"));
    }

    [Test]
    public void A_share_that_rounds_to_no_trial_is_called_unchecked() =>
        Assert.That(RunBlunt($"1% of {PartB}").Output, Does.Contain($"share not checked: blunt needs more trials of {PartB}"));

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

    private static LabsProcess.Outcome RunBlunt(string share) =>
        Run("blunt.mutant", $"title: t\nrule: r\nexpect: liveness\nshare: {share}\n{Edit(OnlyFirstServer)}", "--until-dead");

    private static string Edit(string condition) => $"file: src/EchoServer.cs\n<<<<<<<\nnode.Id < 2\n=======\n{condition}\n>>>>>>>\n";

    private static LabsProcess.Outcome Run(string file, string text, params string[] options)
    {
        using var folder = new ScratchFolder();
        folder.Write(file, text);
        return LabsProcess.RunIn(folder.Path, ["mutants", "echo", "--mutant", file, "--jobs", "1", .. options]);
    }
}
