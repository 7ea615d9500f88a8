using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks that a fault of the machine is never reported as the student's.</summary>
[Category("Thorough")]
[Platform("Linux")]
public sealed class MachineFaultTests
{
    private static readonly string[] Grade = ["grade", "echo", "--part", "A", "--trials", "1", "--submission", EchoSubmission.Name];

    [Test]
    [Category("Long")]
    public void A_child_that_cannot_start_gives_status_3_with_its_output_and_no_result()
    {
        using var submission = EchoSubmission.Saying("return text;");
        using var program = new ProgramCopy();
        using var cache = new ScratchFolder();
        string[] run = ["run", "echo", "--submission", EchoSubmission.Name];
        // With the compiler's answers in the cache, the workers and the servers are the first children.
        program.Variables["LABS_CACHE"] = cache.Path;
        foreach (string[] command in (string[][])[Grade, run])
            LabsProcess.RunWith([("LABS_CACHE", cache.Path)], submission.Folder, command);
        program.BreakChildren();

        var worker = program.Run(submission.Folder, [.. Grade, "--json", "result.json"]);
        var server = program.Run(submission.Folder, run);
        submission.Write("echo/src/More.cs", "class More;");
        var compiler = program.Run(submission.Folder, [.. Grade, "--json", "result.json"]);

        AssertCannotStart(worker, "the worker");
        AssertCannotStart(server, "(server [0-9]|a client)");
        AssertCannotStart(compiler, "the compiler");
        Assert.That(Path.Combine(submission.Folder, "result.json"), Does.Not.Exist);
    }

    [Test]
    public void A_class_gets_no_points_from_children_that_cannot_start_and_its_archives_are_opened_only_by_a_child()
    {
        using var students = new EchoClass();
        students.Add("ann", "return text;");
        using var program = new ProgramCopy();
        program.BreakChildren();

        var folder = program.Run(students.Folder, "batch", "echo", "class", "--out", "out", "--trials", "1");
        Directory.CreateDirectory(students.PathOf("packed"));
        ZipFile.CreateFromDirectory(students.PathOf("class/ann"), students.PathOf("packed/ann.zip"));
        var archive = program.Run(students.Folder, "batch", "echo", "packed", "--dry-run");

        AssertCannotStart(folder, "ann: the compiler");
        AssertCannotStart(archive, "the process that unpacks archives");
        Assert.That(Directory.GetFiles(students.PathOf("out"), "result.json", SearchOption.AllDirectories), Is.Empty);
    }

    [Test]
    public void A_library_that_cannot_be_loaded_does_not_make_an_archive_damaged()
    {
        using var folder = new ScratchFolder();
        File.WriteAllBytes(Path.Combine(folder.Path, "ann.7z"), [.. "7z"u8, 0xBC, 0xAF, 0x27, 0x1C]);
        using var program = new ProgramCopy();
        File.WriteAllText(program.PathOf("SharpCompress.dll"), "not an assembly");

        var outcome = program.Run(folder.Path, "check", "echo", "--submission", "ann.7z");

        Assert.That(outcome.Status, Is.EqualTo(3), outcome.Error);
        Assert.That(outcome.Error, Does.Contain("This is not the submission's fault").And.Contain("SharpCompress"));
    }

    [Test]
    public void A_library_that_is_missing_when_a_submission_first_needs_it_costs_no_points()
    {
        using var submission = EchoSubmission.Saying(
            "node.Persister.Save(new Heard(text)); return text;", "public sealed record Heard(string Text);");
        using var program = new ProgramCopy();
        File.Delete(program.PathOf("MessagePack.dll"));

        var outcome = program.Run(submission.Folder, Grade);

        Assert.That(outcome.Status, Is.EqualTo(3), outcome.Output + outcome.Error);
        Assert.That(outcome.Error, Does.Contain("the worker can't work on this machine").And.Contain("MessagePack"));
    }

    [Test]
    [Category("Long")]
    public void A_grade_works_without_temporary_files_and_if_the_sandbox_would_hide_the_program_from_itself()
    {
        using var submission = EchoSubmission.Saying("return text;");
        using var program = new ProgramCopy();
        // As in a shared folder of Docker Desktop, the program's folder opens, but a file in it doesn't.
        string elsewhere = Path.Combine(submission.Folder, "Labs.Testing.dll");
        File.Move(program.PathOf("Labs.Testing.dll"), elsewhere);
        File.CreateSymbolicLink(program.PathOf("Labs.Testing.dll"), elsewhere);
        program.Variables["TMPDIR"] = Path.Combine(submission.Folder, "gone");

        var outcome = program.Run(submission.Folder, Grade);
        var run = program.Run(submission.Folder, "run", "echo", "--submission", EchoSubmission.Name);

        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        Assert.That(outcome.Output, Does.Match("This system lacks parts of the sandbox: .*reads"));
        Assert.That(run.Status, Is.EqualTo(3));
        Assert.That(run.Error, Does.StartWith("labs: the folder for temporary files").And.EndWith("set TMPDIR to another folder\n"));
    }

    private static void AssertCannotStart(LabsProcess.Outcome outcome, string name)
    {
        Assert.That(outcome.Status, Is.EqualTo(3), outcome.Error);
        Assert.That(outcome.Error, Does.Match($"{name} can't start on this machine").And.Contain("version '99.0."));
    }
}
