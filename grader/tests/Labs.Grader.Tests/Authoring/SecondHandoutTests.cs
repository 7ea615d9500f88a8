using Labs.Grader.Authoring;

namespace Labs.Grader.Tests;

/// <summary>Tests <c>labs handout</c> on a folder that has a handout. The course's labs have no suites, so a build would fail.</summary>
public sealed class SecondHandoutTests
{
    private ScratchFolder _course = null!;

    private string Mine => Path.Combine(_course.Path, "mine");

    [SetUp]
    public void HandOutOneLab()
    {
        _course = new ScratchFolder();
        foreach (string lab in (string[])["a", "b"]) _course.Write($"labs/{lab}/lab.json", UpdateCourse.LabFile(lab));
        UpdateCourse.HandOut(Mine, new Dictionary<string, string>
        {
            ["labs/a/lab.json"] = UpdateCourse.LabFile("a"),
            ["labs/a/src/A.cs"] = "// skeleton\n",
        });
    }

    [TearDown]
    public void DeleteCourse() => _course.Dispose();

    [Test]
    public void It_is_refused_before_a_build_with_the_commands_that_add_a_lab()
    {
        _course.Write("mine-new/taken", "");

        var outcome = LabsProcess.RunWith([("LABS_ROOT", _course.Path)], _course.Path, ["handout", "mine/", "--labs", "b", "--no-hints"]);

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(
            outcome.Error, Does.EndWith("  labs handout mine-new-2 --labs a,b --no-hints\n  labs update mine-new-2 --into mine/\n"));
    }

    [TestCase(null, ExpectedResult = true)]
    [TestCase(".git/HEAD", ExpectedResult = true)]
    [TestCase("labs/a/src/A.cs", ExpectedResult = false)]
    [TestCase("labs/a/src/B.cs", ExpectedResult = false)]
    public bool Only_an_untouched_handout_may_be_written_again(string? written)
    {
        if (written is not null) _course.Write($"mine/{written}", "// work");

        return EarlierHandout.FindIn(Mine)!.MayEqual(["a"]);
    }
}
