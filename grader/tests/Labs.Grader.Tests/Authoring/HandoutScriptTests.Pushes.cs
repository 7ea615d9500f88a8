using System.Text;
using System.Text.Json.Nodes;

namespace Labs.Grader.Tests;

/// <content>Runs the workflow's scripts on a made-up history of pushes. A program that prints files replaces GitHub's client.</content>
public sealed partial class HandoutScriptTests
{
    private const string MarkingStep = "Mark the commit as graded";

    [Test]
    public void A_push_grades_the_changed_labs_and_those_that_build_on_them()
    {
        BeginAllLabs();

        Assert.That(Push("labs/two/src/A.cs"), Is.EqualTo("two"));
        Assert.That(_folder.Read("job-summary"), Does.StartWith("**Left out, because they have not changed:** one, upper."));
        Assert.That(Push("labs/one/src/my wörk/B.cs"), Is.EqualTo("one upper"));
        Assert.That(_folder.Read("job-output"), Is.EqualTo("labs=[\"one\",\"upper\"]\ndependents=upper\n"));
        Write("repository/labs/one/README.md", "Notes.");
        Assert.That(Push("labs/one/my-tests/Mine.cs"), Is.Empty);
        Assert.That(Push("README.md", trigger: "workflow_dispatch"), Is.EqualTo("one two upper"));
    }

    [Test]
    [Category("Long")]
    public void No_cancelled_run_forced_push_or_update_leaves_a_changed_lab_ungraded()
    {
        BeginAllLabs();

        Push("labs/two/src/A.cs", isFinished: false);
        Assert.That(Push("labs/upper/src/A.cs"), Is.EqualTo("two upper"), "after a cancelled run");
        Shell("git reset -q --hard HEAD~1 && git reflog expire --expire=now --all && git prune");
        Assert.That(Push("labs/upper/src/B.cs"), Is.EqualTo("one two upper"), "after a forced push");
        Assert.That(Push("course/suites/two/sources.sha256"), Is.EqualTo("two"), "after an update of a suite");
        Assert.That(Push("course/version"), Is.EqualTo("one two upper"), "after an update of the grader");
        FakeProgram("gh", "exit 1");
        Assert.That(Push("labs/two/src/A.cs"), Is.EqualTo("one two upper"), "without an answer from GitHub");
    }

    [TestCase("labs/one/A.cs", 1)]
    [TestCase("labs/one/Src/My wörk.cs", 1, Category = "Long")]
    [TestCase("labs/one/tests/A.cs", 1, Category = "Long")]
    [TestCase("labs/one/src/work.zip", 1, Category = "Long")]
    [TestCase("labs/onee/src/B.cs", 1, Category = "Long")]
    [TestCase("upload/labs/one/src/A.cs", 1, Category = "Long")]
    [TestCase("B.cs", 1, Category = "Long")]
    [TestCase("labs/one/src/more/B.cs", 0, Category = "Long")]
    [TestCase("labs/one/my-tests/B.cs", 0, Category = "Long")]
    [TestCase("labs/one/tests/B.cs", 0, Category = "Long")]
    [TestCase("labs/one-old/src/A.cs", 0, Category = "Long")]
    [TestCase("playground/Program.cs", 0, Category = "Long")]
    public void Work_outside_src_fails_the_job(string path, int wanted)
    {
        Write("repository/labs/one-old/lab.json", UpdateCourse.LabFile("one"));
        Write($"repository/{path}", "// work");

        var (status, output, error) = Bash("repository/.github/misplaced", Job());

        Assert.That((status, error), Is.EqualTo((wanted, "")));
        Assert.That(output, wanted == 0 ? Is.Empty : Does.StartWith("::error ").And.EndWith($" {path}\n"));
    }

    [TestCase("labs/one/unit/VersionTests.cs", "warning", 0)]
    [TestCase("labs/one.zip", "warning", 0)]
    [TestCase("old/A.cs", "warning", 0)]
    [TestCase("scratch.cs", "warning", 0)]
    [TestCase("labs/two/A.cs", "error", 1)]
    [TestCase("labs/two.zip", "error", 1)]
    public void A_file_outside_src_only_gets_a_warning_once_its_lab_is_begun(string path, string level, int wanted)
    {
        Write("repository/labs/one/src/A.cs", "// begun");
        Write($"repository/{path}", "// work");

        var (status, output, error) = Bash("repository/.github/misplaced", Job());

        Assert.That(status, Is.EqualTo(wanted), error);
        Assert.That(output, Does.StartWith($"::{level} ").And.EndWith($" {path}\n"));
    }

    [Test]
    public void The_workflow_has_the_step_that_later_runs_look_for() => Assert.That(
        File.ReadAllText(Path.Combine(Templates, "students/.github/workflows/classroom.yml")), Does.Contain($"- name: {MarkingStep}\n"));

    [Test]
    public void The_reporter_is_the_last_step_and_its_failure_does_not_fail_the_job()
    {
        string last = File.ReadAllText(Path.Combine(Templates, "students/.github/workflows/classroom.yml")).Split("\n      - ")[^1];

        Assert.That(last, Does.Contain("autograding-grading-reporter@").And.Contain("\n        continue-on-error: true\n"));
    }

    [TestCase("push", "3\n1\n")]
    [TestCase("workflow_dispatch", "all\nall\n")]
    public void One_job_grades_several_labs_and_only_a_push_gets_fewer_trials(string trigger, string trials)
    {
        string tests = Convert.ToBase64String("""{"tests":[{"name":"a","status":"pass","score":2,"max_score":2}]}"""u8);
        Write("repository/labs/course.json", """{ "trialsOnPush": 3 }""");
        FakeDotnet($"echo ${{trials:-all}}; echo points > \"$markdown\"; echo {tests} > \"$classroom\"; ! mkdir first 2> /dev/null");

        var run = Bash("repository/.github/grade one two", [.. Job(), ("GITHUB_EVENT_NAME", trigger), ("DEPENDENTS", "two")]);

        Assert.That(run, Is.EqualTo((1, trials, "")), "only the first lab loses points");
        Assert.That(_folder.Read("job-output"), Is.EqualTo("runners=S1,S2\nfinished=true\n"));
        Assert.That(_folder.Read("job-summary").Contains("a short grade of one"), Is.EqualTo(trigger == "push"));
    }

    [TestCase("one", "^\n$")]
    [TestCase("one two", "^750\n750\n$")]
    [TestCase("a b c d e", "^4..\n[56]..\n750\n750\n750\n$")]
    public void The_labs_of_one_job_share_its_time(string labs, string limits)
    {
        FakeProgram("dotnet", "if [[ $* == *--total-time-limit* ]]; then echo \"${*: -1}\"; else echo; fi");

        var (_, output, _) = Bash($"repository/.github/grade {labs}", Job());

        Assert.That(output, Does.Match(limits));
    }

    [Test]
    public void Long_reports_keep_the_summary_below_the_limit_of_GitHub()
    {
        FakeDotnet("{ echo '# 0 points'; seq 120000; } > \"$markdown\"");

        Bash("repository/.github/grade one two", Job());

        Assert.That(_folder.Read("job-summary"), Has.Length.LessThan(1_000_000).And.Contain("\n120000\n"));
        Assert.That(_folder.Read("job-summary"), Does.Contain("# 0 points\n\nThe report is too long for this page."));
    }

    private void BeginAllLabs()
    {
        FakeProgram("gh", $"run=${{2%/jobs}}; [[ $2 == */jobs ]] || run=all; cat '{At("api")}'/\"${{run##*/}}\"");
        Write("api/all", """{ "workflow_runs": [] }""");
        foreach (string lab in (string[])["one", "two", "upper"]) Write($"repository/labs/{lab}/src/A.cs", "// begun");
        const string Upper = "{ \"title\": \"a // b\", // \"two\"\r\n\"buildsOn\": [\r\n\"one\", \"two\",], \"withModel\": [\"two\"] }";
        File.WriteAllText(At("repository/labs/upper/lab.json"), Upper, Encoding.Unicode);
        Assert.That(Push("README.md"), Is.EqualTo("one two upper"), "the first push");
    }

    // Changes a file, and returns the labs that the run would grade.
    private string Push(string path, bool isFinished = true, string trigger = "push")
    {
        var history = JsonNode.Parse(_folder.Read("api/all"))!;
        var runs = history["workflow_runs"]!.AsArray();
        int id = runs.Count + 1;
        Write($"repository/{path}", $"// push {id}");
        Commit();
        Write("event.json", $$"""{ "before": "{{runs.FirstOrDefault()?["head_sha"] ?? new string('0', 40)}}" }""");
        Write("job-summary", "");
        Write("job-output", "");

        string output = Shell(
            "LAST_GRADED=$(bash .github/last-graded) bash .github/begun",
            [
                .. Job(), ("GITHUB_EVENT_NAME", trigger), ("GITHUB_EVENT_PATH", At("event.json")), ("GITHUB_REF_NAME", "main"),
                ("GITHUB_REPOSITORY", "class/student"),
            ]);

        runs.Insert(0, new JsonObject { ["id"] = id, ["head_branch"] = "main", ["head_sha"] = Shell("git rev-parse HEAD") });
        Write("api/all", history.ToJsonString());
        string conclusion = isFinished ? "success" : "skipped";
        Write($"api/{id}", $$"""{ "jobs": [{ "steps": [{ "name": "{{MarkingStep}}", "conclusion": "{{conclusion}}" }] }] }""");
        return string.Join(' ', JsonNode.Parse(output["labs=".Length..])!.AsArray().GetValues<string>());
    }

    private string Shell(string command, params (string, string)[] environment)
    {
        var (status, output, error) = Run("bash", ["-c", $"cd repository && {command}"], environment);
        Assert.That((status, error), Is.EqualTo((0, "")));
        return output.Trim();
    }
}
