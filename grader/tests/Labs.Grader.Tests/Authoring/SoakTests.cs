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
