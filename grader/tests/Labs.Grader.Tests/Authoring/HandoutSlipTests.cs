using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that no forgotten option or misplaced file gives students something without a word.</summary>
[Category("Thorough")]
public sealed class HandoutSlipTests
{
    private const string Settings = "labs/course.json";
    private const string Page = "labs/vault/README.md";
    private const string Plan = "labs/vault/tests/Hidden/seventy-seven.plan";
    private const string Check = "await cluster.Servers[0].CheckAsync(13);\n";
    private const string Expect = "Expect.Safety(cluster.Servers.Count == 1,\n  \"a sentence in a hidden scenario\");\n";

    // With a named feed, the command needs no time to write packages. It never contacts the feed.
    private static readonly string[] Feed = ["--feed", "https://feed.example/index.json"];

    private ScratchFolder _course = null!;

    [SetUp]
    public void CopyCourse()
    {
        _ = new SuiteCopy(new LabCatalog(LabsProcess.Root), "vault", isForStudents: true).Build;
        _course = new ScratchFolder();
        var files = ((string[])["labs/vault", "labs/echo"])
            .SelectMany(lab => Directory.GetFiles(Path.Combine(LabsProcess.Root, lab), "*", SearchOption.AllDirectories))
            .Select(path => Path.GetRelativePath(LabsProcess.Root, path))
            .Where(path => !path.Split(Path.DirectorySeparatorChar).Contains("obj"))
            .Where(path => Path.GetExtension(path) != ".dll" || Path.GetFileName(path).StartsWith("Labs.", StringComparison.Ordinal));
        FileSetWriter.Write(_course.Path, [.. files.Select(new FileTree(LabsProcess.Root).Read)]);
        _course.Write("solutions-own/README.md", "");
        _course.Write("labs/echo/README.md", "# Echo\n");
        _course.Write(Page, "# Vault\n\nDouble it.\n\n<details>\n\nMultiply by two.\n\n</details>\n");
    }

    [TearDown]
    public void DeleteCourse() => _course.Dispose();

    [TestCase("utf-8")]
    [TestCase("utf-16")]
    public void A_handout_follows_the_course_file_unless_an_option_overrides_it(string encoding)
    {
        const string Text = "{\r\n// Private.\r\n\"labs\": [\"vault\",], \"hints\": false, \"trialsOnPush\": 3 }";
        File.WriteAllText(At(Settings), Text, Encoding.GetEncoding(encoding));

        Assert.That(HandOut("first"), Does.Contain("Left out: echo.").And.Contain("The hints are left out, as labs/course.json says."));
        Assert.That(Given("first"), Is.Empty);
        Assert.That(_course.Read($"first/{Settings}"), Does.Contain("\"trialsOnPush\": 3").And.Not.Contain("Private"));

        string second = HandOut("second", "--labs", "all", "--hints");
        Assert.That(second, Does.Contain("New since your previous handout: the lab echo, the hints of vault.").And.Not.Contain("Check"));
        Assert.That(Given("second"), Is.EqualTo(["echo", "the hints of vault"]));
    }

    [Test]
    public void No_file_names_a_lab_that_is_left_out()
    {
        _course.Write("labs/README.md", "# Labs\n\n1. [`echo`](echo/README.md): The final exam.\n2. [`vault`](vault/README.md): Vault.\n");
        _course.Write(Settings, """{ "labs": ["vault"], "dueParts": { "echo": ["A"] } }""");

        HandOut("first", "--gradescope", "bundles");

        var files = ((string[])["first", "bundles/vault"]).SelectMany(folder => new FileTree(_course.Path).ReadMatching(folder, _ => true));
        // Scripts have a command of the same name.
        var naming = files.Where(file => ((string[])["`echo`", "echo/", "\"echo\"", "Labs.Echo", "final exam"]).Any(file.Text().Contains));
        Assert.That(naming.Select(file => file.Path), Is.Empty);
        Assert.That(_course.Read("first/labs/README.md"), Does.EndWith("\n\n1. [`vault`](vault/README.md): Vault.\n"));
    }

    [TestCase("DIR", null)]
    [TestCase("--labs", "echo")]
    [TestCase("--no-hints", "the hints of vault")]
    [TestCase("--gradescope", null)]
    public void If_an_option_is_left_out_both_commands_say_what_students_get_now(string forgotten, string? added)
    {
        HandOut("first", "--labs", "vault", "--no-hints");
        string[][] options = [["DIR"], ["--labs", "vault"], ["--no-hints"], ["--gradescope", "bundles"]];

        string output = HandOut([.. options.Where(option => option[0] != forgotten).SelectMany(option => option)]);
        string update = Run("update", "DIR", "--into", "first").Output;

        Assert.That(Given("first").SingleOrDefault(), Is.EqualTo(added));
        Assert.That(output, added is null ? Does.Not.Contain("New since") : Does.Match($"New since your previous handout: .*{added}"));
        Assert.That(update, added is null ? Does.Not.Contain("first time") : Does.Match($@"(New labs|first time):\s+{added}"));
    }

    [Test]
    public void Each_handout_gets_the_due_parts_of_its_own_labs_and_an_update_changes_them()
    {
        _course.Write(Settings, """{ "dueParts": { "echo": ["A"] } }""");
        string first = HandOut("first", "--gradescope", "bundles");
        _course.Write(Settings, """{ "dueParts": { "echo": ["B"] } }""");
        HandOut("second");

        Assert.That(first, Does.Contain("A push to echo grades only part A, with 3 of the lab's 5 points"));
        Assert.That(first, Does.Contain("It grades only part A"));
        Assert.That(_course.Read($"bundles/echo/{Settings}"), Does.Contain("\"A\""));
        Assert.That(_course.Read($"bundles/vault/{Settings}"), Does.Not.Contain("echo"));

        Assert.That(Run("update", "second", "--into", "first").Status, Is.Zero);
        Assert.That(_course.Read($"first/{Settings}"), Does.Contain("\"B\""));
        Assert.That(_course.Read("first/course/suites/echo/due-parts.txt"), Does.StartWith("B"), "the workflow watches this folder");
    }

    [Test]
    public void Without_a_handout_and_a_feed_the_command_says_what_the_packages_contain()
    {
        AddMember("echo", "\"optIn\": true");

        Assert.That(Run("handout", "--packages", "feed").Output, Does.Contain("The tool has the labs echo, vault, with their hints."));
    }

    [Test]
    public void A_lab_that_a_later_release_adds_is_handed_out_only_on_request()
    {
        AddMember("echo", "\"optIn\": true");

        Assert.That(HandOut("first"), Does.Contain("with the labs vault;").And.Contain("Left out: echo."));
        _course.Write(Settings, """{ "labs": ["vault", "echo"] }""");
        Assert.That(HandOut("second"), Does.Contain("with the labs echo, vault;"));
    }

    [TestCase("{\n\"hint\": false }", "line 2: hint is not known; members are labs, hints")]
    [TestCase("{ \"hints\": \"no\" }", "line 1: hints is \"no\"; write true or false")]
    [TestCase("{ \"labs\": [\n\"valut\"] }", "line 2: labs[0] is \"valut\", but there is no such lab")]
    [TestCase("{ \"labs\": [] }", "line 1: labs is empty")]
    [TestCase("{ \"trialsOnPush\": 0 }", "line 1: trialsOnPush is 0; write a whole number from 1")]
    [TestCase("", "line 1: this is not valid JSON")]
    public void A_wrong_course_file_is_explained(string text, string message)
    {
        _course.Write(Settings, text);

        Assert.That(Refusal(), Does.Contain($"course.json, {message}"));
    }

    [TestCase("labs/vault/my-tests/found.plan", "format: labs-plan/1\r\nlab: vault\nscenario: S\nservers: 1\nseed: 0x1\n4. double \"77\"", "a copy")]
    [TestCase("labs/vault/my-tests/Draft.cs", $"// {Check}{Expect}", "a copy of the hidden file labs/vault/tests/Hidden/Unlucky.cs")]
    [TestCase("labs/RELEASES.md", "## 2\nWe fixed 'Thirteen is\n  doubled too'.", "line 2: students would see 'Thirteen_is_doubled_too'")]
    [TestCase(Page, @"Thirteen\_is\_doubled\_too", "line 1: students would see")]
    [TestCase("labs/echo/tests/hidden/Exam.cs", "", "only the folder labs/echo/tests/Hidden is hidden")]
    [TestCase("labs/vault/Hidden/exam.plan", "", "only the folder labs/vault/tests/Hidden is hidden")]
    [TestCase("labs/vault/my-tests/old.plan", "#\n#   ./lab replay vault --plan p --submission class/a", "line 2: students would see the path")]
    public void A_file_that_gives_something_away_is_refused(string path, string text, string message)
    {
        _course.Write(path, text);

        Assert.That(Refusal(), Does.StartWith($"labs: {path}").And.Contain(message));
    }

    [TestCase("labs/vault/notes.md", "Private.", ", which is not one of a lab's usual files")]
    [TestCase("labs/exam/answers.txt", "Private.", ", which is not one of a lab's usual files", Category = "Long")]
    [TestCase("labs/vault/tests/HiddenHelpers.cs", "", ", which is not one of a lab's usual files", Category = "Long")]
    [TestCase(Page, "See #thirteen-is-doubled-too.", ", line 1 resembles the name of the hidden scenario", Category = "Long")]
    [TestCase(Page, Expect, " looks like a copy of the hidden file", Category = "Long")]
    public void A_doubtful_file_is_named(string path, string text, string message)
    {
        _course.Write(path, text);

        Assert.That(HandOut("out"), Does.Contain("Check before you publish:").And.Contain(path + message));
    }

    [Test]
    public void A_release_of_hidden_scenarios_is_announced_and_has_no_notes_or_paths()
    {
        HandOut("first");
        AddMember("vault", "\"releaseHidden\": \"all\"");
        _course.Write("labs/vault/tests/Hidden/notes.md", "Private.");

        Assert.That(HandOut("second"), Does.Contain("New since your previous handout: the hidden scenarios of vault."));
        Assert.That(Run("update", "second", "--into", "first").Output, Does.Contain("first time:\n  the hidden scenarios of vault\n\n"));
        Assert.That(At($"first/{Plan}"), Does.Exist);
        Assert.That(At("first/labs/vault/tests/Hidden/notes.md"), Does.Not.Exist);

        _course.Write(Plan, "#   ./lab replay vault --plan p --submission class/a\n" + _course.Read(Plan));
        Assert.That(Refusal(), Does.Contain($"{Plan}, line 1: students would see the path of a submission"));
    }

    [Test]
    public void An_autograder_that_is_made_in_a_handout_is_marked_as_incomplete()
    {
        _course.Write(Settings, """{ "labs": ["vault"], "withholdHidden": true }""");
        string complete = HandOut("students", "--gradescope", "complete");

        var outcome = LabsProcess.RunApart(At("students"), ["handout", "--gradescope", At("bundles"), .. Feed]);

        Assert.That(complete, Does.Contain("only after you publish the grades").And.Not.Contain("incomplete"));
        Assert.That(_course.Read($"complete/vault/{Settings}"), Does.Contain("\"withholdHidden\": true"));
        Assert.That(outcome.Output, Does.Contain("for vault is incomplete: it lacks the hidden scenarios, which are worth 20 of"));
        Assert.That(At("bundles/vault/INCOMPLETE.txt"), Does.Exist);
    }

    private string At(string path) => Path.Combine(_course.Path, path);

    private void AddMember(string lab, string member) =>
        _course.Write($"labs/{lab}/lab.json", $"{{ {member}," + _course.Read($"labs/{lab}/lab.json")[1..]);

    private IEnumerable<string> Given(string folder)
    {
        if (Directory.Exists(At($"{folder}/labs/echo"))) yield return "echo";
        if (_course.Read($"{folder}/{Page}").Contains("Multiply")) yield return "the hints of vault";
        if (File.Exists(At($"{folder}/{Plan}"))) yield return "the hidden scenarios of vault";
    }

    private string HandOut(params string[] arguments)
    {
        var outcome = Run(["handout", .. arguments, .. Feed]);
        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        return outcome.Output;
    }

    private string Refusal()
    {
        var outcome = Run(["handout", "refused", .. Feed]);
        Assert.That((outcome.Status, Directory.Exists(At("refused"))), Is.EqualTo((2, false)), outcome.Output + outcome.Error);
        return outcome.Error;
    }

    private LabsProcess.Outcome Run(params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", _course.Path)], _course.Path, arguments);
}
