using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the timelines of mutants from all labs claim only what their runs show.</summary>
[Category("Thorough")]
public sealed class TimelineTruthTests
{
    // To try other mutants, raise the number or change the key.
    private const int DrawnOfEachLab = 2;
    private const string Key = "timelines";
    private const int TrialsMax = 4;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    // A mutant that loops or floods needs a worker process, which can be ended.
    private static readonly string[] Kinds = ["safety", "liveness", "budget", "exception"];

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void The_rows_of_drawn_mutants_are_true(BuiltLab lab)
    {
        var staged = MutantBank.Open(Catalog, lab.Lab).All()
            .Where(mutant => mutant.ShownIn is { } name && !Scenario.NamesSearch(name) && mutant.Expect.All(Kinds.Contains));
        var drawn = MutantSample.Of([.. staged], 3 * DrawnOfEachLab, Key);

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
    [TestCase("raft", "no-heartbeats-while-commands-arrive", "lost")]
    [TestCase("raft", "back-up-off-by-one", "series")]
    [TestCase("raft", "snapshot-not-given-after-a-restart", "together")]
    [TestCase("primary-backup", "dead-backup-waits-for-the-acknowledgement", "count")]
    public void A_known_claim_is_found_and_true(string lab, string name, string claim) =>
        Assert.That(Check(FailureOf(lab, name)), Has.Member(claim));

    [Test]
    public void An_exception_after_the_failure_has_no_row() =>
        Assert.That(Check(FailureOf("raft", "proposal-applied-at-once")), Has.No.Member("caught"));

    [Test]
    public void A_budget_of_bytes_leaves_out_the_small_messages()
    {
        var rows = Diagnosis.Of(FailureOf("raft", "snapshot-after-every-refusal"))!.Shown.Select(row => row.Text);

        Assert.That(rows, Has.Some.StartsWith("sends InstallSnapshot").And.None.StartsWith("sends RequestVote"));
    }

    [Test]
    public void A_stale_read_is_not_blamed_on_a_lost_request_of_the_log()
    {
        var lead = Diagnosis.Of(FailureOf("kv-raft", "get-without-an-index-reads-the-copy"))!.Lead;

        Assert.That(lead?.Source?.File, Does.EndWith("KeyValueServer.Reads.cs"));
    }

    // Returns the kinds of the claims that it has checked.
    private static List<string> Check(RunResult run)
    {
        var diagnosis = Diagnosis.Of(run)!;
        var claims = new RowClaims(diagnosis).All().ToList();
        var messages = diagnosis.Evidence.Where(row => row.Event.Peer is not null).ToList();
        var arrivals = messages.Where(row => row.Event.Event == EventKind.Receive && row.Text.Contains("gets ", StringComparison.Ordinal));
        var replayed = new EventLines(servers: null, last: null).Of(run.Trace, diagnosis);
        string reason = run.Failure!.Reason;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(diagnosis.Error, Is.Null, reason);
        Assert.That(claims.Where(claim => !claim.Holds), Is.Empty, reason);
        Assert.That(arrivals.Select(row => row.Event.Id), Is.Unique, reason);
        Assert.That(messages.Select(row => TraceText.Line(row.Event)).Except(replayed), Is.Empty, reason);
        Assert.That(diagnosis.Lead?.Kind, Is.Not.AnyOf(FactKind.Other, FactKind.Circumstance, FactKind.CaughtException), reason);
        return claims.ConvertAll(claim => claim.Name);
    }

    private static RunResult FailureOf(string lab, string name) =>
        FailureOf(lab, MutantBank.Open(Catalog, Catalog.LabOf(lab)).All().Single(one => one.Name == name))!;

    // Few students write the optional probe, so the mutant has none.
    private static RunResult? FailureOf(string lab, Mutant mutant)
    {
        var suite = Catalog.Open(lab);
        var files = mutant.Files.Where(file => !file.Path.EndsWith(".Probe.cs", StringComparison.Ordinal));
        var subject = new MutantCompiler(suite, Catalog, hasRules: false).Load(mutant with { Files = [.. files] });
        var scenario = suite.Suite.Find(mutant.ShownIn!)!;
        var trials = Enumerable.Range(1, TrialsMax).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed));
        if (trials.FirstOrDefault(trial => trial.Verdict == Verdict.Failed) is not { } failed)
            return null;
        return TrialRunner.Run(scenario, subject, failed.Seed, new TrialOptions { KeepTrace = true, KeepFields = true }).Run;
    }
}
