using System.Globalization;
using Labs.Grader.Classes;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests which version counts, which others the instructor is asked about, and which are graded to find that out.</summary>
/// <remarks>A version is written as its kind, its day in October, and its points of 100, or "broken" or "skeleton". The latest comes
/// first. The kinds are: u is handed in, d is a commit that ends a day, c is another commit, b is later work on a branch, and o is
/// on an older branch.</remarks>
public sealed class VersionChoiceTests
{
    private static readonly Deadline Due = Deadline.Read("2026-10-15 23:59 UTC, 10% a day, 3 days");

    [TestCase("u15=50 c14=100", "u15", "", "u15")]
    [TestCase("u17=100 u15=90", "u17", "", "u17")]
    [TestCase("u17=100 d15=90", "u17", "", "u17")]
    [TestCase("u15=0 u14=50", "u15", "u14", "u15 u14")]
    [TestCase("u15=0 u14=0", "u15", "", "u15 u14")]
    [TestCase("u15=broken c14=50 c13=100", "u15", "c14", "u15 c14")]
    [TestCase("u20=100 d15=50", "u20", "d15", "d15")]
    [TestCase("u15=skeleton b16=100", "u15", "b16", "b16")]
    [TestCase("u15=50 b16=100", "u15", "", "u15")]
    public void By_default_the_latest_counts_unless_it_gets_nothing(string versions, string counted, string rivals, string graded) =>
        Assert.That(Choose(versions, AttemptPolicy.Ask), Is.EqualTo((counted, rivals, graded)));

    [TestCase("u15=0 u14=50", "u15", "", "u15")]
    [TestCase("u15=broken c14=50", "u15", "", "u15")]
    [TestCase("u15=0 b16=50", "u15", "b16", "u15 b16")]
    public void Under_latest_only_a_branch_can_hold_back_a_0(string versions, string counted, string rivals, string graded) =>
        Assert.That(Choose(versions, AttemptPolicy.Latest), Is.EqualTo((counted, rivals, graded)));

    [TestCase("u15=100 u14=100", "u15", "", "u15")]
    [TestCase("u15=50 u14=50", "u15", "", "u15 u14")]
    [TestCase("u15=50 c14=100", "u15", "", "u15")]
    [TestCase("u18=100 d17=100 d16=100 d15=90", "d15", "", "d15")]
    [TestCase("u16=100 d15=90", "u16", "", "d15 u16")]
    [TestCase("u18=100 d17=100 d16=100 d15=50", "d16", "", "d15 d16")]
    [TestCase("u18=100 d16=50 d15=50", "u18", "", "d15 d16 u18")]
    [TestCase("u16=50 d15=broken c14=broken c13=80 c12=100", "c13", "", "d15 c14 c13 u16")]
    [TestCase("u20=100 d19=100 d15=50", "d15", "", "d15")]
    [TestCase("u16=50 d15=10 d14=10 d13=10 d12=10 d11=10 d10=10 d09=10 d08=10 d07=10", "u16", "d14", "d15 d07 d08 d09 d10 d11 d12 d13 u16")]
    [TestCase("u16=50 d15=95 d14=10 d13=10 d12=10 d11=10 d10=10 d09=10 d08=10", "d15", "", "d15 d08 d09 d10 d11 d12 d13 d14")]
    [TestCase("u15=50 d14=10 d13=10 d12=10 d11=10 d10=10 d09=10 d08=10 d07=10 d06=10", "u15", "", "u15 d14 d06 d07 d08 d09 d10 d11 d12")]
    public void Under_best_each_version_that_could_win_is_graded(string versions, string counted, string rivals, string graded) =>
        Assert.That(Choose(versions, AttemptPolicy.Best), Is.EqualTo((counted, rivals, graded)));

    [TestCase("u15=0 c14=0 c13=0 c12=100", "", "u15 c14 c13")]
    [TestCase("u15=0 c14=0 c13=50 c12=100", "c13", "u15 c14 c13")]
    [TestCase("u15=0 c14=skeleton c13=0 c12=50", "c12", "u15 c13 c12")]
    [TestCase("u15=0 b16=100 c14=50", "b16", "u15 b16")]
    [TestCase("u15=0 b20=100 b18=0 b17=0 b16=50 b15=100", "b16", "u15 b18 b17 b16")]
    [TestCase("u15=0 c14=0 c13=0 o12=100 o11=100", "o12", "u15 o12")]
    [TestCase("u15=broken c14=broken c13=broken c12=0 c11=0", "", "u15 c14 c13 c12")]
    [TestCase("u14=0 d13=0 d12=0 d11=0 d10=0 d09=0 d08=0 d07=0 d06=0 d05=0", "", "u14 d13 d05 d06 d07 d08 d09 d10 d11 d12")]
    [TestCase("u14=0 b15=70 d13=0 d12=0 d11=0 d10=0 d09=0 d08=0 d07=0 d06=0 d05=0", "b15", "u14 d13 d05 d06 d07 d08 d09 d10 d11 b15")]
    public void A_0_is_final_after_the_branches_and_two_earlier_commits(string versions, string rivals, string graded)
    {
        Assert.That(Choose(versions, AttemptPolicy.Ask), Is.EqualTo((versions[..3], rivals, graded)));
        Assert.That(Choose(versions, AttemptPolicy.Best), Is.EqualTo((versions[..3], rivals, graded)));
    }

    [Test]
    public void A_question_offers_a_branch_beside_an_earlier_commit() =>
        Assert.That(Choose("u15=broken b16=100 c14=20", AttemptPolicy.Ask), Is.EqualTo(("u15", "c14 b16", "u15 c14 b16")));

    [TestCase("u15=100 c14=50", "", "c14")]
    [TestCase("u16=100 c15=100 c14=50", "u16", "c14 u16")]
    [TestCase("u16=55 c15=100 c14=50", "", "c14 u16")]
    [TestCase("u18=100 c14=70", "", "c14")]
    [TestCase("u18=0 d16=100 c14=50", "d16", "c14 d16")]
    [TestCase("u17=0 c16=100 c14=50", "c16", "c14 u17 c16")]
    [TestCase("u15=0 b16=100 c14=50", "b16", "c14 b16")]
    [TestCase("u16=broken c15=100 c14=50", "", "c14 u16")]
    public void An_answer_of_15_October_yields_only_to_newer_work_with_more_points(string versions, string rivals, string graded) =>
        Assert.That(Choose(versions, AttemptPolicy.Ask, chosen: "c14"), Is.EqualTo(("c14", rivals, graded)));

    [TestCase(0, "d15")]
    [TestCase(1, "d15")]
    [TestCase(2, "u17")]
    public void Shared_late_days_can_make_a_later_version_the_best(int lateDays, string counted) =>
        Assert.That(Choose("u17=100 d15=95", AttemptPolicy.Best, lateDays).Counted, Is.EqualTo(counted));

    [Test]
    public void Without_results_every_contender_is_needed_and_none_is_a_rival() =>
        Assert.That(Choose("u17=unknown d16=unknown d15=unknown", AttemptPolicy.Best), Is.EqualTo(("u17", "", "d15 d16 u17")));

    private static (string Counted, string Rivals, string Graded) Choose(
        string text, AttemptPolicy policy, int lateDays = 0, string? chosen = null)
    {
        var outcomes = text.Split(' ').Select(word => word.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        List<string> graded = [];
        var results = new VersionResults(maxScore: 100, version =>
        {
            graded.Add(version.Label);
            return ResultOf(outcomes[version.Label]);
        });
        List<WorkVersion> all = [];
        foreach (var (name, outcome) in outcomes) all.Add(VersionOf(name, outcome, all, results));
        var versions = new VersionList(Of("u"), [.. Of("d").Reverse()]) { LaterOnBranches = Of("b"), AllCommits = Of("dcbo") };
        if (chosen is not null)
        {
            var answer = new InstructorAnswer(chosen, versions, version => string.CompareOrdinal(NameOf(version)[1..], "15") > 0);
            versions = new VersionList([all.Single(one => NameOf(one) == chosen)], CompetingCommits: [])
            {
                TriesParents = false,
                Answers = [answer],
            };
        }

        var selection = VersionChoice.GradeAndChoose(versions, policy, lateDays);

        return (NameOf(selection.Counted), string.Join(' ', selection.Rivals.Select(NameOf)), string.Join(' ', graded));

        WorkVersion[] Of(string kinds) => [.. all.Where(version => kinds.Contains(NameOf(version)[0], StringComparison.Ordinal))];
    }

    private static string NameOf(WorkVersion version) => version.LoadSources().Label;

    private static WorkVersion VersionOf(string name, string outcome, List<WorkVersion> all, VersionResults results)
    {
        int index = all.Count;
        var submitted = new SubmittedVersion(name, "")
        {
            At = Moment.Parse($"2026-10-{name[1..]} 12:00"),
            AttemptsAgo = name[0] == 'u' ? index : 0,
            IsCommitNotCheckedOut = name[0] != 'u',
            IsUnchanged = outcome == "skeleton",
        };
        var snapshot = new Snapshot(GitCommit.Missing, AlternativeTime: null, Branch: name[0] is 'b' or 'o' ? name[..1] : null);
        return new WorkVersion(new Lateness("ana", submitted, authors: [], team: [], Due, TimeBindings.None), () => submitted, results)
        {
            Git = new CloneState(name, At: null) { Snapshot = snapshot },
            Parents = () => all.Skip(index + 1).Where(older => NameOf(older)[0] is 'c' or 'd').Take(1),
        };
    }

    private static LabResult? ResultOf(string outcome) => outcome switch
    {
        "unknown" => null,
        "broken" => SampleResult.Of("") with { Refusal = "it doesn't compile" },
        _ => SampleResult.Of("a", int.Parse(outcome, CultureInfo.InvariantCulture)),
    };
}
