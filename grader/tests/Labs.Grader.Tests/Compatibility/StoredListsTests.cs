using System.IO.Compression;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Tests.Terms;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.21.0 stored for the first time: the graded sources, and most lists of written files. Its results and its
/// quiz have no such list.</summary>
/// <remarks>Ana's work passes part A, and Ben's doesn't compile. Of the autograder, the sample has only the list.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredListsTests
{
    [TestCase("feedback")]
    [TestCase("course")]
    [TestCase("mutants")]
    [TestCase("output")]
    public void A_list_still_names_all_files_that_were_written(string name)
    {
        using var folder = Unpacked();

        OwnedFolder.Shared($"{folder.Path}/{name}", "--out", list: name).Replace([]);

        var left = Directory.GetFileSystemEntries($"{folder.Path}/{name}").Select(Path.GetFileName).Except([ResultsLayout.Options]);
        Assert.That(left, Is.EqualTo([$".labs-{name}"]));
    }

    [Test]
    public void The_list_of_the_autograders_still_shows_that_an_archive_was_edited()
    {
        using var folder = Unpacked();
        folder.Write("gradescope/kv-server.zip", "Mine.");

        var owned = OwnedFolder.Shared($"{folder.Path}/gradescope", "--gradescope", list: "gradescope");

        Assert.That(owned.OccupantOf(SourceFile.OfText("kv-server.zip", "New.")), Is.EqualTo(Occupant.EditOfOlderFile));
    }

    [Test]
    public void The_graded_sources_open_without_their_folders()
    {
        using var folder = Unpacked();
        foreach (string copy in Directory.GetDirectories($"{folder.Path}/results/submissions")) Folders.Delete(copy);
        string hash = SampleGradebook.Column(folder.Read("results/gradebook.csv"), "submission_hash")[1];

        var stored = new StoredSources(new ResultsLayout($"{folder.Path}/results")).Read("rothana_11", hash);

        Assert.That(stored?.Files.Select(file => file.Path), Is.EqualTo(["kv-server/src/Hasty.cs"]));
    }

    [Test]
    public void A_resume_keeps_all_results_and_all_edits_and_leaves_no_copy_of_an_unedited_score()
    {
        using var folder = Unpacked();
        string gradebook = folder.Read("results/gradebook.csv");
        foreach (string name in (string[])["canvas.csv", "itoben_12/report.txt"])
            File.AppendAllText($"{folder.Path}/results/{name}", "Mine.");
        List<(string, string)> graded = [];

        string output = TermRun.Run(folder, ["batch", "results"], graded);

        Assert.That((graded.Count, Gradebook.InFormerOrder(folder.Read("results/gradebook.csv"))), Is.EqualTo((0, gradebook)));
        string[] kept = ["results/canvas-kept-1.csv", "results/itoben_12/report-kept-1.txt"];
        Assert.That(kept.Select(folder.Read), Has.All.EndWith("Mine."));
        Assert.That(output, Does.Contain("Labs can't tell whether").And.Not.Contain("gradebook-kept").And.Not.Contain("were not replaced"));
        Assert.That($"{folder.Path}/results/rothana_11/report-kept-1.txt", Does.Not.Exist);
        Assert.That(TermRun.Run(folder, ["batch", "results"], graded), Does.Not.Contain("moved"));
    }

    [Test]
    [Category("Thorough")]
    public void A_quiz_keeps_its_sheets_and_loses_no_file_of_a_sheet_that_is_made_again()
    {
        using var folder = Unpacked();
        string key = folder.Read("quiz/keys/ben/key.html"), print = folder.Read("quiz/print.html");

        Assert.That(Quiz(), Does.Contain("Wrote 0 sheets, and kept 2.").And.Not.Contain("moved").And.Not.Contain("no current sheet"));
        Assert.That(folder.Read("quiz/print.html"), Is.EqualTo(print));
        folder.Write("class/itoben_12_502_KeyValueServer.cs", "class Other {");

        Assert.That(Quiz(), Does.Contain("and kept 1.").And.Contain("Labs can't tell whether"));
        Assert.That(folder.Read("quiz/keys/ben/key-kept-1.html"), Is.EqualTo(key).And.Not.EqualTo(folder.Read("quiz/keys/ben/key.html")));

        string Quiz() => LabsProcess.RunWith(
            [("LABS_ROOT", Releases.Root)], folder.Path, "quiz", "kv-server", "class", "--out", "quiz", "--grade-file", "export.csv",
            "--seed-secret", "secret.txt", "--part", "A", "--jobs", "1", "--resume").Output;
    }

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.21.0", "term.zip"), folder.Path);
        return folder;
    }
}
