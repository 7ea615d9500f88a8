using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a probe may write 'none' in each usual way: right code gets no advice, and a bug gets its true headline.</summary>
[Category("Thorough")]
public sealed class ProbeHabitTests
{
    private const string Stays = "A_value_that_is_chosen_stays_chosen";

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);
    private static readonly TrialOptions Probed = new() { Probing = Probing.Always };

    private static readonly Edit[] MinusOne = [new("new(0, null, null)", "new(-1, null, null)"), new("Ballot ?? 0;", "Ballot ?? -1;")];

    // Server 0 begins with ballot 0, so the proposer must prefer a vote in that ballot to no vote.
    private static readonly Edit[] FromZero =
    [
        new("new(0, null, null)", "new(-1, null, null)"),
        new("long _highestSeen;", "long _highestSeen = -1;"),
        new("((highest / _node.GroupSize) + 1)", "((highest + _node.GroupSize) / _node.GroupSize)"),
        new("accepted?.Ballot ?? 0)", "accepted?.Ballot ?? -1)"),
    ];

    private static readonly Dictionary<string, Edit[]> Ballots = new()
    {
        ["-1 for none"] = MinusOne,
        ["from 0, with -1 for none"] = [.. FromZero, new("Ballot ?? 0;", "Ballot ?? -1;")],
        ["from 0, with 0 for none"] = [.. FromZero, new("=> Get(sequence).Promised;", "=> Math.Max(0, Get(sequence).Promised);")],
    };

    private static readonly Edit[] RaftWithMinusOne =
    [
        new("VotedFor => _votedFor;", "VotedFor => _votedFor ?? -1;"),
        new(".LastIncludedIndex => _log.LastIncludedIndex;", ".LastIncludedIndex => MinusOneForZero(_log.LastIncludedIndex);"),
        new(".LastLogIndex => _log.LastIndex;", ".LastLogIndex => MinusOneForZero(_log.LastIndex);"),
        new(".CommitIndex => _commitIndex;", ".CommitIndex => MinusOneForZero(_commitIndex);"),
        new(".LastApplied => _lastApplied;", ".LastApplied => MinusOneForZero(_lastApplied);"),
        new("RaftRole IRaftProbe.Role", "static int MinusOneForZero(int index) => index > 0 ? index : -1; RaftRole IRaftProbe.Role"),
    ];

    private static IEnumerable<string> Habits => Ballots.Keys;

    [Test]
    public void A_right_Paxos_gets_no_advice([ValueSource(nameof(Habits))] string habit)
    {
        var scenarios = Catalog.LoadSuite("paxos").Suite.Scenarios.Where(scenario => scenario.Part == "A").ToList();
        var subject = Load("paxos", mutant: null, Ballots[habit]);

        Assert.That(scenarios.Select(scenario => scenario.Name), Does.Contain("A_single_server_decides"));
        Assert.That(Complaints(scenarios, subject), Is.Empty);
    }

    [Test]
    public void A_proposer_that_ignores_the_votes_gets_its_headline([ValueSource(nameof(Habits))] string habit)
    {
        // This bug replaces the line that looks for the highest vote.
        var edits = Ballots[habit].Where(edit => edit.Old != "accepted?.Ballot ?? 0)");

        var causes = Causes("paxos", Stays, Load("paxos", "phase-2-proposes-the-own-value", edits));

        Assert.That(causes, Is.Not.Empty.And.All.Match("^\".*\" was chosen in ballot [0-9]+ of instance [0-9]+, but server"));
    }

    [Test]
    public void A_minority_that_decides_gets_its_headline([ValueSource(nameof(Habits))] string habit)
    {
        var causes = Causes("paxos", "A_minority_chooses_nothing", Load("paxos", "decides-on-a-minority", Ballots[habit]));

        Assert.That(causes, Is.Not.Empty.And.All.Contain("but at most 2 of 4 servers have accepted it"));
    }

    [Test]
    public void A_vote_in_ballot_0_that_a_restart_loses_gets_its_headline([Values("-1", "0")] string none)
    {
        var subject = Load("paxos", mutant: null, [.. Ballots[$"from 0, with {none} for none"], new("saved?.Instances ?? []", "[]")]);

        var causes = Causes("paxos", "A_decision_survives_a_crash_of_all_servers", subject);

        Assert.That(causes, Has.Some.EndsWith("went back from 0 to none").And.All.Contain("went back from"));
    }

    [Test]
    public void A_right_Raft_with_minus_one_for_none_gets_no_advice()
    {
        var suite = Catalog.LoadSuite("raft").Suite;
        var firstOfEachPart = suite.Scenarios.GroupBy(scenario => scenario.Part).SelectMany(part => part.Take(2));

        Assert.That(Complaints(firstOfEachPart, Load("raft", mutant: null, RaftWithMinusOne)), Is.Empty);
    }

    [Test]
    public void The_report_of_a_wrong_Raft_is_the_same_with_minus_one_for_none()
    {
        var scenario = Catalog.LoadSuite("raft").Suite.Find("An_entry_of_an_old_term_is_not_committed_by_counting_its_copies")!;
        Edit onlyEntriesHaveTerms = new(".TermAt(int index) => _log.TermAt(index);", ".TermAt(int index) => _log[index].Term;");

        Assert.That(Report([onlyEntriesHaveTerms, .. RaftWithMinusOne]), Does.Contain("as leader in term").And.EqualTo(Report([])));

        string Report(Edit[] edits)
        {
            var subject = Load("raft", "commits-old-terms-by-counting", edits);
            var runs = Enumerable.Range(1, 10).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed));
            ulong seed = runs.First(run => run.Verdict == Verdict.Failed).Seed;
            var traced = TrialRunner.Run(scenario, subject, seed, new TrialOptions { KeepTrace = true, KeepFields = true });
            return FailureReport.Of(scenario, traced).ToString();
        }
    }

    [Test]
    public void Two_long_decisions_show_where_they_differ()
    {
        var subject = Load("paxos", "decision-is-cut-at-700-letters", []);
        var scenario = Catalog.LoadSuite("paxos").Suite.Find("Search_in_one_instance")!;

        var seeds = Enumerable.Range(0, scenario.Trials).Select(trial => Seeds.Derive(Seeds.OfLab("paxos"), scenario.SeedName, trial));
        var failures = seeds.Select(seed => TrialRunner.Run(scenario, subject, seed).Run.Failure);

        string reason = failures.First(failure => failure is not null)!.Violation.Text;
        Assert.That(reason, Does.Contain("two values").And.Contain("(700 characters)"));
    }

    private static List<string> Complaints(IEnumerable<Scenario> scenarios, Subject subject) =>
    [
        .. from scenario in scenarios
           from seed in Enumerable.Range(1, 2)
           let run = TrialRunner.Run(scenario, subject, (ulong)seed, Probed).Run
           let complaint = run.Failure?.Reason ?? run.Explanation?.Reason
           where complaint is not null
           select $"{scenario.Name}: {complaint}",
    ];

    private static List<string> Causes(string lab, string name, Subject subject)
    {
        var scenario = Catalog.LoadSuite(lab).Suite.Find(name)!;
        var runs = Enumerable.Range(1, 10).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed, Probed).Run);
        return [.. runs.Where(run => run.Failure is not null).Select(run => run.Explanation?.Violation.Text ?? "no explanation")];
    }

    private static Subject Load(string lab, string? mutant, IEnumerable<Edit> edits)
    {
        var bank = MutantBank.Open(Catalog, Catalog.LabOf(lab));
        var original = mutant is null ? new Mutant("edited", "", "", [], bank.Reference) : bank.Find(mutant);
        var texts = original.Files.ToDictionary(file => file.Path, file => file.Text());
        foreach (var edit in edits)
        {
            string path = texts.Keys.Single(path => texts[path].Contains(edit.Old, StringComparison.Ordinal));
            texts[path] = texts[path].Replace(edit.Old, edit.New, StringComparison.Ordinal);
        }

        var edited = original with { Files = [.. texts.Select(file => SourceFile.OfText(file.Key, file.Value))] };
        return new MutantCompiler(Catalog.LoadSuite(lab), Catalog, checksBans: false).Load(edited);
    }

    private sealed record Edit(string Old, string New);
}
