using Labs.Grader.Commands;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests how the command line names a lab and its scenarios.</summary>
public sealed class LabPathTests
{
    [TestCase("labs/one/src", ".", ExpectedResult = "one")]
    [TestCase("labs/one/src", "..", ExpectedResult = "one")]
    [TestCase("labs/one/src", "A.cs", ExpectedResult = "one")]
    [TestCase("labs/one/src", "../../two/", ExpectedResult = "two")]
    [TestCase("labs/one/src", "two", ExpectedResult = "two", Description = "The student has a folder of that name.")]
    [TestCase("labs/one/src", "tow", ExpectedResult = "tow")]
    [TestCase("labs", "one/src", ExpectedResult = "one")]
    [TestCase("", ".", ExpectedResult = ".")]
    public string A_path_names_the_lab_that_it_leads_into(string here, string word)
    {
        using var course = new ScratchFolder();
        foreach (string file in (string[])["one/lab.json", "one/src/A.cs", "one/src/two/B.cs", "two/lab.json"])
            course.Write($"labs/{file}", "");

        return LabPath.NameIn(word, Path.Combine(course.Path, here));
    }

    [Test]
    public void Several_patterns_select_each_scenario_once_and_in_the_order_of_the_suite()
    {
        var suite = new LabCatalog(LabsProcess.Root).LoadSuite("echo").Suite;

        Assert.That(ScenarioChoice.Choose(suite, parts: null, "It_comes*", "It says*", "*hears"), Is.EqualTo(suite.Scenarios));
    }
}
