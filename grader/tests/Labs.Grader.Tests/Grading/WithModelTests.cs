using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

public sealed class WithModelTests
{
    private const string Relay = "public sealed class Relay(Labs.Echo.IEcho echo) : Labs.Relay.IRelay { public string Pass(string text) => echo.Say(text); }";
    private const string Parrot = "public sealed class Parrot(Labs.Framework.INode node) : Labs.Echo.IEcho { public string Say(string text) => node.Id == 0 ? \"no\" : \"\"; }";

    private static readonly string[] Grade = ["grade", "relay", "--submission", "theirs"];

    [Test]
    public void A_failure_on_the_own_lower_lab_suggests_a_command_that_passes_on_the_model()
    {
        using var folder = Submission(Relay, Parrot);

        var own = LabsProcess.RunIn(folder.Path, Grade);
        string command = own.Output.Split('\n').Single(line => line.Contains("the bug may be in your echo", StringComparison.Ordinal));
        var model = LabsProcess.RunIn(folder.Path, [.. command.Split(' ').SkipWhile(word => word != "grade")]);

        Assert.That((own.Status, model.Status, model.Error), Is.EqualTo((1, 0, "")), model.Output);
        Assert.That(model.Output, Does.Contain("relay, theirs, on the model of echo: 2 of 2 points"));
    }

    [Test]
    public void The_suggested_command_runs_an_own_test_too()
    {
        using var folder = Submission(Relay, Parrot);
        foreach (string lab in new[] { "echo", "relay" })
        {
            FixtureLab.Copy(lab, folder.Path, "api", "tests");
            folder.Write($"labs/{lab}/lab.json", File.ReadAllText(Path.Combine(LabsProcess.Root, "labs", lab, "lab.json")));
        }

        Directory.CreateDirectory(Path.Combine(folder.Path, "labs/relay/my-tests"));
        folder.Write("labs/relay/my-tests/Mine.cs", """
            public class Mine
            {
                [Scenario(Part = "A", Servers = 1, Trials = 1)]
                public async Task Greets(Labs.Relay.Tests.RelayCluster relay) => Expect.Safety(await relay.PassAsync("hi") == "hi", "no");
            }
            """);

        var own = LabsProcess.RunWith([("LABS_ROOT", folder.Path)], folder.Path, [.. Grade, "--mine"]);
        Assert.That(own.Status, Is.EqualTo(1), own.Error);
        string command = own.Output.Split('\n').Single(line => line.Contains("the bug may be in your echo", StringComparison.Ordinal));
        string[] arguments = [.. command.Split(' ').SkipWhile(word => word != "grade")];
        var model = LabsProcess.RunWith([("LABS_ROOT", folder.Path)], folder.Path, arguments);

        Assert.That((model.Status, model.Error), Is.EqualTo((0, "")), model.Output);
    }

    [Test]
    public void A_result_names_the_model_and_gives_no_points_for_a_scenario_that_cannot_run_on_it()
    {
        using var folder = Submission(Relay, "this does not compile");

        var graded = LabsProcess.RunIn(folder.Path, [.. Grade, "--with-model", "echo", "--json", "result.json"]);
        var verified = LabsProcess.RunIn(folder.Path, [.. Grade, "--verify", "result.json"]);

        var result = ResultReader.Read(File.ReadAllBytes(Path.Combine(folder.Path, "result.json")));
        Assert.That((result.Score, result.MaxScore, result.Models.Single()), Is.EqualTo((2, 3, "echo")));
        Assert.That(graded.Output, Does.Contain("so it can't run on the model").And.Not.Contain("the bug may be in your"));
        Assert.That(verified.Output, Does.Contain("Verified: "), verified.Error);
        LabResult[] shares = [result with { Shard = "1/2" }, result with { Shard = "2/2", Models = [] }];
        Assert.That(() => ResultShards.Merge(shares), Throws.TypeOf<FormatException>().With.Message.Contains("--with-model"));
    }

    [Test]
    [Category("Thorough")]
    public void The_commands_of_a_failure_repeat_it_on_the_model()
    {
        using var folder = Submission(Relay.Replace("Say(text)", "Say(\"x\")", StringComparison.Ordinal), echo: null);

        var graded = LabsProcess.RunIn(folder.Path, [.. Grade, "--with-model", "echo", "--part", "A"]);
        string command = graded.Output.Split('\n').First(line => line.Contains(" replay relay ", StringComparison.Ordinal));
        var replayed = LabsProcess.RunIn(folder.Path, [.. command.Split(' ').SkipWhile(word => word != "replay")]);

        Assert.That(command, Does.EndWith("--with-model echo"));
        Assert.That(replayed.Output, Does.Contain("the relay passed on 'x' for 'hello'"), replayed.Error);
    }

    // With this seed, a leader wins a later term after the step that submits a command, but before it gets that command.
    [Test]
    [Category("Thorough")]
    public void A_caller_may_wait_in_the_term_in_which_its_command_was_proposed()
    {
        var lab = BuiltLab.All.Single(one => one.Name == "kv-raft");

        var result = TrialRunner.Run(lab.Suite.Find("Search_in_the_state_machine")!, lab.Subject.WithModels(["raft"]), 0x63da54a76271671c);

        Assert.That(result.Run.Calls, Is.Zero, "the model sends no requests");
        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Reason);
    }

    [TestCase(null, "", "echo")]
    [TestCase(null, "echo", "")]
    [TestCase("", "", "")]
    public void The_default_of_a_course_counts_unless_an_option_overrides_it(string? given, string reference, string expected)
    {
        var lab = new LabCatalog(LabsProcess.Root).LabOf("relay") with { WithModel = ["echo"] };

        var models = ModelChoice.Choose(lab, given is null ? null : Names(given), Names(reference));

        Assert.That(models, Is.EqualTo(Names(expected)));
        static string[] Names(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries);
    }

    [TestCase("echo --with-model relay", "echo has no model of another lab; remove --with-model relay")]
    [TestCase("relay --with-model ecko", "relay has no model of 'ecko'; did you mean 'echo'?")]
    [TestCase("relay --with-model echo --with-reference echo", "--with-model and --with-reference both replace echo; remove one of them")]
    public void A_model_that_cannot_be_used_is_refused(string arguments, string expected)
    {
        var outcome = LabsProcess.Run(["grade", .. arguments.Split(' ')]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((2, $"labs: {expected}\n")));
    }

    [Test]
    public void A_default_must_be_one_of_the_models_of_the_lab()
    {
        string json = File.ReadAllText(Path.Combine(LabsProcess.Root, "labs/relay/lab.json"));

        Assert.That(
            () => Lab.Parse(json.Replace("\"models\"", "\"withModel\"", StringComparison.Ordinal), "lab.json"),
            Throws.TypeOf<LabException>().With.Message.EndsWith("withModel[0] is \"echo\"; write a lab that models lists, or remove it."));
    }

    private static ScratchFolder Submission(string relay, string? echo)
    {
        var folder = new ScratchFolder();
        foreach (var (lab, source) in new[] { ("relay", relay), ("echo", echo) }.Where(file => file.Item2 is not null))
        {
            Directory.CreateDirectory(Path.Combine(folder.Path, $"theirs/{lab}/src"));
            folder.Write($"theirs/{lab}/src/Server.cs", source!);
        }

        return folder;
    }
}
