using System.IO.Compression;
using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.13.0 stored for the first time: attempts with their times, better work, and thrown messages.</summary>
/// <remarks>A new download has replaced the attempt of Ana that counts, and one of Di that only a dry run saw. The folder has the sources
/// of neither. Ben has a time beside each of two attempts, and Cy has a set score.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredAttemptsTests
{
    [Test]
    public void A_resume_keeps_all_attempts_times_and_scores_but_asks_about_an_attempt_that_was_never_graded()
    {
        using var folder = Unpacked();
        string gradebook = folder.Read("results/gradebook.csv");
        // The sample lists Ben's later attempt before his first one. A resume corrects that order, and changes nothing else.
        string[] attempts = folder.Read("results/attempts.csv").Split('\n');
        Assert.That(attempts[4..6], Has.All.StartWith("\"ben_12\""));
        Array.Reverse(attempts, index: 4, length: 2);
        var records = (string.Join('\n', attempts), folder.Read("results/times.csv"));

        for (int resumes = 0; resumes < 2; resumes++)
        {
            Assert.That(Resume(folder), Does.Not.Contain("has work that would get more points").And.Not.Contain("has no effect"));

            // The sample words a set score differently.
            Assert.That(Column(folder, "arithmetic")[..2], Is.EqualTo(SampleGradebook.Column(gradebook, "arithmetic")[..2]));
            Assert.That(Column(folder, "arithmetic")[2], Does.StartWith("1 (set to 1 point").And.EndWith("replaces 5 points)"));
            foreach (string column in CsvTable.Read(gradebook).Row(0).Except(["arithmetic"]))
                Assert.That(Column(folder, column)[..3], Is.EqualTo(SampleGradebook.Column(gradebook, column)[..3]), column);
            Assert.That(Column(folder, "final_score"), Is.EqualTo(["3", "4", "1", ""]));
            Assert.That(Column(folder, "better_score")[2], Is.EqualTo("5"));
            Assert.That((folder.Read("results/attempts.csv"), folder.Read("results/times.csv")), Is.EqualTo(records));
        }

        Assert.That(Column(folder, "note")[3], Does.Contain("lacks its sources, and it was never graded"));
        Assert.That(folder.Read("results/ana_11/failures.html"), Does.Contain("lacks the sources").And.Not.Contain("--submission"));
    }

    [Test]
    [Category("Thorough")]
    public void After_a_regrade_a_result_without_sources_counts_only_by_an_answer()
    {
        using var folder = Unpacked();

        Resume(folder, "--regrade");
        Resume(folder);
        Assert.That(Column(folder, "note")[0], Does.Contain("an earlier release or suite gave it 3 points"));

        string[] answers = ["ana_11_501_Theirs.cs~703de9b,counts", "di_LATE_14_505_Theirs.cs,counts"];
        File.AppendAllLines($"{folder.Path}/results/decisions.csv", answers);
        Assert.That(Resume(folder, "--regrade"), Does.Contain("lacks their sources: ana_11").And.Not.Contain("--regrade grades"));
        Assert.That(Column(folder, "final_score"), Is.EqualTo(["3", "4", "1", "4"]));
    }

    [Test]
    public void A_journal_has_the_message_of_an_exception()
    {
        using var folder = new ScratchFolder();
        string path = Path.Combine(folder.Path, "journal");
        File.Copy(Releases.PathOf("1.13.0", "thrown-journal.txt"), path);
        using var journal = new TrialJournal(path, File.ReadLines(path).First(), resume: true);

        var kept = journal.Find(new TrialRequest("It_says_back_what_it_hears", 0, 8152570184975823865), isRepeat: false);

        Assert.That(kept?.Run.Failure?.Violation?.Thrown, Is.EqualTo("node 1 has no answer"));
        Assert.That(kept?.Run.Failure?.Reason, Does.StartWith("echo/0 threw InvalidOperationException").And.EndWith("has no answer"));
    }

    private static string Resume(ScratchFolder folder, params string[] options)
    {
        var outcome = LabsProcess.RunIn(folder.Path, ["batch", "results", .. options]);
        Assert.That(outcome.Error, Is.Empty);
        return outcome.Output;
    }

    private static string[] Column(ScratchFolder folder, string name) => SampleGradebook.Column(folder.Read("results/gradebook.csv"), name);

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.13.0", "term.zip"), folder.Path);
        return folder;
    }
}
