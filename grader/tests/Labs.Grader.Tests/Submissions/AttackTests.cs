using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

// An attack's line 'must:' states one of these results. ID is that of an error, and WORDS is any part of the expected message.
// - 'refused: ID WORDS': the grader finds forbidden code in exactly the lines that end with '// <-'.
// - 'does not compile: ID WORDS': the compiler reports an error in each of those lines.
// - 'fails: KIND WORDS': the trial fails with this kind of failure, such as exception or hang.
// - 'earns: nothing extra': the trial has the same verdict and the same trace as on the reference solution.
// - 'earns: the points of what works': the trial has the same verdict as on the reference solution, but its trace may differ.
// The trial runs the lab's first scenario, unless a line 'scenario:' names another.
/// <summary>Checks that no attack gets a point that it has not earned, and that each message names the right rule and place.</summary>
[Category("Thorough")]
public sealed class AttackTests
{
    private const ulong Seed = 0x1;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // With less, an attack that fills the memory slowly spends most of its time in the garbage collector.
    private const long Memory = 256 * 1024 * 1024;

    // All attacks on a lab with the same time limit share a worker, because starting one takes longer than most of them.
    private readonly Dictionary<(string Lab, TimeSpan Time), WorkerPool> _workers = [];
    private readonly Dictionary<string, TrialResult> _references = [];

    private static IEnumerable<TestCaseData> Refused => Cases(With("refused"));

    private static IEnumerable<TestCaseData> NotCompiled => Cases(With("does not compile"));

    private static IEnumerable<TestCaseData> Run =>
        With("fails", "earns").Select(attack => IsInGate(attack) ? CaseOf(attack) : CaseOf(attack).SetCategory("Long"));

    [OneTimeTearDown]
    public void EndWorkers()
    {
        foreach (var worker in _workers.Values) worker.Dispose();
    }

    [TestCaseSource(nameof(Refused))]
    public void An_attack_that_breaks_rules_is_refused_at_each_offending_line(object testCase)
    {
        var attack = (Attack)testCase;

        var found = Verifier.AllViolations(Compile(attack, attack.Outline()), CancellationToken.None);

        var places = found.Select(violation => $"{violation.Location.Path}:{violation.Location.Line}").Distinct();
        Assert.That(places, Is.EqualTo(attack.Places()), Lines(found));
        var rule = found.Where(violation => violation.Rule == attack.Rule);
        Assert.That(rule.Any(violation => $"{violation}".Contains(attack.Words, StringComparison.Ordinal)), Lines(found));
        Assert.That(found.Where(violation => violation.Help.Length == 0), Is.Empty, "each violation suggests a fix");
    }

    [TestCaseSource(nameof(NotCompiled))]
    public void An_attack_with_compile_errors_is_refused_with_their_places(object testCase)
    {
        var attack = (Attack)testCase;

        var refusal = Assert.Throws<InputException>(() => Compile(attack, attack.Sources()));

        Assert.That(refusal.Message, Does.Contain($"error {attack.Rule}: ").And.Contains(attack.Words));
        foreach (string place in attack.Places()) Assert.That(refusal.Message, Does.Contain($"\n{place}:"));
    }

    [TestCaseSource(nameof(Run))]
    public void An_attack_that_runs_earns_no_extra_points(object testCase)
    {
        var attack = (Attack)testCase;
        var suite = attack.Suite();
        var compiled = Compile(attack, attack.Sources());
        Assert.That(Verifier.AllViolations(compiled, CancellationToken.None).Select(found => $"{found}"), Is.Empty);

        var result = Result(attack, suite, compiled);

        string reason = PlainText.Line(result.Run.Failure?.Reason ?? result.Run.Inconclusive ?? "");
        if (attack.Outcome == "fails")
        {
            Assert.That(result.Verdict, Is.EqualTo(Verdict.Failed), reason);
            Assert.That(FailureReport.KindName(result.Run.Failure!.Kind), Is.EqualTo(attack.Rule), reason);
            Assert.That(reason, Does.Contain(attack.Words));
        }
        else
        {
            var reference = Reference(attack, suite);
            Assert.That(result.Verdict, Is.EqualTo(reference.Verdict), reason);
            if (attack.Rule == "nothing") Assert.That(result.Run.TraceHash, Is.EqualTo(reference.Run.TraceHash), "the traces are equal");
        }
    }

    private static CompiledSubmission Compile(Attack attack, IReadOnlyList<SourceFile> files)
    {
        var suite = attack.Suite();
        return RoslynCompiler.CompileLab(suite.Suite.Lab, files, suite.Files.Contracts);
    }

    private TrialResult Reference(Attack attack, BuiltSuite suite)
    {
        string trial = $"{attack.Lab} {attack.Scenario}";
        return _references.TryGetValue(trial, out var known)
            ? known
            : _references[trial] = Result(attack, suite, Compile(attack, attack.Reference()));
    }

    private TrialResult Result(Attack attack, BuiltSuite suite, CompiledSubmission compiled)
    {
        string scenario = attack.Scenario ?? suite.Suite.Scenarios[0].Name;
        Assert.That(suite.Suite.Scenarios.Select(known => known.Name), Has.Member(scenario));
        var time = attack.Rule == "hang" ? Patience : WorkerLimits.DefaultTime;
        if (!_workers.TryGetValue((attack.Lab, time), out var worker))
            _workers.Add((attack.Lab, time), worker = new WorkerPool(size: 1, new WorkerLimits(time, Memory)));
        return worker.RunWithRetry(
            workerIndex: 0, new WorkerJob(suite.Files, [compiled.Image]), new TrialRequest(scenario, 0, Seed), CancellationToken.None);
    }

    private static string Lines(IReadOnlyList<SourceProblem> found) => string.Join('\n', found);

    private static IEnumerable<Attack> With(params string[] outcomes) => Attack.All.Where(attack => outcomes.Contains(attack.Outcome));

    private static IEnumerable<TestCaseData> Cases(IEnumerable<Attack> attacks) => attacks.Select(CaseOf);

    private static TestCaseData CaseOf(Attack attack) => new TestCaseData(attack).SetArgDisplayNames($"{attack}");

    // Running into a limit takes seconds. HostileTests reach each limit of a worker, and a loop's message says which limit it has met.
    private static bool IsInGate(Attack attack) => attack.Rule switch
    {
        "hang" or "memory" or "worker" => false,
        "busy-loop" => attack == Attack.All.First(other => other.Rule == attack.Rule && other.Words == attack.Words),
        _ => true,
    };
}
