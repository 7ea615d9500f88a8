using System.Diagnostics;
using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Tests the feedback for the students of a class.</summary>
public sealed class FeedbackTests
{
    [Test]
    public void Feedback_has_reports_with_pictures_and_comments_that_Canvas_can_match()
    {
        using var course = new EchoClass();
        course.Add("riveraana", "throw new InvalidOperationException();");
        ZipFile.CreateFromDirectory(course.PathOf("class/riveraana"), course.PathOf("class/riveraana_LATE_11_2210_lab.zip"));
        Directory.Delete(course.PathOf("class/riveraana"), recursive: true);
        File.WriteAllText(course.PathOf("class/riveraana_LATE_11_2209_report.pdf"), "");

        var outcome = course.Grade("out", "--feedback", "back", "--preview", "2");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output.WithSlashes(), Does.Contain("\nout/index.html has preliminary results after "));
        Assert.That(outcome.Output.WithSlashes(), Does.Contain("\nReports to hand back in back: 1. back/canvas-comments.zip has those for Canvas: 1.\n"));
        Assert.That(course.Read("out/index.html"), Does.Not.Contain("Preliminary").And.Contains("No points (1)"));
        Assert.That(course.Read("back/riveraana_11/report.html"), Does.Contain("<a href=\"picture-1.html\">"));
        Assert.That(course.Read("back/riveraana_11/report.md"), Does.Contain("(picture-1.html)"));
        Assert.That(course.Read("out/riveraana_11/failures.html"), Does.Contain("<a href=\"picture-1.html\">"));
        Assert.That(course.Files("out").Keys, Has.None.Contains("journal"));
        using var comments = ZipFile.OpenRead(course.PathOf("back/canvas-comments.zip"));
        using var comment = new ZipArchive(comments.GetEntry("riveraana_LATE_11_2210_lab.zip")!.Open());
        string[] files = ["picture-1.html", "report.html", "report.md"];
        Assert.That(comment.Entries.Select(entry => entry.Name), Is.EqualTo(files));
    }

    [Test]
    public void A_preview_reports_on_submissions_that_cannot_be_run()
    {
        using var course = new EchoClass();
        course.Write("ana", "class Theirs {");
        Directory.CreateDirectory(course.PathOf("class/ben"));
        File.WriteAllText(course.PathOf("class/ben/report.pdf"), "");

        var outcome = course.Grade("out", "--preview", "1");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output.WithSlashes(), Does.Contain("\nout/index.html has preliminary results after "));
        Assert.That(course.Files("out").Keys.Select(file => file.WithSlashes()), Is.SupersetOf(["ana/report.txt", "ben/report.txt"]));
    }

    [Test]
    [Category("Thorough")]
    public void Feedback_never_replaces_submissions_or_results_and_changes_are_still_listed_afterwards()
    {
        using var course = new EchoClass();
        course.Add("alice", "return \"no\";");
        course.Grade("out");
        course.Add("alice", "return text;");

        foreach (var (folder, problem) in new[]
            { ("class", "contains the submissions"), ("out", "is a results folder, which students must not get") })
        {
            var refused = course.Grade("out", "--resume", "--feedback", folder);

            Assert.That((refused.Status, refused.Error), Is.EqualTo(
                (2, $"labs: {folder} {problem}; choose another folder with --feedback\n")));
            Assert.That(course.Read("class/alice/labs/echo/src/Theirs.cs"), Is.Not.Empty);
            Assert.That(course.Read("out/alice/result.json"), Is.Not.Empty);
        }

        var outcome = course.Grade("out", "--resume", "--feedback", "back");

        Assert.That(outcome.Output, Does.Contain("\nalice resubmitted, and previously had 0 points. Now: 5.\n"));
    }

    [Test]
    [Category("Thorough")]
    [Platform(Exclude = "Win")]
    public void A_report_is_pushed_to_a_separate_branch_and_the_clone_is_unchanged()
    {
        using var folder = new ScratchFolder();
        const string Prepare = """
            git init --quiet --bare origin.git && git clone --quiet origin.git class/lab-ana && git clone --quiet origin.git class/lab-bo &&
            git clone --quiet origin.git class/gone && git -C class/gone remote set-url origin /nowhere &&
            mkdir -p feedback/gone feedback/lab-ana feedback/zoe && echo report | tee feedback/gone/report.md > feedback/lab-ana/report.md
            """;
        string script = Path.Combine(Labs.Testing.Repository.RootAbove(AppContext.BaseDirectory)!, "grader/recipes/push-feedback.sh");

        Assert.That(Bash(folder, Prepare), Does.Not.Contain("fatal"));
        string[] outputs = [.. Enumerable.Range(0, 2).Select(_ => Bash(folder, $"'{script}' feedback class"))];

        Assert.That(outputs[0], Does.Contain("lab-ana: pushed\n").And.Contain("class has no clone of this name\n"));
        Assert.That(outputs[1], Does.Contain("lab-ana: nothing new\n"));
        Assert.That(Bash(folder, "git -C origin.git show report:report.md && git -C class/lab-ana status --short"), Is.EqualTo("report\n"));
    }

    [TestCase("true", 0)]
    [TestCase("git -C class/ana remote set-url origin nowhere", 1)]
    [TestCase("mv class/ana class/other", 1)]
    [Category("Thorough")]
    [Platform(Exclude = "Win")]
    public void The_exit_status_says_whether_all_reports_were_pushed(string mishap, int status)
    {
        using var folder = new ScratchFolder();

        string output = Bash(folder, $"""
            for name in ana bo; do
              git init -q --bare $name.git && git clone -q $name.git class/$name
              mkdir -p feedback/$name && echo report > feedback/$name/report.md
            done
            {mishap}
            '{LabsProcess.Root}/../recipes/push-feedback.sh' feedback class
            echo "status $?"
            """);

        Assert.That(output, Does.EndWith($"bo: pushed\nstatus {status}\n"));
    }

    [Test]
    [Category("Thorough")]
    [Platform(Exclude = "Win")]
    public void With_the_command_of_the_guide_each_week_keeps_its_report()
    {
        using var folder = new ScratchFolder();
        string guide = File.ReadAllText(Path.Combine(LabsProcess.Root, "../recipes/class.md"));
        string command = guide.Split('`').Single(code => code.Contains("push-feedback.sh feedback", StringComparison.Ordinal));

        string output = Bash(folder, $"""
            ln -s '{LabsProcess.Root}/..' grader && git init -q --bare origin.git
            for week in a b; do
              mkdir -p term/$week/feedback/ana && git clone -q origin.git term/$week/class/ana
              (cd term/$week && echo "week $week" > feedback/ana/report.md && {command})
            done
            rm grader && git -C origin.git show report-a:report.md report-b:report.md
            """);

        Assert.That(output, Does.EndWith("week a\nweek b\n"));
    }

    private static string Bash(ScratchFolder folder, string command)
    {
        var start = new ProcessStartInfo("bash", ["-c", $"exec 2>&1; {command}"])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
            WorkingDirectory = folder.Path,
        };
        foreach (string role in (string[])["AUTHOR", "COMMITTER"])
            (start.Environment[$"GIT_{role}_NAME"], start.Environment[$"GIT_{role}_EMAIL"]) = ("Ina", "ina@example.org");
        using var bash = Process.Start(start)!;
        string output = bash.StandardOutput.ReadToEnd();
        bash.WaitForExit();
        return output;
    }
}
