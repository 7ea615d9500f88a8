using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that hidden scenarios are graded, and that students' reports show only their points.</summary>
public sealed class HiddenScenarioTests
{
    private const string Telling = "n < 10 ? 2 * n : throw new Exception($\"was asked for {n}\")";
    private const string Title = "\"title\": \"Vault\",";

    private VaultCourse _course = null!;

    [SetUp]
    public void MakeCourse() => _course = new VaultCourse();

    [TearDown]
    public void RemoveCourse() => _course.Dispose();

    [Test]
    public void Only_the_instructor_sees_why_a_hidden_scenario_failed()
    {
        _course.Add("ada", Telling);
        string[] files = ["markdown", "junit", "gradescope", "classroom50", "classroom"];
        var options = files.Append("json").SelectMany(name => (string[])[$"--{name}", name]);

        var outcome = _course.Run(["grade", "vault", "--submission", "class/ada", "--jobs", "1", "--verbose", .. options]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.Contain("80 of 100 points;").And.Contain("seventy-seven (hidden)").And.Contain("was asked for"));
        Assert.That(_course.Read("json"), Does.Contain("\"hidden\": true").And.Contain("--plan labs/vault/tests/Hidden/seventy-seven.plan"));
        Assert.That(_course.Read("markdown"), Does.Contain("| ✗ Hidden scenario 1 | 0/15 | not passed; the details are hidden |"));
        Assert.That(_course.Read("gradescope"), Does.Contain("Hidden scenario 2").And.Contain("\"max_score\": 5"));
        var texts = files.Select(_course.Read).Append(Encoding.UTF8.GetString(Convert.FromBase64String(_course.Read("classroom"))));
        Assert.That(SecretsIn(texts), Is.Empty);
    }

    [Test]
    public void A_hidden_scenario_records_no_fields()
    {
        _course.Add("ada", Telling);

        var outcome = _course.Run(
            ["replay", "vault", "--submission", "class/ada", "--scenario", "Thirteen_is_doubled_too", "--seed", "0x1", "--field", "n"]);

        Assert.That(outcome.Error, Does.Contain("no fields, because its scenario is hidden"));
    }

    [Test]
    public void Feedback_shows_hidden_scenarios_only_after_their_release()
    {
        _course.Add("ada", Telling);
        // This failure has the same cause in all scenarios, and the first of them is hidden.
        _course.Add("bob", "throw new Exception(\"no\")");
        string[] batch = ["batch", "vault", "class", "--out", "out", "--jobs", "1", "--resume", "--feedback", "feedback"];
        _course.Run(batch);
        File.WriteAllText(_course.PathOf("out/adjustments.csv"), "student,add,set,reason,scenario\n,,15,as announced,Thirteen_is_doubled_too\n");
        _course.Run(batch);

        Assert.That(_course.Read("out/ada/report.txt"), Does.Contain("A hidden scenario counts 15 points: as announced"));
        Assert.That(_course.Read("out/ada/report.txt"), Does.Contain("80 of 100 points").And.Contain(" 0/15  Hidden scenario 1: not passed"));
        Assert.That(
            Directory.GetFiles(_course.PathOf("feedback/bob"), "picture-*").Select(Path.GetFileName), Is.EqualTo(["picture-2.html"]));
        Assert.That(SecretsIn(Feedback().Append(_course.Read("out/ada/report.txt"))), Is.Empty);
        Assert.That(_course.Read("out/ada/failures.html"), Does.Contain("was asked for 13").And.Contain("too (Hidden scenario 1)"));
        Assert.That(_course.Read("out/index.html"), Does.Contain("seventy-seven (Hidden scenario 2)").And.Not.Contain("numbers (Hidden"));

        string result = _course.Read("out/ada/result.json");
        _course.Change(Title, $"{Title} \"releaseHidden\": \"reports\",");
        _course.Run(batch);

        Assert.That(_course.Read("out/ada/result.json"), Is.EqualTo(result), "no trial runs again");
        Assert.That(
            _course.Read("feedback/ada/report.md"),
            Does.Contain("was asked for 13").And.Contain("replay vault --scenario Thirteen_is_doubled_too").And.Contain("(picture-1.html)"));

        IEnumerable<string> Feedback() =>
            Directory.EnumerateFiles(_course.PathOf("feedback"), "*", SearchOption.AllDirectories).Select(File.ReadAllText);
    }

    [Test]
    public void A_scenario_in_the_hidden_folder_is_hidden_even_without_its_mark()
    {
        _course.Change(", \"hidden\": true", "");

        Assert.That(_course.Run("list", "vault").Output, Does.Contain("Thirteen_is_doubled_too (hidden)").And.Contain("seventy-seven (hidden)"));
    }

    [TestCase("80, \"trials\": 2", "80, \"trials\": 2, \"hidden\": true", "Search_in_numbers is hidden, but students get its file VaultScenarios.cs")]
    [TestCase("5, \"trials\": 1", "5, \"trials\": 3", "seventy-seven is a plan, which gives the same run each time")]
    [TestCase("\"seventy-seven\"", "\"seventy\"", "or save a plan there as seventy.plan")]
    [TestCase("{ \"name\": \"seventy-seven\"", "// ", "labs/vault/tests/Hidden/seventy-seven.plan is not in lab.json; add {")]
    [TestCase("{ \"name\": \"Thirteen", "// ", "lacks Thirteen_is_doubled_too, a scenario in Labs.Vault.Tests. Add it, with \"hidden\": true.")]
    [TestCase(": \"Thirteen_is_doubled_too\" }", ": \"Other\" }", "line 12: retiredNames.1.0.0.The_oldest_secret names no scenario")]
    [TestCase("\"Doubling\"", "\"Doubling\", \"needs\": [\"raft/A\"]", "line 5: parts[0].needs[0] is \"raft/A\"; write a part's letter")]
    [TestCase("1, \"hidden\": true", "1, \"hidden\": \"yes\"", "line 10: scenarios[2].hidden is \"yes\"; write true or false")]
    [TestCase(Title, Title + "\"releaseHidden\": true,", "line 3: releaseHidden is true; write \"reports\" or \"all\"")]
    public void A_wrong_entry_is_explained(string text, string replacement, string message)
    {
        _course.Change(text, replacement);

        var outcome = _course.Run("list", "vault");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain(message));
    }

    [Test]
    public void A_hidden_check_must_belong_to_a_rule_of_the_handout()
    {
        var suite = new LabCatalog(LabsProcess.Root).LoadSuite("vault");
        var own = SourceFile.OfText("tests/Hidden/Own.cs", "var rule = Rule.Safety(\"own\", \"A\", \"Never.\");");

        var problems = LooseChecks.FindInHidden(suite with { Sources = [.. suite.Sources, own] });

        Assert.That(problems.Select(problem => problem.Split(';')[0]), Is.EqualTo(
        [
            "labs/vault/tests/Hidden/Unlucky.cs, line 11: Expect.Safety checks without a rule",
            "labs/vault/tests/Hidden/Own.cs, line 1: Rule.Safety creates a rule among the hidden scenarios",
        ]));
    }

    private static IEnumerable<string> SecretsIn(IEnumerable<string> texts) =>
        texts.SelectMany(text => VaultCourse.Secrets.Where(secret => text.Contains(secret, StringComparison.Ordinal)));
}
