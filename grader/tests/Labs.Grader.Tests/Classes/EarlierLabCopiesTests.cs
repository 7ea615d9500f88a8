using Labs.Grader.Tests.Terms;

namespace Labs.Grader.Tests;

/// <summary>Checks that <c>labs copies</c> also compares the files of an earlier lab on which a lab is graded.</summary>
public sealed class EarlierLabCopiesTests
{
    [Test]
    public void A_copy_of_the_earlier_lab_has_a_list_of_its_own()
    {
        using var course = ClassOf("ana", "bo", "cy", "di");
        foreach (string name in (string[])["ana", "bo"]) course.Add(name, CopiesTests.Loop);
        course.Add("cy", "return text;");

        var outcome = LabsProcess.RunIn(course.Folder, "copies", "relay", "class", "--out", "copies");

        string[] lists = course.Read("copies/index.html").Split("<h2>The earlier lab echo</h2>");
        Assert.That(outcome.Output, Does.StartWith("Submissions compared: 4. Pairs to look at: 1,"), outcome.Error);
        Assert.That(lists[0], Does.Contain("No pair shares enough code"));
        Assert.That(lists[1], Does.Contain(">ana and bo</a>"));
        Assert.That(new[] { lists[1], outcome.Output }, Has.All.Contain("no readable files of their own for echo: di."));
        Assert.That(course.Read("copies/pair-1.html"), Does.Contain("ana: echo/src/Theirs.cs").And.Not.Contain("RelayServer"));
    }

    [Test]
    [Category("Thorough")]
    public void The_earlier_labs_reference_solution_counts_only_with_the_command_that_the_page_gives()
    {
        using var folder = GradedClass();

        var outcome = Run(folder, "copies out --out copies");
        var ofRaft = Run(folder, "copies raft out --out copies-raft");

        Assert.That(outcome.Output, Does.Contain("Pairs to look at: 0,"), outcome.Error);
        Assert.That(new[] { outcome.Output, folder.Read("copies/index.html") }, Has.All.Contain("labs copies raft out --out copies-raft"));
        Assert.That(folder.Read("copies-raft/index.html"), Does.Contain(">ana and the reference solution</a>"), ofRaft.Error);
    }

    [Test]
    [Category("Thorough")]
    public void Files_that_were_not_graded_are_not_compared()
    {
        using var folder = GradedClass("--with-reference", "raft");

        var outcome = Run(folder, "copies out --out copies");
        var ofRaft = Run(folder, "copies raft out --out copies-raft");

        Assert.That(new[] { outcome.Output, folder.Read("copies/index.html") }, Has.All.Contain("not graded on files of their own"));
        Assert.That(ofRaft.Error, Does.Contain("not compared: ana: it was graded without any files of its own for raft"));
    }

    private static LabsProcess.Outcome Run(ScratchFolder folder, string command) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, command.Split(' '));

    private static EchoClass ClassOf(params string[] names)
    {
        var course = new EchoClass();
        foreach (string name in names)
            OutputFile.WriteAll(course.PathOf($"class/{name}"), [SourceFile.OfText("labs/relay/src/RelayServer.cs", $"// {name}")]);
        return course;
    }

    // Both students have the reference solution of raft.
    private static ScratchFolder GradedClass(params string[] options)
    {
        var folder = new ScratchFolder();
        foreach (string name in (string[])["ana", "bo"])
        {
            folder.Write($"class/{name}/labs/kv-raft/src/Clerk.cs", $"// {name}");
            foreach (string file in Folders.FilesIn(Path.Combine(Releases.Root, "solutions-private", "raft", "src"), "*.cs"))
                folder.Write($"class/{name}/labs/raft/src/{Path.GetFileName(file)}", File.ReadAllText(file));
        }

        TermRun.Run(folder, ["batch", "kv-raft", "class", "--out", "out", "--part", "A", .. options], graded: []);
        return folder;
    }
}
