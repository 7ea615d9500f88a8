using System.IO.Compression;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.12.0 stored for the first time: the versions that answers are about, and former skeletons.</summary>
/// <remarks>The instructor chose the first attempts of Ana and Ben. Then both handed in better work, and only the answer about Ana was
/// confirmed. Cy has one attempt.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredVersionsTests
{
    [Test]
    public void A_resume_keeps_all_rounds_answers_and_scores()
    {
        using var folder = Unpacked();
        string gradebook = folder.Read("results/gradebook.csv");
        var records = (folder.Read("results/versions.csv"), folder.Read("results/decisions.csv"));

        for (int resumes = 0; resumes < 2; resumes++)
        {
            Assert.That(LabsProcess.RunIn(folder.Path, "batch", "results").Error, Is.Empty);

            foreach (string column in CsvTable.Read(gradebook).Row(0).Except(["arithmetic"]))
                Assert.That(Column(folder, column), Is.EqualTo(SampleGradebook.Column(gradebook, column)), column);
            Assert.That(Column(folder, "final_score"), Is.EqualTo(["3", "", "5"]));
            Assert.That((folder.Read("results/versions.csv"), folder.Read("results/decisions.csv")), Is.EqualTo(records));
        }
    }

    [Test]
    [Category("Thorough")]
    public void A_graded_attempt_can_count_after_a_download_has_replaced_it()
    {
        using var folder = Unpacked();
        string name = $"cy~{Column(folder, "submission_hash")[2][..7]}";
        File.Delete($"{folder.Path}/uploads/Lab_cy_attempt_2026-10-15-08-00-00_Theirs.cs");
        folder.Write("uploads/Lab_cy_attempt_2026-10-16-08-00-00_Theirs.cs", "class Broken {");

        LabsProcess.RunIn(folder.Path, "batch", "results");
        Assert.That(Column(folder, "arithmetic")[2], Does.StartWith("5 ").And.Contain($"{name} from an earlier download counts"));
        Assert.That(folder.Read($"results/submissions/{name}/echo/src/Theirs.cs"), Does.Contain("return text;"));

        Assert.That(LabsProcess.RunIn(folder.Path, "batch", "results").Error, Is.Empty);
        Assert.That(Column(folder, "final_score")[2], Is.EqualTo("5"));
    }

    [Test]
    public void Each_line_of_a_list_of_former_skeletons_is_read()
    {
        using var folder = new ScratchFolder();
        folder.Write("labs/echo/former-skeletons.txt", File.ReadAllText(Releases.PathOf("1.12.0", "former-skeletons.txt")));
        SourceFile[] files = [SourceFile.OfText("Clerk.cs", "class Clerk;\n"), SourceFile.OfText("Server.cs", "class Server;\n")];

        Assert.That(FormerSkeletons.KeysOf(new LabCatalog(folder.Path), "echo"), Is.EqualTo(files.Select(FormerSkeletons.KeyOf)));
    }

    private static string[] Column(ScratchFolder folder, string name) => SampleGradebook.Column(folder.Read("results/gradebook.csv"), name);

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.12.0", "term.zip"), folder.Path);
        return folder;
    }
}
