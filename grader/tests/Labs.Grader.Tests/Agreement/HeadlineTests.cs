using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a report names the real cause of bugs that could make it blame other code.</summary>
[Category("Thorough")]
public sealed class HeadlineTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    // With an old copy of the log, the first seed blames a commit, and the second a missing majority.
    [TestCase("Uncommitted_entries_of_an_old_leader_are_replaced", 0x5f65360fc5f14384UL)]
    [TestCase("Alternating_majorities_agree_on_one_log", 0x1b0862537c532f46UL)]
    public void A_follower_that_overwrites_an_entry_is_blamed_instead_of_the_commit_code(string scenario, ulong seed) => Assert.That(
        Headline("raft", "entries-after-a-conflict-kept", scenario, seed), Does.Contain("terms never decrease along a log"));

    // With an old copy of the accepted values, this seed blames a decision that no server seems to have accepted.
    [Test]
    public void A_second_value_in_a_ballot_is_blamed_instead_of_the_decision() => Assert.That(
        Headline("paxos", "ballots-that-two-servers-share", "One_value_is_chosen_on_an_unreliable_network", 0xb8fabc9c42cf03b2),
        Does.StartWith("ballot 1 of instance 0 has two values"));

    [Test]
    public void Code_that_compares_the_times_of_two_servers_is_told_how_far_their_clocks_differ()
    {
        var scenario = Catalog.LoadSuite("eventual").Suite.Find("A_later_put_replaces_an_earlier_one_everywhere")!;
        var subject = Load("eventual", "last-write-by-the-clock");
        var options = new TrialOptions { KeepTrace = true, KeepFields = true };

        var failed = Enumerable.Range(1, 10).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed, options))
            .First(trial => trial.Verdict == Verdict.Failed);

        var rows = Diagnosis.Of(failed.Run)!.ChooseRows().Select(row => row.Text);
        Assert.That(rows, Has.One.Match(@"the time of day.*compared with server \d, it is ahead by [\d.]+ m?s on server \d"));
    }

    [Test]
    public void A_merge_that_keeps_an_older_put_is_shown_and_no_session_is_blamed()
    {
        var scenario = Catalog.LoadSuite("eventual").Suite.Find("A_server_that_starts_late_catches_up")!;
        var options = new TrialOptions { KeepTrace = true, KeepFields = true };

        var run = TrialRunner.Run(scenario, Load("eventual", "last-arrival-wins"), 0xcad9670321bc261d, options).Run;

        var rows = Diagnosis.Of(run)!.ChooseRows().Select(row => row.Text);
        Assert.That(run.Failure?.Reason, Does.Contain("Find").And.Not.Contain("session"));
        Assert.That(rows, Has.One.StartsWith("goes back from stamp 22").And.Some.StartsWith("gets Changes"));
    }

    private static string? Headline(string lab, string mutant, string scenario, ulong seed)
    {
        var options = new TrialOptions { Probing = Probing.AfterFailure };
        return TrialRunner.Run(Catalog.LoadSuite(lab).Suite.Find(scenario)!, Load(lab, mutant), seed, options).Run.Failure?.Reason;
    }

    private static Subject Load(string lab, string mutant) =>
        new MutantCompiler(Catalog.LoadSuite(lab), Catalog, checksBans: false)
            .Load(MutantBank.Open(Catalog, Catalog.LabOf(lab)).Find(mutant));
}
