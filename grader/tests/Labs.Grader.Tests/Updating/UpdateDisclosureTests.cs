namespace Labs.Grader.Tests;

/// <summary>Checks that an update says when it brings hints or hidden scenarios.</summary>
public sealed class UpdateDisclosureTests
{
    private const string Page = "labs/a/README.md";
    private const string Hint = "<details>A hint.</details>\n";
    private const string Hidden = "labs/a/tests/Hidden/Exam.cs";

    [TestCase("--dry-run")]
    [TestCase("--force")]
    [TestCase("--into")]
    public void They_are_announced_whichever_option_is_left_out(string forgotten)
    {
        using var course = new UpdateCourse();
        string[][] options = [[course.Release(2, (Page, Hint), (Hidden, ""))], ["--dry-run"], ["--force"], ["--into", course.Repository]];

        string output = course.Update([.. options.Where(option => option[0] != forgotten).SelectMany(option => option)]);

        Assert.That(output, Does.Contain("students get for the first time:\n  the hints of a\n  the hidden scenarios of a\n"));
        Assert.That(output.Contains("\nUpdated "), Is.EqualTo(File.Exists(course.In(Hidden))));
    }

    [Test]
    public void They_are_announced_only_once()
    {
        using var course = new UpdateCourse();
        course.Update(course.Release(2, (Page, Hint), (Hidden, "")));

        string output = course.Update(course.Release(3, (Page, Hint + "More."), (Hidden, "// corrected")));

        Assert.That(output, Does.Not.Contain("first time"));
    }
}
