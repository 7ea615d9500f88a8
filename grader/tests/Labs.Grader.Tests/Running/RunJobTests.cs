namespace Labs.Grader.Tests;

/// <summary>Tests the command <c>run</c> with <c>--input</c>, which lets real processes work on files.</summary>
[Category("Thorough")]
public sealed class RunJobTests
{
    private ScratchFolder _folder = null!;

    [SetUp]
    public void WriteInputs()
    {
        _folder = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(_folder.Path, "texts"));
        for (int file = 1; file <= 6; file++)
            _folder.Write($"texts/{file}.txt", $"text {file}\n");
        _folder.Write("texts/7: odd.txt", "text 7\n");
    }

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    [Category("Long")]
    public void The_output_is_complete_although_workers_are_killed()
    {
        var outcome = LabsProcess.RunIn(_folder.Path, "run", "echo", "--input", "texts", "--workers", "2", "--output", "out");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Contain("2 workers on 6 files.\nskipped 7: odd.txt: a name has 1 to 200 characters"));
        Assert.That(outcome.Output, Does.Match(@"\nkilled worker [01]\n(.*\n)*OK: after .*, the output matches a sequential run"));
        Assert.That(_folder.Read("out/said 6.txt"), Is.EqualTo("text 6\n"));
        Assert.That(Directory.GetFiles(Path.Combine(_folder.Path, "texts")), Has.Length.EqualTo(7), "the input folder is unchanged");
    }

    [Test]
    [Category("Long")]
    public void A_wrong_output_file_fails_the_run_and_is_shown()
    {
        using var submission = EchoSubmission.Saying("return text.Replace('5', '6');");

        var outcome = LabsProcess.RunIn(
            _folder.Path, "run", "echo", "--submission", submission.PathOf(""), "--input", "texts", "--workers", "1");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain(": the output file said 5.txt is wrong: \"text 6"));
    }

    [Test]
    public void Old_output_among_the_inputs_is_refused()
    {
        _folder.Write("texts/said 1.txt", "");

        var outcome = LabsProcess.RunIn(_folder.Path, "run", "echo", "--input", "texts");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith("labs: texts contains 'said 1.txt', which is the name of an output file"));
    }

    [TestCase("keeper does not work on files; leave out --input", "keeper", "--input", "texts")]
    [TestCase("--clients can't be used with --input", "echo", "--input", "texts", "--clients", "2")]
    [TestCase("--workers needs --input, the folder with the files that the workers read", "echo", "--workers", "2")]
    [TestCase("nowhere can't be read: the folder does not exist", "echo", "--input", "nowhere")]
    public void Invalid_options_for_a_job_are_refused(string message, params string[] arguments)
    {
        var outcome = LabsProcess.RunIn(_folder.Path, ["run", .. arguments]);

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain(message));
    }
}
