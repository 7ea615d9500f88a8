using Labs.Grader.Authoring;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

public sealed class SoakTests
{
    [Test]
    public void A_soak_of_the_reference_passes_and_shows_the_margins()
    {
        var outcome = LabsProcess.Run("soak", "echo", "--scenario", "comes_back", "--trials", "7");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.StartWith("It_comes_back_within_a_second: 7 of 7 passed").And.Contain("\n  worst "));
    }

    [Test]
    public void A_soak_can_have_the_trials_of_several_grades()
    {
        var outcome = LabsProcess.Run("soak", "echo", "--grades", "2");
        var both = LabsProcess.Run("soak", "echo", "--grades", "2", "--trials", "7");

        Assert.That(outcome.Output, Does.Contain("hears: 50 of 50 passed").And.Contain("second: 80 of 80 passed"));
        Assert.That((both.Status, both.Error.TrimEnd()), Is.EqualTo((2, "labs: --trials and --grades both set the number of trials; give only one of them")));
    }

    [Test]
    public void A_soak_names_its_slowest_trial_and_counts_the_large_trials_that_were_not_checked_to_their_end()
    {
        var tally = new SoakTally();
        using var output = new StringWriter { NewLine = "\n" };
        EarlyEnd[] ends = [EarlyEnd.Cap, EarlyEnd.None, EarlyEnd.Cap, EarlyEnd.Undecided];

        foreach (var (index, end) in ends.Index())
        {
            var run = new RunResult(null, null, TimeSpan.Zero, 0, 0, 0, 0, [], []) { Search = new() { IsLarge = true, EarlyEnd = end } };
            tally.Add(new TrialResult((ulong)index, Verdict.Passed, run, ""), TimeSpan.FromSeconds(index == 2 ? 41 : 1));
        }

        tally.Print(output, "Search_it", TimeSpan.FromSeconds(44));

        Assert.That(output.ToString().ReplaceLineEndings("\n").TrimEnd().Split('\n'), Is.EqualTo(
        [
            "Search_it: 4 of 4 passed in 44.0 s",
            "  slowest trial: 0x0000000000000002 took 41.0 s; a grade allows 30 s of processor time",
            "  large trials that were checked to their end: 1",
            "  large trials that stopped unchecked at the work limit: 2",
            "  large trials that could not be decided: 1",
        ]));
    }

    [Test]
    public void A_soak_counts_the_trials_that_broke_only_a_rule_of_advice()
    {
        var tally = new SoakTally();
        using var output = new StringWriter { NewLine = "\n" };
        var run = new RunResult(null, null, TimeSpan.Zero, 0, 0, 0, 0, [], []);
        var advised = run with { Advice = new Violation("it is slow", Rule: "soon") };

        tally.Add(new TrialResult(9, Verdict.Passed, advised, ""), TimeSpan.Zero);
        tally.Add(new TrialResult(1, Verdict.Passed, run, ""), TimeSpan.Zero);
        tally.Add(new TrialResult(4, Verdict.Passed, advised, ""), TimeSpan.Zero);
        tally.Print(output, "Search_it", TimeSpan.Zero);

        Assert.That(tally.HavePassed, Is.True);
        Assert.That(output.ToString(), Does.Contain("trials that broke the advisory rule soon: 2, such as 0x0000000000000004"));
    }

    [Test]
    public void A_soak_of_a_wrong_solution_names_failing_seeds()
    {
        var outcome = LabsProcess.Run("soak", "echo", "--trials", "7", "--submission", "solutions-private/echo/vacuous/says-nothing");

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain("0 of 7 passed").And.Match(@"\n  0x\w{16} Failed: "));
    }

    [Test]
    public void A_comparison_finds_the_trials_that_differ_from_their_recording()
    {
        using var folder = new ScratchFolder();
        Assert.That(LabsProcess.RunIn(folder.Path, "record", "echo", "before.txt", "--trials", "3").Status, Is.Zero);
        string[] lines = folder.Read("before.txt").TrimEnd().Split('\n');
        lines[4] = lines[4][..^16] + new string('0', 16);
        folder.Write("changed.txt", string.Join("\r\n", lines));
        folder.Write("other.txt", lines[0] + "\nIt_flies 0x1 Passed 0x2");

        var changed = LabsProcess.RunIn(folder.Path, "compare", "echo", "changed.txt", "--jobs", "3");
        var other = LabsProcess.RunIn(folder.Path, "compare", "echo", "other.txt");

        Assert.That(changed.Status, Is.EqualTo(1));
        Assert.That(changed.Output, Does.Contain(lines[4]).And.Contain("6 trials of echo compared with changed.txt: 1 differ"));
        Assert.That(other.Status, Is.EqualTo(2));
        Assert.That(other.Error, Does.StartWith("labs: other.txt:2: echo has no scenario 'It_flies'"));
    }

    [Test]
    public void The_reference_passes_the_shrunk_runs_of_the_mutants() => Assert.That(
        LabsProcess.Run("phantoms", "echo", "--attempts", "5").Output.TrimEnd(),
        Is.EqualTo("echo: 2 runs of 2 mutants were shrunk; 0 of them fail on the reference."));
}
