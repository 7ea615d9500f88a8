using System.CommandLine.Parsing;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Tests;

/// <summary>Tests <c>labs search</c> and plan files, with the lab that <c>labs new</c> writes.</summary>
[Category("Thorough")]
public sealed class SearchTests
{
    private const string Header = "format: labs-plan/1\nlab: keeper\nscenario: Search_in_crashes\nservers: 1\nseed: 0x1\n";

    private static readonly string Reference = Path.Combine(LabsProcess.Root, "solutions-private");

    [Test]
    public void A_search_ends_with_the_shortest_plan_and_a_command_that_repeats_it()
    {
        using var folder = Forgetful();

        var outcome = Run(folder, "search", "--seed", "0x7");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.Match(@"Smaller run: 2 steps instead of \d+\.").And.Contain("\nStart here: Search in crashes (part A)\n"));
        string[] command = [.. CommandLineParser.SplitCommandLine(outcome.Output.Split("./lab ")[^1].Replace('\'', '"'))];
        Assert.That(File.ReadAllText(command[3]), Does.Match("\n1\\. write \".+\"\n *2\\. .*crash keeper/0 .*\n$"));
        Assert.That(command, Does.Contain("--submission"));
        Assert.That(File.ReadAllText(command[3]), Does.Contain(" replay keeper --plan FILE\n").And.Not.Contain(folder.Path));
        var replay = LabsProcess.RunIn(folder.Path, command);
        Assert.That((replay.Status, replay.Error), Is.EqualTo((1, "")));
        Assert.That(replay.Output, Does.Contain("  safety: "));
        Assert.That(Run(folder, "search", "--seed", "0x7", "--jobs", "1").Output, Does.Contain(command[3]));
    }

    [Test]
    [Category("Long")]
    public void An_exhaustive_search_says_what_it_has_covered()
    {
        var outcome = LabsProcess.Run("search", "keeper", "--exhaustive", "3", "--submission", Reference);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Contain("""
              start: two writes and a read
                2 points; runs that passed: 2 with 1 fault, 1 with 2 faults, 0 with 3 faults

            The faults, at most one at each point: crash the node for a moment.
            """));
        Assert.That(outcome.Output, Does.Contain("none of the 4 runs with at most 3 of these faults breaks a rule"));
    }

    [Test]
    public void An_exhaustive_search_finds_a_failure_with_the_fewest_faults()
    {
        using var folder = Forgetful("_node.Persister.Save(new Saved(\"\")); _node.Persister.Save(new Saved(value));");

        var outcome = Run(folder, "search", "--exhaustive", "2");

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain("A run with 1 fault fails.").And.Contain("Start here"));
    }

    [Test]
    public void An_exhaustive_search_that_fails_without_faults_says_so()
    {
        using var folder = Forgetful("_ = _node; if (value is not null) throw new InvalidOperationException();");

        var outcome = Run(folder, "search", "--exhaustive", "1");

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain("\nA run without faults fails.\n"));
    }

    [Test]
    public void A_search_that_stops_at_an_unchecked_run_does_not_call_it_a_failure()
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("keeper");
        var job = LoadedSubmission.Load(suite, new SubmissionChoice(catalog, Reference, []), default).Job;
        Scenario[] scenarios = [suite.Suite.Scenarios.First(scenario => scenario.IsSearch)];
        using var workers = new SearchWorkers(job, jobs: 1, isLong: false, default);
        var exhaustive = new ExhaustiveSearch(scenarios, faultsMax: 0, seed: 1);
        exhaustive.Run(workers, () => { });
        var attempt = exhaustive.Starts[0].With([], listsChoices: false);
        var result = workers.Run([attempt], one => TrialRequest.For(scenarios[0], one), isFine: (_, _) => false)!.Value.Result;
        var found = new FoundFailure(scenarios[0], attempt, result with { Verdict = Verdict.Inconclusive });
        using var screen = new StringWriter();
        var report = new SearchReport(TestConsole.On(new AnsiConsoleOutput(screen)));

        report.Print(exhaustive, found);
        report.Print(new RandomSearch(scenarios, baseSeed: 1), found);

        string text = screen.ToString().ReplaceLineEndings(" ");
        Assert.That(text, Does.Match(@"with\s+1\s+fault\s+could\s+not\s+be\s+checked").And.Contain("at a trial that could not be checked"));
        Assert.That(text, Does.Not.Contain("fail"));
    }

    [Test]
    public void A_search_without_a_finished_trial_does_not_read_like_a_pass()
    {
        using var screen = new StringWriter();
        var console = TestConsole.On(new AnsiConsoleOutput(screen));

        new SearchReport(console).Print(new RandomSearch(BuiltLab.All[0].Suite.Scenarios, baseSeed: 1), found: null);

        Assert.That(screen.ToString(), Does.Contain("nothing was checked").And.Not.Contain("No failure"));
    }

    [Test]
    public void A_search_of_a_skeleton_names_the_code_to_write()
    {
        var outcome = LabsProcess.Run("search", "keeper");

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain("part A is not written yet").And.Not.Contain("No failure"));
    }

    [TestCase("write \"a\"\nread\n", 0, "")]
    [TestCase("write \"a\"\ncrash keeper/0 for a moment\n", 1, "")]
    [TestCase("read\n\nwrite a\n", 2, "labs: my.plan, line 8: 'a' doesn't fit into 'write \"TEXT\"'; write a text in quotation marks\n")]
    public void A_plan_can_be_written_by_hand(string steps, int status, string error)
    {
        using var folder = Forgetful();
        folder.Write("my.plan", Header + steps);

        var outcome = Run(folder, "replay", "--plan", "my.plan");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((status, error)));
    }

    [Test]
    public void A_soak_says_how_often_each_situation_was_reached()
    {
        var outcome = LabsProcess.Run("soak", "keeper", "--scenario", "Search", "--submission", Reference, "--trials", "100");

        Assert.That(outcome.Output, Does.Match(@"reached in +\d+ trials \( ?\d+\.\d %\)  a crash interrupts a write"));
    }

    [Test]
    public void The_search_alone_can_be_tried_on_the_mutants_of_one_kind()
    {
        string[] mutants = ["mutants", "keeper", "--scenario", "Search_*", "--until-dead", "--expect"];

        Assert.That(LabsProcess.Run([.. mutants, "safety"]).Output, Does.Contain("keeper: 1 of 1 mutant dies"));
        Assert.That(LabsProcess.Run([.. mutants, "budget"]).Error, Does.StartWith("labs: no mutant expects 'budget'; "));
    }

    [Test]
    public void A_lab_without_a_search_says_what_to_do_instead()
    {
        Assert.That(LabsProcess.Run("search", "echo").Error, Is.EqualTo("labs: echo has no search; for other seeds, use: labs grade echo --seed random\n"));
    }

    private static LabsProcess.Outcome Run(ScratchFolder folder, string command, params string[] options) =>
        LabsProcess.RunIn(folder.Path, [command, "keeper", "--submission", "theirs", .. options]);

    // The reference solution, with other code in place of its save.
    private static ScratchFolder Forgetful(string save = "_ = _node;")
    {
        var folder = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "theirs", "keeper", "src"));
        foreach (string file in Directory.EnumerateFiles(Path.Combine(Reference, "keeper", "src"), "*.cs"))
            folder.Write($"theirs/keeper/src/{Path.GetFileName(file)}", File.ReadAllText(file).Replace("_node.Persister.Save(new Saved(value));", save));
        return folder;
    }
}
