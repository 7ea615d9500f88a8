using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.10.0 stored for the first time: the result of an earlier commit, and the columns of parts.</summary>
/// <remarks>Ana's punctual commit counts, Ben has an extension, Cy has a set score beside 'N/A', and Di is excused.</remarks>
public sealed class StoredCommitsTests
{
    [Test]
    [Category("Thorough")]
    public void A_resume_names_the_option_that_it_needs_and_then_keeps_the_earlier_commit()
    {
        using var folder = Unpacked();
        string gradebook = folder.Read("results/gradebook.csv");
        string upload = folder.Read("results/canvas.csv");

        var refused = LabsProcess.RunIn(folder.Path, "batch", "results");
        var outcome = LabsProcess.RunIn(folder.Path, "batch", "results", "--grade-column", "Echo A");

        Assert.That(refused.Error, Does.Contain("--grade-column").And.Contain("The last run filled 'Echo A (7)'."));
        Assert.That(outcome.Error, Is.Empty);
        string now = folder.Read("results/gradebook.csv");
        foreach (string column in (string[])["final_score", "with_late_days", "commit", "state", "framework", "arithmetic"])
            Assert.That(SampleGradebook.Column(now, column), Is.EqualTo(SampleGradebook.Column(gradebook, column)), column);
        Assert.That(folder.Read("results/canvas.csv"), Is.EqualTo(upload));
        Assert.That(Directory.GetFiles($"{folder.Path}/results/ana", "*.json"), Has.Length.EqualTo(3));
    }

    [Test]
    public void A_total_keeps_a_set_score_and_reads_excuses_from_the_column_of_the_batch()
    {
        using var folder = Unpacked();

        var outcome = LabsProcess.RunIn(
            folder.Path, "course", "course.csv", "--out", "out", "--grade-file", "export.csv", "--grade-column", "Labs");

        Assert.That(SampleGradebook.Column(folder.Read("out/totals.csv"), "total"), Is.EqualTo(["30", "20", "15", ""]));
        Assert.That(outcome.Output, Does.Contain("Excused from Week 1 by the column 'Echo A (7)': di."));
    }

    [Test]
    public void A_total_notices_a_new_excuse_in_the_recorded_grade_file()
    {
        using var folder = Unpacked();
        folder.Write("export.csv", folder.Read("export.csv") + "Eve,15,eve,EX\n");

        var outcome = LabsProcess.RunIn(folder.Path, "course", "course.csv", "--out", "out");

        Assert.That(outcome.Error, Does.Contain("export.csv has changed"));
    }

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.10.0", "term.zip"), folder.Path);
        return folder;
    }
}
