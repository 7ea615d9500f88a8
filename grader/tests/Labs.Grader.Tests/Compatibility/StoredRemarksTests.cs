using System.IO.Compression;
using Labs.Grader.Files;
using Labs.Grader.Tests.Terms;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.22.0 stored for the first time: remarks, and the lists of results, quizzes, shrunk runs and
/// autograders. It listed neither its copies nor the files about failures.</summary>
/// <remarks>Ana has a remark. Ben's first attempt counts, although a later download has replaced it. Of the autograder, the sample has only
/// the list.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredRemarksTests
{
    [Test]
    public void A_resume_keeps_all_results_and_the_remark_and_moves_no_file()
    {
        using var folder = Unpacked();
        string gradebook = folder.Read("results/gradebook.csv"), matching = folder.Read("results/matching.csv");
        List<(string, string)> graded = [];
        Assert.That(Course(folder).Error, Is.Empty);

        string output = TermRun.Run(folder, ["batch", "results"], graded);

        Assert.That(graded, Is.Empty);
        Assert.That(Classes.Gradebook.InFormerOrder(folder.Read("results/gradebook.csv")), Is.EqualTo(gradebook));
        Assert.That(folder.Read("results/matching.csv"), Is.EqualTo(matching).And.Contain("\"unread\""));
        Assert.That(folder.Read("feedback/rothana_11/report.html"), Does.Contain("A neat clerk.\nBut the server is long."));
        Assert.That(output, Does.Not.Contain("moved").And.Not.Contain("out of date").And.Not.Contain("Now:"));
        Assert.That(Directory.GetFileSystemEntries(folder.Path, "*-kept-*", SearchOption.AllDirectories), Is.Empty);
    }

    [Test]
    public void Edits_of_the_gradebook_and_of_a_replaced_attempt_are_noticed()
    {
        const string Copy = "results/submissions/itoben_12~9d0a036", Source = "kv-server/src/Hasty.cs";
        using var folder = Unpacked();
        string handedIn = folder.Read($"{Copy}/{Source}");
        foreach (string path in (string[])["results/gradebook.csv", $"{Copy}/{Source}"])
            File.AppendAllText($"{folder.Path}/{path}", "Mine.");
        Assert.That(Course(folder).Error, Does.Contain("it was edited"));
        List<(string Name, string Source)> graded = [];

        TermRun.Run(folder, ["batch", "results", "--regrade", "--jobs", "1"], graded);

        Assert.That(graded.Select(one => one.Source), Has.Member(handedIn));
        Assert.That(new[] { "results/gradebook-kept-1.csv", $"{Copy}-kept-1/{Source}" }.Select(folder.Read), Has.All.EndWith("Mine."));
        Assert.That(Directory.GetFileSystemEntries(folder.Path, "*-kept-*", SearchOption.AllDirectories), Has.Length.EqualTo(2));
    }

    [TestCase("results", "results", "gradebook.csv")]
    [TestCase("results/rothana_11", "results", "report.txt")]
    [TestCase("quiz", "quiz", "keys/ana/key.html")]
    [TestCase("shrunk", "shrunk", "kv-server-A_put_whose_reply_was_lost_returns_maybe-0xd618ea8fe048a121.json")]
    public void A_list_still_tells_an_unedited_file(string path, string list, string file)
    {
        using var folder = Unpacked();

        Assert.That(OwnedFolder.Shared($"{folder.Path}/{path}", "--out", list).IsOwn(file));
    }

    [Test]
    public void The_list_of_the_autograders_still_names_the_files_in_their_folders()
    {
        using var folder = Unpacked();

        Assert.That(OwnedFolder.Shared($"{folder.Path}/gradescope", "--gradescope", "gradescope").IsListed("kv-server/run_autograder"));
    }

    private static LabsProcess.Outcome Course(ScratchFolder folder) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, "course", "course.csv", "--out", "course");

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.22.0", "term.zip"), folder.Path);
        return folder;
    }
}
