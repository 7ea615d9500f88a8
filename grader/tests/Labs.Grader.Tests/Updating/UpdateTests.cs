using System.Runtime.Versioning;
using Labs.Grader.Updating;
using static Labs.Grader.Tests.UpdateCourse;

namespace Labs.Grader.Tests;

/// <summary>Tests what <c>labs update</c> does with each kind of file.</summary>
[TestFixture]
internal sealed class UpdateTests
{
    private const string Server = "labs/a/src/Server.cs";
    private const string Reply = "labs/a/src/Reply.cs";
    private const string Suite = "labs/a/tests/Suite.cs";
    private const string NewServer = "class Server\n{\n    void Get(int key);\n}\n";

    private UpdateCourse _course = null!;

    private SortedDictionary<string, string> Files => Snapshot(_course.Repository);

    [SetUp]
    public void HandOutFirstRelease() => _course = new UpdateCourse();

    [TearDown]
    public void DeleteFolder() => _course.Dispose();

    [Test]
    public void An_untouched_repository_becomes_the_new_handout()
    {
        string handout = _course.Release(
            3, (Server, NewServer), (Reply, null), (Suite, "fixed"), ("labs/b/lab.json", LabFile("b")), ("labs/b/src/B.cs", "b"));

        string output = _course.Update(handout);

        Assert.That(Files, Is.EqualTo(Snapshot(handout)));
        Assert.That(output, Does.Contain("New labs: b").And.Contain("News 2.").And.Contain("News 3.").And.Not.Contain("Welcome"));
        Assert.That(_course.Update(handout), Does.Match(@"^You already have release 3 \(\w+\) of Systems\.\n$"));
    }

    [Test]
    public void Only_an_update_of_the_workflow_says_what_a_push_then_needs()
    {
        Assert.That(_course.Update(_course.Release(2, (Suite, "fixed"))), Does.Not.Contain("workflow"));
        Assert.That(_course.Update(_course.Release(3, (".github/workflows/classroom.yml", "new"))), Does.Contain("the scope 'workflow'"));
    }

    [Test]
    public void A_students_own_settings_stay_and_do_not_block_an_update([Values(".runsettings", ".vscode/settings.json")] string path)
    {
        _course.Edit((path, "mine"));

        _course.Update(_course.Release(2, (path, "the course's")));

        Assert.That(File.ReadAllText(_course.In(path)), Is.EqualTo("mine"));
    }

    [Test]
    public void Edited_and_added_files_stay_and_the_report_shows_the_change_of_the_skeleton()
    {
        (string, string?)[] work = [(Server, "\uFEFFmine\r\n"), ("labs/a/my-tests/Mine.cs", "my test"), ("labs/a/tests/Extra.cs", "extra")];
        _course.Edit(work);
        string handout = _course.Release(2, (Server, NewServer), ("labs/a/my-tests/Mine.cs", "example"));

        string output = _course.Update(handout);

        Assert.That(work.Select(file => (file.Item1, Files[file.Item1])), Is.EqualTo(work));
        Assert.That(output, Does.Contain($"{Server} stays as it is").And.Contain("-    void Get();\n+    void Get(int key);\n"));
        var state = Snapshot(_course.In(RepositoryState.StateFolder));
        Assert.That(state.Single(file => file.Key.EndsWith("skeleton/" + Server, StringComparison.Ordinal)).Value, Is.EqualTo(NewServer));
        Assert.That(_course.Update(_course.Release(3, (Server, NewServer))), Does.Not.Contain(Server), "a change is shown once");
        Assert.That(Files[Server], Is.EqualTo("\uFEFFmine\r\n"));
    }

    [Test]
    public void A_dry_run_has_the_same_report_and_writes_nothing()
    {
        _course.Edit((Server, "mine"), (Suite, "mine"));
        string handout = _course.Release(2, (Server, NewServer), (Suite, "fixed"));
        var before = Snapshot(_course.Repository, withState: true);

        string[] parts = _course.Update(handout, "--dry-run").Split("This was a dry run");

        Assert.That(Snapshot(_course.Repository, withState: true), Is.EqualTo(before));
        Assert.That(_course.Update(handout).ReplaceLineEndings(), Does.StartWith(parts[0].ReplaceLineEndings()));
    }

    [Test]
    public void Line_ends_and_a_byte_order_mark_are_not_edits()
    {
        _course.Edit((Server, "\uFEFF" + First[Server].ReplaceLineEndings("\r\n")), (Suite, First[Suite].ReplaceLineEndings("\r\n")));
        string handout = _course.Release(2, (Server, NewServer), (Suite, "fixed"));

        _course.Update(handout);

        Assert.That(Files, Is.EqualTo(Snapshot(handout)));
        Assert.That(_course.Copies(""), Is.Empty);
    }

    [Test]
    public void A_deleted_or_renamed_skeleton_does_not_come_back_but_a_file_of_the_course_does()
    {
        _course.Edit((Server, null), ("labs/a/src/MyServer.cs", "mine"), (Reply, null), (Suite, null));

        string output = _course.Update(_course.Release(2, (Server, NewServer)));

        Assert.That(Files.Keys, Has.None.AnyOf(Server, Reply).And.Contain(Suite));
        Assert.That(output, Does.Contain($"{Server} doesn't come back").And.Contain("+    void Get(int key);"));
    }

    [TestCase("labs/a/src/Log.cs")]
    [TestCase("labs/a/src/log.cs")]
    [TestCase("labs/a/src/Log.cs/inside.txt")]
    public void A_new_skeleton_never_takes_the_name_of_a_students_file(string own)
    {
        _course.Edit((own, "mine"));

        string output = _course.Update(_course.Release(2, ("labs/a/src/Log.cs", "class Log;\n")));

        Assert.That(Files.Where(file => file.Key.Contains("log.cs", StringComparison.OrdinalIgnoreCase))
            .Select(file => (file.Key, file.Value)),
            Is.EqualTo([(own, "mine")]));
        Assert.That(output, Does.Contain("is new in the skeleton, but you already have").And.Contain("+class Log;"));
    }

    [Test]
    public void A_skeleton_that_the_course_renames_is_not_added_beside_the_edited_file()
    {
        _course.Edit((Server, "mine"));

        string output = _course.Update(_course.Release(
            2, (Server, null), ("labs/a/src/deep/Server.cs", NewServer), (Reply, null), ("labs/a/src/Answer.cs", First[Reply])));

        Assert.That(
            Files.Keys.Where(path => path.Contains("/src/", StringComparison.Ordinal)),
            Is.EqualTo(["labs/a/src/Answer.cs", Server]));
        Assert.That(output, Does.Contain($"{Server} is now labs/a/src/deep/Server.cs"));
        Assert.That(_course.Copies(Reply), Is.EqualTo([First[Reply]]), "the student's code may need the removed file");
    }

    [Test]
    public void The_course_can_change_the_case_of_a_name_and_turn_files_into_folders()
    {
        string handout = _course.Release(
            2, (Suite, null), ("labs/a/tests/suite.cs", "fixed"), (Reply, null), ("labs/a/src/REPLY.cs", First[Reply]),
            ("README.md", null), ("README.md/index.md", "text"), ("course/packages/tool.1.nupkg", null), ("course/packages", "none"));

        _course.Update(handout);

        Assert.That(Files, Is.EqualTo(Snapshot(handout)));
    }

    [Test]
    public void An_edited_file_of_the_course_stays_until_the_course_changes_it_and_then_leaves_a_copy()
    {
        _course.Edit((Suite, "with a log"), ("README.md", "my notes"));

        Assert.That(_course.Update(_course.Release(2)), Does.Contain("This release doesn't change them"));
        Assert.That(Files[Suite], Is.EqualTo("with a log"));

        string handout = _course.Release(3, (Suite, "fixed"), ("README.md", null));
        Assert.That(_course.Update(handout), Does.Contain("keeps your versions in .labs/updates/3-"));
        _course.Edit((Suite, "with another log"));
        _course.Update(handout, "--force");
        Assert.That(Files, Is.EqualTo(Snapshot(handout)));
        Assert.That(_course.Copies(""), Is.EquivalentTo(["my notes", "with a log", "with another log"]));
    }

    [Test]
    public void A_students_file_with_the_name_of_a_new_file_of_the_course_prevents_the_update()
    {
        _course.Edit(("notes.md", "mine"));
        string handout = _course.Release(2, ("NOTES.md", "theirs"));

        Assert.That(_course.Refuse(handout), Does.Contain("notes.md is yours"));
        _course.Update(handout, "--force");
        Assert.That(Files, Is.EqualTo(Snapshot(handout)));
        Assert.That(_course.Copies("notes.md"), Is.EqualTo(["mine"]));
    }

    [Test]
    public void A_handout_with_fewer_labs_removes_only_those_that_are_not_begun()
    {
        (string, string?)[] labB = [("labs/b/lab.json", LabFile("b")), ("labs/b/src/B.cs", "b"), ("labs/b/src/C.cs", "c")];
        _course.Update(_course.Release(2, labB));
        _course.Update(_course.Release(3));
        Assert.That(Directory.Exists(_course.In("labs/b")), Is.False);

        _course.Update(_course.Release(4, labB));
        _course.Edit(("labs/b/src/B.cs", "mine"));
        Assert.That(_course.Refuse(_course.Release(5)), Does.Contain("lacks b, which you have begun"));
        _course.Update(_course.Release(5), "--force");
        Assert.That(Snapshot(_course.In("labs/b")).Values, Is.EqualTo(["mine", "c"]));
        _course.Update(_course.Release(6, labB));
        Assert.That(Files["labs/b/src/B.cs"], Is.EqualTo("mine"));
    }

    [Test]
    public void An_older_release_and_another_course_need_force()
    {
        string second = _course.Release(2), corrected = _course.Release(2, (Suite, "fixed"));
        _course.Update(second);
        _course.Update(corrected);

        Assert.That(_course.Refuse(_course.Release(1)), Does.Contain("older than your release 2"));
        Assert.That(_course.Refuse(second), Does.Contain("older than your release 2"));
        Assert.That(
            _course.Refuse(_course.Release(1, ("labs/RELEASES.md", "# Other\n## 9"))),
            Does.Contain("'Other', but yours is 'Systems'"));
        _course.Update(second, "--force");
        Assert.That(Files, Is.EqualTo(Snapshot(second)));
    }

    [TestCase(null, "it is missing")]
    [TestCase("<<<<<<< HEAD\n{", "line 1 is not valid JSON")]
    public void Without_its_manifest_a_repository_is_updated_only_by_force(string? manifest, string cause)
    {
        _course.Edit(("handout.json", manifest), (Server, "mine"));
        string handout = _course.Release(2, (Server, NewServer), (Suite, "fixed"));

        Assert.That(_course.Refuse(handout), Does.Contain(cause).And.Contain("restore it from Git"));
        _course.Update(handout, "--force");
        Assert.That((Files[Server], Files[Suite]), Is.EqualTo(("mine", "fixed")));
    }

    [Test]
    public void An_instructors_repository_is_never_updated()
    {
        _course.Edit(("handout.json", null), ("grader/Labs.Grader.csproj", ""), ("Instructor.props", ""));

        Assert.That(_course.Refuse(_course.Release(2), "--force"), Does.Contain("an instructor's repository"));
    }

    [Test]
    public void A_repository_without_a_manifest_needs_force_and_keeps_every_file_of_the_student()
    {
        // Release 1.1.0 wrote no manifest, and handed out the grader's sources.
        _course.Edit(("handout.json", null), ("grader/Labs.Grader.csproj", "edited"), ("Labs.sln", ""));
        _course.Edit((Server, "mine"), ("labs/a/src/Own.cs", "own"), ("notes.txt", "notes"), (Suite, "edited suite"));
        string handout = _course.Release(2, (Server, NewServer), (Suite, "fixed"));
        var before = Files;

        // The student runs the new handout's program in the old repository.
        var refused = LabsProcess.RunWith([("LABS_ROOT", handout)], _course.Repository, "update", handout);
        Assert.That(refused.Error, Does.Contain("add --force"));
        Assert.That(Files, Is.EqualTo(before));
        var forced = LabsProcess.RunWith([("LABS_ROOT", handout)], _course.Repository, "update", handout, "--force");

        Assert.That(forced.Status, Is.Zero, forced.Error);
        string[] kept = [Server, "labs/a/src/Own.cs", "notes.txt", "grader/Labs.Grader.csproj"];
        Assert.That(kept.Select(path => Files[path]), Is.EqualTo(kept.Select(path => before[path])));
        Assert.That(Files[Suite], Is.EqualTo("fixed"));
        Assert.That(_course.Copies(Suite), Is.EqualTo(["edited suite"]));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "Links need special rights there.")]
    public void An_update_never_writes_through_a_link()
    {
        Directory.Move(_course.In("labs/a/src"), _course.At("src"));
        Links.Create(_course.In("labs/a/src"), _course.At("src"));
        File.Move(_course.In(Suite), _course.At("src/Suite.cs"));
        Links.Create(_course.In(Suite), _course.At("src/Suite.cs"));
        var outside = Snapshot(_course.At("src"));

        string output = _course.Update(_course.Release(2, (Server, NewServer), (Reply, null), ("labs/a/src/New.cs", "new")));
        Assert.That(output, Does.Contain("labs/a/src is a symbolic link"));
        Assert.That(_course.Refuse(_course.Release(3, (Suite, "fixed")), "--force"), Does.Contain($"{Suite} is a symbolic link"));
        Directory.Move(_course.In(".labs"), _course.At("state"));
        Links.Create(_course.In(".labs"), _course.At("state"));
        Assert.That(_course.Refuse(_course.Release(3)), Does.Contain(".labs is a symbolic link"));
        Assert.That(Snapshot(_course.At("src")), Is.EqualTo(outside));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "It reads the permissions of Unix.")]
    [UnsupportedOSPlatform("windows")]
    public void Read_only_files_are_replaced_and_scripts_stay_programs()
    {
        new FileInfo(_course.In(Suite)).IsReadOnly = true;

        _course.Update(_course.Release(2, (Suite, "fixed"), ("lab", "#!/bin/sh\n# 2\n")));

        Assert.That(Files[Suite], Is.EqualTo("fixed"));
        Assert.That(File.GetUnixFileMode(_course.In("lab")).HasFlag(UnixFileMode.UserExecute), Is.True);
    }

    [Test]
    public void Only_one_update_runs_at_a_time()
    {
        using var other = UpdateWriter.Lock(_course.Repository);

        Assert.That(_course.Refuse(_course.Release(2)), Does.Contain("another update"));
    }
}
