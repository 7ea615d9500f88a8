using System.Text.Json.Nodes;
using Labs.Grader.Classes;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests the points that the results of an earlier release get after an upgrade.</summary>
/// <remarks>Today's <c>lab.json</c> of <c>echo</c> gives 3 points for the first scenario, and 2 for the second.</remarks>
public sealed class EarlierPointsTests
{
    private const string Earlier = "1.14.0";

    private EchoClass _class = null!;
    private string _todaysLine = "";

    [SetUp]
    public void GradeClass()
    {
        _class = new EchoClass();
        _class.Add("alice", "return text;");
        _class.Add("bob", "return text;");
        _class.Grade("out");
        _todaysLine = _class.Read("out/batch.txt").TrimEnd();
    }

    [TearDown]
    public void DeleteClass() => _class.Dispose();

    [Test]
    public void Points_that_the_instructor_has_changed_stay_changed([Values] bool wasResumedByAnotherRelease)
    {
        Backdate("alice", suite: "aa", firstPoints: 7);
        Backdate("bob", suite: "bb", firstPoints: 3);
        string[] between = wasResumedByAnotherRelease ? [Line("cc", code: "2", release: "1.15.0")] : [];

        string output = Resume([Line("aa", code: "1"), Line("bb", code: "1"), .. between]);

        Assert.That(_class.Column("final_score"), Is.EqualTo(["5", "5"]));
        Assert.That(output, Does.Contain("get the points of today's lab.json").And.Not.Contain("mixed"));
    }

    [Test]
    public void A_change_that_the_instructor_has_taken_back_stays_taken_back()
    {
        Backdate("alice", suite: "aa", firstPoints: 3);
        Backdate("bob", suite: "bb", firstPoints: 7);

        Resume([Line("aa", code: "1"), Line("bb", code: "1")]);

        Assert.That(_class.Column("final_score"), Is.EqualTo(["5", "5"]));
    }

    [Test]
    public void Points_that_only_the_new_release_has_changed_do_not_apply([Values] bool wasRegradedBefore)
    {
        Backdate("alice", suite: "cc", firstPoints: 7);
        Backdate("bob", suite: "cc", firstPoints: 7);
        string[] before = wasRegradedBefore ? [Line("aa", code: "1"), Line("bb", code: "1")] : [];

        string output = Resume([.. before, Line("cc", code: "2")]);

        Assert.That(_class.Column("final_score"), Is.EqualTo(["9", "9"]));
        Assert.That(output, Does.Not.Contain("lab.json").And.Not.Contain("mixed"));
    }

    [Test]
    public void Results_of_two_suites_of_the_earlier_release_are_called_mixed()
    {
        Backdate("alice", suite: "aa", firstPoints: 7);
        Backdate("bob", suite: "bb", firstPoints: 3);

        string output = Resume([Line("aa", code: "1"), Line("bb", code: "2")]);

        Assert.That(_class.Column("final_score"), Is.EqualTo(["5", "5"]));
        Assert.That(output, Does.Contain("mixed").And.Contain($"release {Earlier} with the earlier suite aa graded alice"));
    }

    [Test]
    public void No_points_are_lost_to_a_scenario_that_the_results_lack()
    {
        Backdate("alice", suite: "aa", firstPoints: 5, hasSecond: false);
        Backdate("bob", suite: "bb", firstPoints: 6, hasSecond: false);

        string output = Resume([Line("aa", code: "1"), Line("bb", code: "1")]);

        Assert.That(_class.Column("final_score"), Is.EqualTo(["5", "6"]));
        Assert.That(output, Does.Contain("mixed").And.Contain("set them again in adjustments.csv"));
    }

    private string Resume(string[] lines)
    {
        File.WriteAllLines(_class.PathOf("out/batch.txt"), lines);
        var outcome = _class.Grade("out", "--resume");
        Assert.That(outcome.Error, Is.Empty);
        return outcome.Output;
    }

    private string Line(string suite, string code, string release = Earlier) =>
        $"{BatchSettings.Parse(_todaysLine)! with { Suite = suite, Code = code, Release = release }}";

    // Turns a result into the one that the earlier release would have stored.
    private void Backdate(string student, string suite, int firstPoints, bool hasSecond = true)
    {
        string path = _class.PathOf($"out/{student}/result.json");
        var result = JsonNode.Parse(File.ReadAllText(path))!;
        var tests = result["tests"]!.AsArray();
        Assert.That((string?)result["framework"], Is.EqualTo(Release.Current));
        if (!hasSecond) tests.RemoveAt(1);
        tests[0]!["points"] = firstPoints;
        tests[0]!["score"] = firstPoints;
        result["score"] = tests.Sum(test => (int)test!["score"]!);
        result["maxScore"] = tests.Sum(test => (int)test!["points"]!);
        result["framework"] = Earlier;
        result["suiteHash"] = suite;
        File.WriteAllText(path, result.ToJsonString());
    }
}
