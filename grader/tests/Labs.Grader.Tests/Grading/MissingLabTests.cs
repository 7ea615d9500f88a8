using Labs.Grader.Grading;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that a finished lab isn't called unwritten if the missing code belongs to a lab on which it builds.</summary>
public sealed class MissingLabTests
{
    private const string Relay =
        "public sealed class Relay(Labs.Echo.IEcho echo) : Labs.Relay.IRelay { public string Pass(string text) => echo.Say(text); }";

    private const string Echo =
        "public sealed class Parrot(Labs.Framework.INode node) : Labs.Echo.IEcho { public string Say(string text) => BODY; }";

    private const string Unwritten = "throw new NotImplementedException()";

    [TestCase(Echo)]
    [TestCase("public sealed class Nothing;")]
    public void A_grade_and_the_status_name_the_lower_lab_and_its_model(string echo)
    {
        using var course = Course(Relay, echo);

        string graded = Grade(course, "--json", "result.json", "--markdown", "summary.md");
        course.Write(".labs/relay/part-A.json", File.ReadAllText(course.PathOf("result.json")));

        using var scope = Assert.EnterMultipleScope();
        Assert.That(graded, Does.Contain("0 of 2  blocked by unfinished echo\n").And.Contain("labs/echo/README.md"));
        Assert.That(graded, Does.Match("to go on without your echo: .* --with-model echo"));
        Assert.That(File.ReadAllText(course.PathOf("summary.md")), Does.Contain("blocked by unfinished echo"));
        Assert.That(course.Run("status", "relay").Output, Does.Contain("0 of 2, blocked by unfinished echo\n")
            .And.Contain("  or, on the model of echo: ./lab watch relay --with-model echo --part A\n"));
    }

    [Test]
    public void The_own_missing_code_of_a_lab_is_not_blamed_on_the_lower_lab()
    {
        using var course = Course(Relay.Replace("echo.Say(text)", Unwritten, StringComparison.Ordinal), Echo);

        Assert.That(Grade(course), Does.Contain("0 of 2  not written yet\n").And.Not.Contain("blocked").And.Not.Contain("--with-model"));
    }

    [Test]
    public void The_status_names_the_lab_that_watch_has_missed()
    {
        using var course = Course(Relay, Echo);
        var catalog = new LabCatalog(course.Root);
        string hash = SourcesToCompile.HashOf(new SubmissionChoice(catalog, null, []), catalog.LabOf("relay"));

        new WatchRecords(catalog, "relay").Store("A", hash, WatchOutcome.Unwritten, "A_relay_passes_on_an_echo", missingLab: "echo");

        string status = course.Run("status", "relay").Output;
        Assert.That(status, Does.Contain("blocked by unfinished echo in watch\n").And.Contain("--with-model"));
    }

    [TestCase("raft", true)]
    [TestCase("kv-raft", false)]
    [Category("Thorough")]
    public void Dotnet_test_and_the_status_name_the_one_of_two_lower_labs_that_is_a_skeleton(string skeleton, bool hasModel)
    {
        using var folder = SolutionsExcept(skeleton);
        var built = BuiltLab.All.Single(one => one.Name == "shard-kv");

        string tested = new StudentsTestRun(built.Lab, folder.Path, model: null).Run(built.Lab.Scenarios[0].Name, seed: "0x1", trials: 1);
        string status = LabsProcess.RunWith([("LABS_ROOT", folder.Path)], folder.Path, "status", "shard-kv").Output;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(tested, Does.Contain($"part A: blocked by unfinished {skeleton}").And.Contain($"this code of the lab {skeleton},"));
        Assert.That(status, Does.Contain($"dotnet test: blocked by unfinished {skeleton}"));
        string command = "dotnet test labs/shard-kv/tests -p:WithModel=raft --filter TestCategory=A";
        Assert.That((string[])[tested, status], hasModel ? Is.All.Contains(command) : Has.None.Contains("WithModel"));
    }

    [Test]
    [Category("Thorough")]
    public void An_optional_part_that_needs_an_optional_part_of_the_lower_lab_names_that_lab()
    {
        using var folder = SolutionsExcept(skeleton: "raft");
        string[] grade = ["grade", "kv-raft", "--submission", "labs", "--trials", "1", "--part", "A,D"];

        var outcome = LabsProcess.RunWith([("LABS_ROOT", BuiltLab.RootFolder)], folder.Path, grade);

        Assert.That(outcome.Output, Does.Contain("Part D is optional, and blocked by unfinished raft."));
    }

    [Test]
    [Category("Thorough")]
    public void The_file_that_the_manual_gives_for_editors_chooses_the_model_in_a_build_without_options()
    {
        using var folder = SolutionsExcept(skeleton: "raft");
        string labs = Path.Combine(BuiltLab.RootFolder, "labs");
        string tests = Directory.CreateDirectory(Path.Combine(folder.Path, "labs", "kv-raft", "tests")).FullName;
        folder.Write("Directory.Build.props", $"""<Project><Import Project="{labs}/Directory.Build.props" /></Project>""");
        folder.Write("labs/kv-raft/tests/Tests.csproj", """<Project Sdk="Microsoft.NET.Sdk" />""");
        string page = File.ReadAllText(Path.Combine(labs, "REFERENCE.md"));
        folder.Write("labs/kv-raft/Directory.Build.props", page.Split("```xml")[1].Split("```")[0]);

        Assert.That(Dotnet.Run(tests, ["msbuild", "-getProperty:OnModelOf", "-getResultOutputFile:models.txt"]), Is.Null);

        Assert.That(File.ReadAllText(Path.Combine(tests, "models.txt")).Trim(), Is.EqualTo("raft"));
    }

    private static ScratchFolder SolutionsExcept(string skeleton)
    {
        var folder = new ScratchFolder();
        foreach (string lab in (string[])["raft", "kv-raft", "shard-kv"])
        {
            string sources = Path.Combine(BuiltLab.RootFolder, lab == skeleton ? "labs" : "solutions-private", lab, "src");
            string target = Directory.CreateDirectory(Path.Combine(folder.Path, "labs", lab, "src")).FullName;
            foreach (string file in Directory.GetFiles(sources, "*.cs"))
                File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
            File.Copy(Path.Combine(BuiltLab.RootFolder, "labs", lab, "lab.json"), Path.Combine(target, "..", "lab.json"));
        }

        return folder;
    }

    private static KeeperCourse Course(string relay, string echo)
    {
        var course = new KeeperCourse();
        foreach (string file in (string[])["labs/echo/lab.json", "labs/relay/lab.json"])
            course.Write(file, File.ReadAllText(Path.Combine(LabsProcess.Root, file)));
        course.Write("labs/relay/src/Relay.cs", relay);
        course.Write("labs/echo/src/Parrot.cs", echo.Replace("BODY", Unwritten, StringComparison.Ordinal));
        return course;
    }

    private static string Grade(KeeperCourse course, params string[] options) =>
        LabsProcess.RunIn(course.Root, ["grade", "relay", "--part", "A", "--submission", course.PathOf("labs"), .. options]).Output;
}
