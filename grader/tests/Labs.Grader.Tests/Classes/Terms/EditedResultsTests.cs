namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a batch loses nothing that the instructor has written into the results folder.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class EditedResultsTests
{
    private const string Note = "passed the oral exam";

    private static readonly string[] Outputs = ["gradebook.csv", "canvas.csv", "matching.csv", "index.html", "rothana_11/report.txt"];

    [Test]
    public void Each_edit_of_each_output_is_moved_to_a_name_of_its_own()
    {
        using var course = Graded();
        string[] fresh = [.. Outputs.Select(name => course.Folder.Read($"out/{name}"))];

        foreach (int round in (int[])[1, 2])
        {
            foreach (string name in Outputs) File.AppendAllText($"{course.Folder.Path}/out/{name}", $"{Note} {round}");
            Run(course, "--quiet");

            Assert.That(course.Output.WithSlashes(), Does.Contain($"out/gradebook.csv to out/gradebook-kept-{round}.csv"));
            Assert.That(course.Output.WithSlashes(), Does.Contain("You have edited").And.Contain("belong in out/adjustments.csv"));
        }

        Assert.That(Outputs.Select(name => course.Folder.Read($"out/{name}")), Is.EqualTo(fresh));
        foreach (int round in (int[])[1, 2])
        {
            var kept = Outputs.Select(name => course.Folder.Read($"out/{name.Replace(".", $"-kept-{round}.", StringComparison.Ordinal)}"));
            Assert.That(kept, Has.All.EndWith($"{Note} {round}"));
        }

        Assert.That(Run(course), Does.Not.Contain("moved"));
    }

    [TestCase("\n", true)]
    [TestCase("\r\n", true)]
    [TestCase("\r\n", false)]
    public void Other_line_endings_are_no_edit(string lineEnd, bool hasLists)
    {
        using var course = Graded();
        string[] lists = ["out/.labs-results", "out/rothana_11/.labs-results"];
        foreach (string path in Outputs.Select(name => $"out/{name}").Concat(lists))
            course.Folder.Write(path, System.Text.Encoding.UTF8.GetString(Bytes(path)).ReplaceLineEndings(lineEnd));
        if (hasLists) course.Folder.Write("out/adjustments.csv", "student,add,reason\nana,-1,Style");
        else Array.ForEach(lists, list => File.Delete($"{course.Folder.Path}/{list}"));

        Assert.That(Run(course), Does.Not.Contain("moved"));
        Assert.That(Directory.GetFiles(course.Folder.Path, "*-kept-*", SearchOption.AllDirectories), Is.Empty);

        byte[] Bytes(string path) => File.ReadAllBytes($"{course.Folder.Path}/{path}");
    }

    [Test]
    public void A_table_that_is_edited_between_dry_runs_does_not_block_the_first_batch()
    {
        using var course = Downloaded();
        Run(course, "--dry-run");
        File.AppendAllText($"{course.Folder.Path}/out/matching.csv", Note);

        Assert.That(Run(course, "--dry-run"), Does.Contain("matching-kept-1.csv"));
        Run(course);

        Assert.That((course.Cell("final_score"), course.Folder.Read("out/matching-kept-1.csv")[^Note.Length..]), Is.EqualTo(("30", Note)));
    }

    [Test]
    public void Added_files_stay_even_if_their_names_resemble_those_of_the_batch()
    {
        using var course = Graded();
        string[] added = ["out/submissions.zip.part", "out/rothana_11/picture-of-board.html", "out/rothana_11/picture-01.html"];
        foreach (string path in added.Append("out/gradebook.csv.part").Append("out/rothana_11/picture-7.html"))
            course.Folder.Write(path, Note);

        Run(course);
        new Classes.SubmissionFolder(new Classes.ResultsFolder($"{course.Folder.Path}/out"), "rothana_11")
            .WritePictures(new Dictionary<string, byte[]>());

        Assert.That(added.Select(course.Folder.Read), Is.All.EqualTo(Note));
        Assert.That($"{course.Folder.Path}/out/gradebook.csv.part", Does.Not.Exist);
        Assert.That($"{course.Folder.Path}/out/rothana_11/picture-7.html", Does.Not.Exist);
    }

    [Test]
    public void All_outputs_state_the_same_maximum_after_a_scenario_is_dropped()
    {
        using var course = Graded();
        var dropped = BuiltLab.All.Single(lab => lab.Name == Term.Lab).Suite.Scenarios.First(one => one is { Part: "A", Points: > 0 });
        course.Folder.Write("out/adjustments.csv", $"scenario,set,reason\n{dropped.Name},0,Unfair");
        course.Folder.Write("course.csv", "results\nout\n");

        string[] texts =
        [
            Run(course), course.Folder.Read("out/rothana_11/report.txt"),
            LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], course.Folder.Path, "course", "course.csv", "--out", "course").Output,
        ];

        Assert.That(texts, Has.All.Contains($"with {30 - dropped.Points} of the lab's {100 - dropped.Points} points"));
    }

    private static OneStudent Downloaded()
    {
        var course = new OneStudent { HasPenalty = false };
        course.Folder.Write("export.csv", "Student,ID,SIS Login ID,Lab (7)\r\nPoints Possible,,,30\r\nAna Roth,11,ana,\r\n");
        course.Download(("rothana_11_501_Server.cs", 99));
        return course;
    }

    private static OneStudent Graded()
    {
        var course = Downloaded();
        Run(course);
        return course;
    }

    private static string Run(OneStudent course, params string[] options)
    {
        course.Run(["--grade-file", "export.csv", "--grade-column", "Lab", .. options]);
        return course.Output;
    }
}
