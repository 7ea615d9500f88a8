using System.IO.Pipes;
using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Processes;
using Labs.Grader.Questions;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests <c>labs hunt</c>, with the lab that <c>labs new</c> writes.</summary>
[Category("Thorough")]
public sealed class HuntTests
{
    private Hunt _hunt = null!;

    [OneTimeSetUp]
    public void Plant()
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("keeper");
        using var compiler = new CompilerClient(ProcessLimits.Default);
        var choice = new SubmissionChoice(catalog, catalog.SolutionsFolder, []);
        using var runner = new QuizTrialRunner(new StudentCode(compiler, suite, choice, SandboxFeatures.None, default), default);
        _hunt = Hunt.Plant(runner, suite.Suite.Scenarios, seed: 1, avoided: [])!;
    }

    // The other lines of this solution fail without a crash if they are changed.
    [Test]
    public void The_bug_needs_a_fault() => Assert.That(_hunt.Change.Before, Does.Contain("Persister"));

    [Test]
    public void A_hunt_avoids_the_last_ones_until_there_is_no_other_bug_and_its_seed_brings_it_back()
    {
        using var course = new KeeperCourse();

        string first = course.Run("hunt", "keeper").Output;
        var second = course.Run("hunt", "keeper");
        string again = course.Run("hunt", "keeper", "--seed", Regex.Match(first, "0x[0-9a-f]+").Value).Output;

        Assert.That(first, Does.Contain("One line was changed"));
        Assert.That(second.Error, Does.StartWith("labs: no new bug was found that shows only after a fault; the next hunt may repeat"));
        Assert.That(again, Is.EqualTo(first));
    }

    [TestCase("KeeperServer.cs:{0}")]
    [TestCase("\uFEFF keeperserver line {0} ")]
    [TestCase(@"..\labs\keeper\src\KeeperServer.cs({0},9)")]
    public void The_right_line_shows_the_change_and_the_rule(string form)
    {
        var (isFound, output) = Play(form.Replace("{0}", $"{_hunt.Change.Line}", StringComparison.Ordinal));

        Assert.That(isFound, Is.True);
        Assert.That(output, Does.Contain($"- {_hunt.Change.Before}").And.Contain("The rule that it broke: server 0 says"));
    }

    [Test]
    public void A_wrong_line_gets_a_hint_and_the_end_of_the_input_reveals_nothing()
    {
        var (isFound, output) = Play("KeeperServer.cs:1\nKeper.cs:3\nno idea");

        Assert.That(isFound, Is.Null);
        Assert.That(output.Split("Hint: "), Has.Length.EqualTo(2), "only a line of the code costs a hint");
        Assert.That(output, Does.Contain("This lab has no file 'Keper.cs'").And.Not.Contain(_hunt.Change.Before));
    }

    [Test]
    public void A_line_alone_is_enough_after_the_hint_that_names_the_file()
    {
        var (isFound, output) = Play($"{_hunt.Change.Line}\nhint\nhint\n{_hunt.Change.Line}");

        Assert.That(isFound, Is.True);
        Assert.That(output, Does.Contain("Write the file, too"));
    }

    [Test]
    public void Ctrl_C_ends_the_wait_for_an_answer()
    {
        using var pipe = new AnonymousPipeServerStream();
        using var silent = new StreamReader(new AnonymousPipeClientStream(PipeDirection.In, pipe.ClientSafePipeHandle));
        using var cancel = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));
        var dialogue = new Dialogue(silent, TextWriter.Null, cancel.Token);

        Assert.That(() => _hunt.Play(dialogue), Throws.InstanceOf<OperationCanceledException>());
        // Lets the thread that still reads end.
        pipe.WriteByte((byte)'\n');
    }

    [Test]
    public void The_picture_names_no_file()
    {
        using var page = new MemoryStream();
        _hunt.WriteDiagram(page);

        string html = Encoding.UTF8.GetString(page.ToArray());
        Assert.That(html + CheckedPicture.DataIn(html).ToJsonString(), Does.Contain("server 0").And.Not.Contain("KeeperServer"));
    }

    [Test]
    public void A_skeleton_gets_no_hunt()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "hunt", "keeper", "--html", "hunt.html");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith("labs: a hunt needs working code"));
    }

    private (bool? IsFound, string Output) Play(string answers)
    {
        using var output = new StringWriter();
        using var input = new StringReader(answers);
        return (_hunt.Play(new Dialogue(input, output, default)), output.ToString());
    }
}
