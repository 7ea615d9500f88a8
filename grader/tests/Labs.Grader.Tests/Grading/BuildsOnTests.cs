using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed class BuildsOnTests
{
    private const string Relay = "public sealed class Relay(Labs.Echo.IEcho echo) : Labs.Relay.IRelay { public string Pass(string text) => echo.Say(text); }";
    private const string Parrot = "public sealed class Parrot(Labs.Framework.INode node) : Labs.Echo.IEcho { public string Say(string text) => node.Id == 0 ? \"no\" : \"\"; }";

    [Test]
    public void An_upper_lab_runs_on_the_submissions_own_solution_of_the_lower_lab()
    {
        using var folder = Submission(Relay, Parrot);

        var own = LabsProcess.RunIn(folder.Path, "grade", "relay", "--submission", "theirs");
        var reference = LabsProcess.RunIn(folder.Path, "grade", "relay", "--submission", "theirs", "--with-reference", "echo");

        Assert.That((own.Status, own.Error), Is.EqualTo((1, "")));
        Assert.That(own.Output, Does.Contain("safety: the relay passed on 'no' for 'hello'"));
        Assert.That((reference.Status, reference.Error), Is.EqualTo((0, "")), reference.Output);
    }

    [Test]
    [Category("Thorough")]
    public void The_suggested_replay_command_uses_the_same_reference_solutions()
    {
        const string Mute = "public sealed class Mute(Labs.Echo.IEcho echo) : Labs.Relay.IRelay { public string Pass(string text) => echo.Say(\"\"); }";
        using var folder = Submission(Mute, Parrot);

        var graded = LabsProcess.RunIn(folder.Path, "grade", "relay", "--submission", "theirs", "--with-reference", "echo");

        Assert.That(graded.Output, Does.Match("replay relay --scenario .* --submission theirs --with-reference echo\n"));
    }

    [Test]
    public void A_missing_solution_of_the_lower_lab_is_reported_with_a_fix()
    {
        using var folder = Submission(Relay, echo: null);

        var outcome = LabsProcess.RunIn(folder.Path, "grade", "relay", "--submission", "theirs");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith("labs: relay builds on echo: "));
        Assert.That(outcome.Error, Does.Contain("--with-reference echo uses the reference solution instead"));
        Assert.That(outcome.Error, Does.EndWith("--with-model echo runs the scenarios without it\n"));
    }

    [Test]
    [Category("Thorough")]
    public void A_missing_type_affects_only_the_scenarios_that_need_it()
    {
        using var folder = Submission("public sealed class Relay;", Parrot);

        var outcome = LabsProcess.RunIn(folder.Path, "grade", "relay", "--submission", "theirs");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.Contain(
            "A relay passes on an echo (part A)\n  No public class implements IRelay;\n  write `public sealed class Relay : IRelay`. Part A needs it.\n"));
        Assert.That(outcome.Output, Does.Contain("relay, theirs: 1 of 3 points; "));
    }

    [TestCase("echo", "relay", "echo builds on no other lab; remove --with-reference relay")]
    [TestCase("relay", "ecko", "relay does not build on 'ecko'; did you mean 'echo'?")]
    public void A_reference_solution_of_an_unrelated_lab_is_refused(string lab, string reference, string expected)
    {
        var outcome = LabsProcess.Run("grade", lab, "--with-reference", reference);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((2, $"labs: {expected}\n")));
    }

    [Test]
    [Category("Long")]
    public void A_missing_or_broken_reference_solution_is_not_the_students_fault()
    {
        using var root = Submission(Relay, echo: null);
        foreach (string lab in (string[])["relay", "echo"])
        {
            string folder = Directory.CreateDirectory(Path.Combine(root.Path, "labs", lab)).FullName;
            File.Copy(Path.Combine(LabsProcess.Root, "labs", lab, "lab.json"), Path.Combine(folder, "lab.json"));
        }

        var catalog = new LabCatalog(root.Path);
        var choice = new SubmissionChoice(catalog, Path.Combine(root.Path, "theirs"), WithReference: ["echo"]);
        var builder = new CompileJobBuilder(choice, "relay", new LabCatalog(LabsProcess.Root).LoadSuite("relay").Files.Contracts);

        Assert.That(
            () => choice.CheckReferences(catalog.LabOf("relay")),
            Throws.TypeOf<InputException>().With.Message.StartsWith("there is no reference solution of echo "));
        Directory.CreateDirectory(Path.Combine(root.Path, "solutions-private/echo/src"));
        root.Write("solutions-private/echo/src/Echo.cs", "class Broken {");
        Assert.That(
            () => CompilePipeline.Run(builder.Build().Job),
            Throws.TypeOf<GraderException>().With.Message.StartsWith("the reference solution of echo can't be used: it does not compile:"));
    }

    [Test]
    public void A_copy_of_the_reference_solutions_is_never_used_instead_of_them()
    {
        using var root = new ScratchFolder();
        foreach (string name in (string[])["solutions-a", "solutions-b"]) Directory.CreateDirectory(Path.Combine(root.Path, name));

        Assert.That(() => new LabCatalog(root.Path).SolutionsFolder, Throws.TypeOf<GraderException>());
    }

    [Test]
    [Category("Thorough")]
    public void A_verification_without_the_reference_solutions_names_the_option()
    {
        using var folder = Submission(Relay, Parrot);
        string[] grade = ["grade", "relay", "--submission", "theirs"];
        LabsProcess.RunIn(folder.Path, [.. grade, "--with-reference", "echo", "--trials", "1", "--json", "result.json"]);

        var outcome = LabsProcess.RunIn(folder.Path, [.. grade, "--verify", "result.json"]);

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("submissionHash: ").And.Contain("--with-reference"));
    }

    [Test]
    public void The_rules_also_apply_to_the_lower_lab()
    {
        using var folder = Submission(Relay, Parrot.Replace("node.Id == 0", "node.Id == Environment.TickCount", StringComparison.Ordinal));

        var own = LabsProcess.RunIn(folder.Path, "check", "relay", "--submission", "theirs");

        Assert.That(own.Status, Is.EqualTo(2));
        Assert.That(own.Output + own.Error, Does.Contain("echo/src/Echo.cs:1:"));
    }

    private static ScratchFolder Submission(string relay, string? echo)
    {
        var folder = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "theirs/relay/src"));
        folder.Write("theirs/relay/src/Relay.cs", relay);
        if (echo is null) return folder;
        Directory.CreateDirectory(Path.Combine(folder.Path, "theirs/echo/src"));
        folder.Write("theirs/echo/src/Echo.cs", echo);
        return folder;
    }
}
