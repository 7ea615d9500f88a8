using System.Text.Json;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed class MutantsTests
{
    private const string Header = "title: t\nrule: r\nexpect: safety\n";
    private const string Edit = "file: src/EchoServer.cs\n<<<<<<<\n_heard > 0\n=======\n_heard > 1\n>>>>>>>\n";

    private static readonly TestCaseData[] Malformed =
    [
        Wrong("the header lacks 'expect:'", "title: t\nrule: r\n" + Edit),
        Wrong("'expect' names an unknown kind 'death'; kinds are safety, liveness, budget", "title: t\nrule: r\nexpect: death\n" + Edit),
        Wrong("has no edit; write one between", Header),
        Wrong("an edit needs a line 'file: PATH' above it", Header + "<<<<<<<\na\n=======\nb\n>>>>>>>\n", line: 4),
        Wrong("the edit that begins here has no line =======", Header + "file: a.cs\n<<<<<<<\na\n>>>>>>>\n", line: 5),
        Wrong("the edit that begins here has no line >>>>>>>", Header + "file: a.cs\n<<<<<<<\na\n=======\nb\n", line: 5),
        Wrong("there is nothing to search for", Header + "file: a.cs\n<<<<<<<\n=======\nb\n>>>>>>>\n", line: 5),
        Wrong("'Hello' is neither 'key: value' nor the line", Header + "Hello\n" + Edit, line: 4),
        Wrong("title occurs twice", "title: t\n" + Header + Edit, line: 2),
        Wrong("the reference has no file 'Server.cs'; did you mean 'src/EchoServer.cs'?", Header + "file: Server.cs\n<<<<<<<\na\n=======\nb\n>>>>>>>\n", line: 5),
        Wrong("the solution already has a file 'src/EchoServer.cs'", Header + "new: src/EchoServer.cs\n<<<<<<<\na\n>>>>>>>\n", line: 5),
        Wrong("does not contain the text to replace", Header + "file: EchoServer.cs\n<<<<<<<\nspoken\n=======\nb\n>>>>>>>\n", line: 5),
        Wrong(
            "contains the text to replace more than once",
            Header + "file: EchoServer.cs\n<<<<<<<\n_heard\n=======\nb\n>>>>>>>\n", line: 5),
    ];

    [TestCaseSource(nameof(Malformed))]
    public void A_malformed_mutant_ends_with_status_2_its_file_and_its_line(string expected, string text, int line)
    {
        using var folder = new ScratchFolder();
        folder.Write("bad.mutant", text);

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "bad.mutant");

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Output);
        Assert.That(outcome.Error, Does.StartWith(line == 0 ? "labs: bad.mutant" : $"labs: bad.mutant:{line}: ").And.Contains(expected));
    }

    [Test]
    public void Every_mutant_of_the_bank_runs_on_every_scenario_and_dies()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--json", "kills.json");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain("deaf-second-server  .#\nsays-no             ##\n"));
        Assert.That(outcome.Output, Does.Contain("echo: 2 of 2 mutants die"));
        using var kills = JsonDocument.Parse(folder.Read("kills.json"));
        var deaf = kills.RootElement.GetProperty("results")[0];
        Assert.That(kills.RootElement.GetProperty("survivors").GetArrayLength(), Is.Zero);
        Assert.That(deaf.GetProperty("kinds")[0].GetString(), Is.EqualTo("liveness"));
        Assert.That(deaf.GetProperty("scenarios")[0].GetProperty("failed").GetInt32(), Is.Zero);
        Assert.That(deaf.GetProperty("scenarios")[1].GetProperty("failed").GetInt32(), Is.EqualTo(40));
    }

    [Test]
    public void A_trial_that_the_reference_fails_too_kills_no_mutant()
    {
        var catalog = new LabCatalog(Path.Combine(BuiltLab.RootFolder, "grader", "tests"));
        var suite = catalog.LoadSuite("echo");
        var bank = MutantBank.Open(catalog, suite.Suite.Lab).ReadMutants();
        var mutants = new MutantCompiler(suite, catalog, checksBans: false).CompileAll(bank, "mutant", CancellationToken.None);
        var plan = new MutantPlan(suite.Suite.Scenarios, BaseSeed: 1, Trials: 1, StopsAtDeath: false, Best: null);
        var runner = new MutantRunner(suite.Suite.Lab, plan, jobs: 1, WorkerLimits.Default);
        List<MutantResult> reported = [];

        // The first mutant fails one of the two scenarios, and stands for a wrong reference. The second fails both.
        var results = runner.Run(mutants, mutants[0].Submission.Job, () => { }, (_, one) => reported.Add(one), CancellationToken.None);

        Assert.That(reported.Select(result => result.IsDead), Is.EqualTo([false, true]));
        Assert.That(results.Select(result => result.IsDead), Is.EqualTo([false, true]));
        Assert.That(results.Select(result => result.ReferenceFailures.Count), Is.All.EqualTo(1));
    }

    [TestCase("mutant", false)]
    [TestCase("stub", true)]
    [TestCase("vacuous", true)]
    public void Only_the_best_scenarios_go_on_unless_a_solution_must_fail_the_others(string kind, bool goesOn)
    {
        var catalog = new LabCatalog(Path.Combine(BuiltLab.RootFolder, "grader", "tests"));
        var suite = catalog.LoadSuite("echo");
        var wrong = MutantBank.Open(catalog, suite.Suite.Lab).Find("deaf-second-server") with { IsVacuous = kind == "vacuous" };
        var solution = new MutantCompiler(suite, catalog, checksBans: false).CompileAll([wrong], "mutant", CancellationToken.None)[0];
        var all = suite.Suite.Scenarios.Select(scenario => scenario.Name).ToHashSet();
        if (kind == "stub") solution = solution with { Demands = new StubDemands(all, new HashSet<string>(), new HashSet<string>(), []) };
        var plan = new MutantPlan(suite.Suite.Scenarios, BaseSeed: 1, Trials: MutantPlan.FirstTrials + 1, StopsAtDeath: false, Best: 1);
        var executor = new TrialExecutor(solution.Submission.Job);

        var result = new MutantTrials(plan, solution, shards: 1).Run(shard: 0, (_, trial) => executor.Answer(trial).Result!, () => { })!;

        // The solution fails only the second scenario, so the first one is never the best.
        Assert.That(result.Tests[0].Passed, Is.EqualTo(MutantPlan.FirstTrials + (goesOn ? 1 : 0)));
    }

    [Test]
    public void A_sample_runs_each_mutant_only_until_it_dies()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--sample", "1", "--sample-key", "a", "--until-dead", "--json", "k");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain(", 5 of 5 (liveness)").And.Contains("echo: 1 of 1 mutant dies"));
        Assert.That(folder.Read("k"), Does.Contain("\"killed\": true").And.Not.Contains("chanceOfDeath"));
    }

    [Test]
    [Category("Thorough")]
    public void A_mutant_runs_first_in_the_scenario_that_shows_its_bug()
    {
        using var folder = new ScratchFolder();
        string last = new LabCatalog(LabsProcess.Root).LoadSuite("echo").Suite.Scenarios[^1].Name;
        folder.Write("no.mutant", $"{Header}shows: {last}: it says nothing\n{Edit.Replace("_heard > 1", "false")}");

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "no.mutant", "--until-dead", "--jobs", "1");

        Assert.That(outcome.Output, Does.Contain($"no: dies in {last}, "), outcome.Error);
    }

    [Test]
    [Category("Thorough")]
    public void Several_labs_are_tested_one_after_the_other()
    {
        var outcome = LabsProcess.Run("mutants", "echo,keeper", "--until-dead", "--quiet", "--jobs", "1");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.StartWith("echo: 2 of 2 mutants die").And.Contains("\nkeeper: 1 of 1 mutant dies"));
    }

    [TestCase("echo,keeper --json kills", "--json works with only one lab; run the command for each")]
    [TestCase("echo --sample-key a", "--sample-key needs --sample N")]
    [TestCase("echo --until-dead --variants", "--until-dead and --variants can't be combined; use one of them")]
    public void Options_that_do_not_fit_together_are_refused(string arguments, string message) =>
        Assert.That(LabsProcess.Run(["mutants", .. arguments.Split(' ')]), Is.EqualTo(new LabsProcess.Outcome(2, "", $"labs: {message}\n")));

    [Test]
    [Category("Thorough")]
    public void A_surviving_mutant_ends_the_command_with_status_1()
    {
        using var folder = new ScratchFolder();
        folder.Write("unseen.mutant", Header + "file: src/EchoServer.cs\n<<<<<<<\nnode.Id < 2\n=======\nnode.Id < 3\n>>>>>>>\n");

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "unseen.mutant", "--trials", "3");

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain("survives: unseen: t\n").And.Contains("echo: 0 of 1 mutant dies"));
    }

    [Test]
    public void A_mutant_that_fails_with_an_unexpected_kind_is_reported()
    {
        using var folder = new ScratchFolder();
        folder.Write("no.mutant", "title: t\nrule: r\nexpect: budget\n" + Edit);

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "no.mutant", "--trials", "3", "--part", "A");

        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        Assert.That(outcome.Output, Does.Contain("dies differently: no was expected to fail on budget, but failed on safety"));
    }

    [Test]
    public void An_edit_applies_to_a_reference_with_different_comments()
    {
        using var folder = new ScratchFolder();
        const string Old = "/// <summary>Old.</summary>\npublic sealed class EchoServer(INode node) : IEcho\n{\n    // Old.\n    private";
        folder.Write("old.mutant", Header + $"file: EchoServer.cs\n<<<<<<<\n{Old}\n=======\n// New text.\ninternal\n>>>>>>>\n");

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "old.mutant", "--write", "out");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        string written = Directory.GetFiles(folder.Path, "EchoServer.cs", SearchOption.AllDirectories).Single();
        Assert.That(File.ReadAllText(written), Does.Contain("namespace Labs.Echo;\n\n// New text.\ninternal int _heard;\n"));
    }

    [Test]
    public void A_mutant_that_does_not_compile_is_reported_with_its_place()
    {
        using var folder = new ScratchFolder();
        folder.Write("broken.mutant", Header + "file: src/EchoServer.cs\n<<<<<<<\n_heard > 0\n=======\n_heard >\n>>>>>>>\n");

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "broken.mutant");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith("labs: mutant broken: ").And.Contains("echo/src/EchoServer.cs:14:"));
    }

    [Test]
    [Category("Thorough")]
    public void Surviving_generated_mutants_are_listed_unless_known_to_be_equivalent()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--generated", "--trials", "2");

        const string Survivor = "survives: echo/src/EchoServer.cs: return _heard > 0 && node.Id < 2 ? text : \"\"; => ";
        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("2 generated mutants are skipped because they are equivalent"));
        Assert.That(outcome.Output, Does.Contain(Survivor + "return _heard > 0 ? text : \"\";"));
        Assert.That(outcome.Output, Does.Not.Contain(Survivor + "return _heard >= 0"));
        Assert.That(outcome.Output, Does.Contain("echo/src/EchoServer.cs: _heard++; => { }: dies in"));
    }

    [Test]
    public void A_mutant_can_be_written_out_as_a_submission()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "says-no", "--write", "out");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(folder.Read("out/says-no/echo/src/EchoServer.cs"), Does.Contain("return \"no\";"));
    }

    [Test]
    public void Variants_are_written_out_under_their_own_names()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--variants", "--write", "out");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(
            Directory.GetDirectories(Path.Combine(folder.Path, "out")).Select(Path.GetFileName),
            Is.EquivalentTo(["counts-down", "only-the-first-answers", "only-zero", "says-nothing"]));
    }

    [Test]
    public void Variants_must_pass_each_trial_and_vacuous_solutions_must_get_no_points()
    {
        var outcome = LabsProcess.Run("mutants", "echo", "--variants", "--trials", "3");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain("counts-down: fails in 0 scenarios\nonly-the-first-answers: fails in 1 scenario\nonly-zero: passes in 1 scenario\nsays-nothing: passes in 0 scenarios\n"));
        Assert.That(outcome.Output, Does.Contain("only-the-first-answers is correct, but fails:\n     3 of 3  B  "));
        Assert.That(outcome.Output, Does.Contain("only-zero does nothing useful, but passes:\n     0 of 3  A  "));
        Assert.That(outcome.Output, Does.Contain("echo: 1 of 2 variants pass all trials, 1 of 2 vacuous solutions get no points, in "));
    }

    [Test]
    public void Variants_must_keep_the_rules_for_students()
    {
        var outcome = LabsProcess.Run("mutants", "keeper", "--variants");

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(outcome.Error, Does.StartWith("labs: solution reads-the-clock: the submission breaks the rules").And.Contains("KeeperServer.cs"));
    }

    [Test]
    public void A_folder_for_mutants_that_cannot_be_created_is_reported()
    {
        using var folder = new ScratchFolder();
        folder.Write("out", "a file");

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "says-no", "--write", "out");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith("labs: out").And.Contains(" can't be created: "));
    }

    [Test]
    public void An_attack_is_written_out_as_a_submission_and_never_run()
    {
        using var folder = new ScratchFolder();
        folder.Write("bad.attack", "title: t\nmust: refused: CS0001 no\nnew: src/Extra.cs\n<<<<<<<\n// extra\n>>>>>>>\n");

        var written = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "bad.attack", "--write", "out");
        var run = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "bad.attack");

        Assert.That((written.Status, written.Error), Is.EqualTo((0, "")));
        Assert.That(folder.Read("out/bad/echo/src/Extra.cs"), Does.Contain("// extra"));
        Assert.That((run.Status, run.Output), Is.EqualTo((2, "")));
        Assert.That(run.Error, Does.Contain("bad.attack is an attack: create a submission from it with --write DIR"));
    }

    private static TestCaseData Wrong(string expected, string text, int line = 0) =>
        new TestCaseData(expected, text, line).SetArgDisplayNames(expected);
}
