namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the rule of each role that a file of a results folder can have: input, output or copy, and record.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class FileRoleTests
{
    private const string OnTime = "rothana_11_501_Server.cs", Late = "rothana_LATE_11_502_Server.cs", Note = "// mailed Ana";

    [TestCase("\"stray\",\"\",\"\",\"stray is not on the roster (mailed Ana)\"")]
    [TestCase("stray,,,mailed Ana")]
    [TestCase("stray (mailed Ana),,,")]
    [TestCase(",,,mailed Ana")]
    public void A_note_stays_in_any_cell_of_the_decisions(string row)
    {
        using var course = Graded("stray/Server.cs");
        course.Decide(row);

        course.Run("--dry-run");
        course.Download(("ana/Server.cs", 99));
        course.Run();

        Assert.That(course.Folder.Read("out/decisions.csv"), Does.Contain("mailed Ana"));
    }

    [Test]
    public void A_note_that_was_added_to_a_question_of_an_earlier_release_stays()
    {
        using var course = Graded("stray/Server.cs");
        File.Delete($"{course.Folder.Path}/out/.labs-questions");
        course.Decide("stray,,,stray is not on the roster (mailed Ana)", "gone,,,gone is not on the roster");

        course.Run();

        Assert.That(course.Folder.Read("out/decisions.csv"), Does.Contain("mailed Ana").And.Not.Contain("gone"));
    }

    [Test]
    public void A_question_without_a_note_goes_when_it_is_settled()
    {
        using var course = Graded("stray/Server.cs");
        Assert.That(course.Rows, Is.EqualTo(["stray"]));
        course.Folder.Write("out/decisions.csv", "submission;student;submitted;question\nstray;;;stray is not on the roster\n");
        course.Folder.Write("roster.csv", "login\nstray\n");

        course.Run();

        Assert.That(course.Folder.Read("out/decisions.csv"), Does.Not.Contain("stray"));
    }

    [Test]
    public void No_command_takes_a_score_from_an_edited_gradebook()
    {
        using var course = Graded(OnTime);
        course.Folder.Write("course.csv", "results\nout\n");
        string gradebook = course.Folder.Read("out/gradebook.csv");
        course.Folder.Write("out/gradebook.csv", gradebook.Replace("\"30\"", "\"15\"", StringComparison.Ordinal));

        string[] errors =
            [Run(course, "course", "course.csv", "--out", "course").Error, Run(course, "copies", "out", "--out", "pairs").Error];
        course.Folder.Write("out/adjustments.csv", "student,add,reason\nana,-1,Style");
        course.Run();

        Assert.That(errors, Has.All.Contains("gradebook.csv is out of date: it was edited").And.All.Contains("adjustments.csv"));
        Assert.That(course.Output, Does.Contain("ana had 30 points. Now: 29").And.Contain("gradebook-kept-1.csv"));
        Assert.That(Run(course, "course", "course.csv", "--out", "course").Error, Is.Empty);
    }

    [Test]
    public void A_gradebook_that_no_list_has_is_added_up()
    {
        using var course = Graded(OnTime);
        course.Folder.Write("course.csv", "results\nout\n");
        File.Delete($"{course.Folder.Path}/out/.labs-results");
        course.Run("--dry-run");

        Assert.That(Run(course, "course", "course.csv", "--out", "course").Error, Is.Empty);
    }

    [TestCase("failures.html", "failures-kept-1.html")]
    [TestCase("log.txt", "log-kept-1.txt")]
    public void An_edited_file_about_the_failures_is_moved_aside(string name, string kept)
    {
        using var course = Graded(OnTime);
        File.AppendAllText($"{course.Folder.Path}/out/rothana_11/{name}", Note);

        course.Run("--only", "ana");

        Assert.That(course.Folder.Read($"out/rothana_11/{kept}"), Does.EndWith(Note));
        Assert.That(course.Output, Does.Contain("You have edited").And.Contain(kept));
    }

    [Test]
    public void Only_an_edited_picture_outlasts_its_failure()
    {
        using var course = Graded(OnTime);
        string folder = $"{course.Folder.Path}/out/rothana_11";
        Draw("picture-1.html", "picture-2.html");
        File.AppendAllText($"{folder}/picture-2.html", Note);

        Draw();

        Assert.That(Directory.GetFiles(folder, "picture*").Select(Path.GetFileName), Is.EqualTo(["picture-2-kept-1.html"]));

        void Draw(params string[] names) =>
            new Classes.SubmissionFolder(new Classes.ResultsFolder($"{course.Folder.Path}/out"), "rothana_11")
                .WritePictures(names.ToDictionary(name => name, _ => "<p>"u8.ToArray()));
    }

    [Test]
    public void An_edited_copy_is_moved_aside_as_a_whole([Values] bool hasHash, [Values("Server.cs", "Probe.cs")] string name)
    {
        using var course = Graded(OnTime);
        string copy = $"out/submissions/rothana_11{(hasHash ? $"~{course.Cell("submission_hash")[..7]}" : "")}";
        string sources = hasHash ? $"{Term.Lab}/src/" : "";
        string handedIn = course.Folder.Read($"{copy}/{sources}Server.cs");
        course.Folder.Write($"{copy}/{sources}{name}", Note);

        course.Run("--quiet");

        Assert.That(course.Folder.Read($"{copy}-kept-1/{sources}{name}"), Is.EqualTo(Note));
        Assert.That(course.Output.WithSlashes(), Does.Contain($"{copy} to {copy}-kept-1"));
        var restored = Directory.GetFiles($"{course.Folder.Path}/{copy}", "*", SearchOption.AllDirectories);
        Assert.That(restored.Select(File.ReadAllText), Is.EqualTo([handedIn]));
        course.Run();
        Assert.That(course.Output, Does.Not.Contain("moved"));
    }

    [Test]
    public void A_new_upload_or_a_note_beside_the_sources_moves_no_copy()
    {
        using var course = Graded(OnTime);
        course.Folder.Write("out/submissions/rothana_11/notes.txt", Note);
        course.Download(("rothana_11_502_Other.cs", 98));

        course.Run();

        Assert.That(course.Output, Does.Not.Contain("moved"));
        Assert.That(Directory.GetFiles($"{course.Folder.Path}/out/submissions/rothana_11").Select(Path.GetFileName),
            Is.EquivalentTo(["Other.cs", "notes.txt"]));
    }

    [Test]
    [Category("Thorough")]
    public void An_edited_copy_of_a_commit_is_moved_aside()
    {
        using var course = new OneStudent();
        course.Git("work 99 05T10:00:00; work 0 06T10:00:00");
        course.Run();
        string copy = $"out/submissions/ana~{course.Cell("commit")[..7]}", file = $"{Term.Lab}/src/KeyValueServer.cs";
        course.Folder.Write($"{copy}/{file}", Note);

        Assert.That(course.Grade(), Is.EqualTo("30"));

        Assert.That(new[] { $"{copy}-kept-1/{file}", $"{copy}/{file}" }.Select(course.Folder.Read),
            Is.EqualTo([Note, "// passes 99 05T10:00:00\n"]));
    }

    [Test]
    public void A_replaced_attempt_is_graded_as_it_was_handed_in_after_its_copy_was_edited_or_deleted([Values] bool isDeleted)
    {
        using var course = new OneStudent();
        course.Download((OnTime, 99));
        course.Run("--dry-run");
        string copy = Directory.GetDirectories($"{course.Folder.Path}/out/submissions", "*~*").Single();
        if (isDeleted) Folders.Delete(copy);
        else File.WriteAllText($"{copy}/{Term.Lab}/src/Server.cs", "// passes 2 1");
        course.Download((Late, 0));

        Assert.That(course.Grade(), Is.EqualTo("30"), course.Output);

        Assert.That(File.ReadAllText($"{copy}/{Term.Lab}/src/Server.cs"), Is.EqualTo("// passes 99 1"));
        Assert.That(Directory.Exists($"{copy}-kept-1"), Is.Not.EqualTo(isDeleted));
    }

    private static OneStudent Graded(string upload)
    {
        var course = new OneStudent { HasPenalty = false };
        course.Download((upload, 99));
        course.Run();
        return course;
    }

    private static LabsProcess.Outcome Run(OneStudent course, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], course.Folder.Path, arguments);
}
