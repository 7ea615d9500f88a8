using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Compares all that a grade prints with approved files.</summary>
public sealed partial class GradeScreenTests
{
    [TestCase("Passed", "return text;", true)]
    [TestCase("Unwritten", "throw new NotImplementedException(\"Theirs.Say: part A is not written yet\");", true)]
    [TestCase("Failed", "return \"no\";", false)]
    [TestCase("Warned", "int unused; node.Others.Select(peer => peer.Id); return text;", false)]
    [TestCase("Verbose", "return \"no\";", false, "--verbose")]
    [Category("Approved")]
    public void A_grade_prints_the_approved_text(string name, string say, bool fitsScreen, params string[] options)
    {
        using var submission = EchoSubmission.Saying(say);

        var outcome = LabsProcess.RunIn(
            submission.Folder, ["grade", "echo", "--submission", EchoSubmission.Name, "--trials", "2", "--jobs", "1", .. options]);

        string text = Steady(outcome.Output);
        Approved.Check(text, $"Grading/Screens/{name}");
        if (fitsScreen) Assert.That(text.Split('\n'), Has.Length.AtMost(24).And.All.Length.AtMost(80));
    }

    [Test]
    public void A_verbose_grade_reports_a_bug_once_and_counts_its_other_scenarios()
    {
        using var submission = EchoSubmission.Saying("throw new InvalidOperationException();");

        var outcome = LabsProcess.RunIn(
            submission.Folder, "grade", "echo", "--submission", EchoSubmission.Name, "--trials", "1", "--jobs", "1", "--verbose");

        Assert.That(outcome.Output, Does.Contain("\n  the same in 1 other scenario\n").And.Not.Contain("Then: "));
    }

    [Test]
    [Category("Approved")]
    [Category("Thorough")]
    public void The_status_counts_only_the_parts_that_were_graded()
    {
        using var folder = new ScratchFolder();
        string lab = Path.Combine(LabsProcess.Root, "labs", "echo");
        folder.Write("labs/echo/lab.json", File.ReadAllText(Path.Combine(lab, "lab.json")));
        FixtureLab.Copy("echo", folder.Path, "api", "src", "tests");

        Run("grade", "echo", "--part", "A", "--trials", "1");

        Approved.Check(Run("status", "echo").Output, "Grading/Screens/StatusOfOnePart");

        LabsProcess.Outcome Run(params string[] arguments) => LabsProcess.RunWith([("LABS_ROOT", folder.Path)], folder.Path, arguments);
    }

    // Removes what depends on the machine: progress, missing parts of the sandbox, the elapsed time, the repository's path, and padding.
    private static string Steady(string output) => Unsteady().Replace(output, "");

    [GeneratedRegex(
        @"^\.\.\. \d+ % done.*\n|^This system lacks[\s\S]*?code\.\n| in [\d.]+ s(?=\.$)|(?<=^  picture  ).*(?=\.labs/)"
            + "|(?<=^  test     ).*(?=labs/echo/)| +$",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Unsteady();
}
