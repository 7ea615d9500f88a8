using System.IO.Compression;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.11.0 stored for the first time: decisions about commits, set scores, and open late days.</summary>
/// <remarks>The instructor chose Ana's earlier commit although the latest gets more, Ben's branch, and Fay's first attempt. Cy has a set
/// score, Di's time is unclear with a late day, and Eve's time is corrected.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredAnswersTests
{
    private const string Finished = "class/ana/labs/echo/src/Theirs.cs";

    [TestCase("results")]
    [TestCase("results-2")]
    [Category("Thorough")]
    public void A_resume_keeps_all_answers_and_scores(string results)
    {
        using var folder = Unpacked();
        string gradebook = InTodaysWords(folder.Read($"{results}/gradebook.csv"));
        string decisions = InTodaysWords(folder.Read($"{results}/decisions.csv"));
        string[] columns = [.. CsvTable.Read(gradebook).Row(0).Except(["note", "arithmetic"])];

        for (int resumes = 0; resumes < 2; resumes++)
        {
            var outcome = LabsProcess.RunIn(folder.Path, "batch", results);

            Assert.That(outcome.Error, Is.Empty);
            string now = folder.Read($"{results}/gradebook.csv");
            foreach (string column in columns)
                Assert.That(SampleGradebook.Column(now, column), Is.EqualTo(SampleGradebook.Column(gradebook, column)), column);
            Assert.That(folder.Read($"{results}/decisions.csv").Split('\n'), Is.EquivalentTo(decisions.Split('\n')));
        }

        // A resume writes the open question again.
        static string InTodaysWords(string text) => text.Replace("di has the time", "di's submission time is");
    }

    [Test]
    [Category("Thorough")]
    [Platform(Exclude = "Win")]
    public void An_old_answer_is_not_about_a_commit_that_the_folder_has_not_seen()
    {
        using var folder = Unpacked();
        folder.Write("class/ben/labs/echo/src/Theirs.cs", folder.Read(Finished));
        CloneTests.Run($"{folder.Path}/class/ben", """
            export GIT_{COMMITTER,AUTHOR}_DATE=2026-10-16T08:00Z && git add . && git -c user.name=a -c user.email=a commit -qm a
            """);

        var outcome = LabsProcess.RunIn(folder.Path, "batch", "results");

        Assert.That(SampleGradebook.Column(folder.Read("results/gradebook.csv"), "final_score"), Is.EqualTo(["3", "", "1.5", "3", "3"]));
        Assert.That(outcome.Output, Does.Match(@"you chose ben~5c82585, which gets 3 points, but ben~\w{7} \(16 Oct .*\) gets 4 points"));
    }

    [Test]
    [Category("Thorough")]
    public void An_old_answer_is_not_about_an_attempt_that_the_folder_has_not_seen()
    {
        using var folder = Unpacked();
        folder.Write("uploads/Lab_fay_attempt_2026-10-16-09-00-00_Theirs.cs", $"{folder.Read(Finished)}// Once more.");

        var outcome = LabsProcess.RunIn(folder.Path, "batch", "results-2");

        Assert.That(outcome.Output, Does.Contain("gets 3 points, but Lab_fay_attempt_2026-10-16-09-00-00_Theirs.cs (1 day late) gets 4"));
    }

    [Test]
    public void A_total_reads_the_set_score_and_the_open_late_days()
    {
        using var folder = Unpacked();

        var outcome = LabsProcess.RunIn(folder.Path, "course", "course.csv", "--out", "out", "--late-days", "1");

        Assert.That(SampleGradebook.Column(folder.Read("out/totals.csv"), "total"), Is.EqualTo(["18", "18", "9", "", "24"]));
        Assert.That(outcome.Output, Does.Contain("with 1 shared late day, di has the time 2026-10-18 08:00 +00:00 (commit 328e15a)"));
    }

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.11.0", "term.zip"), folder.Path);
        return folder;
    }
}
