using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.17.0 stored for the first time: a worksheet's second row of inputs, and a teammate's time.</summary>
/// <remarks>Ana and Ben are a team. Both have uploaded work to Moodle, and a decision chooses Ana's. Cy is one day late despite an
/// extension. The worksheet is the grade file, and the roster has no times.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredWorksheetTests
{
    private const string OfBen = "Tuesday, 13 October 2026, 9:00 AM";
    private const string Later = "Sunday, 18 October 2026, 9:00 AM";

    [Test]
    public void A_resume_keeps_the_scores_and_all_times()
    {
        using var folder = Unpacked();
        string times = folder.Read("results/times.csv");

        var outcome = Run(folder, "batch", "results");

        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        Assert.That(Column(folder, "final_score"), Is.EqualTo(["30", "30", "29"]));
        Assert.That(Column(folder, "framework"), Is.All.EqualTo("1.17.0"));
        Assert.That(folder.Read("results/times.csv"), Is.EqualTo(times).And.Contain("\"ben\",\"2026-10-13 09:00\""));
    }

    [Test]
    public void The_time_of_a_teammate_whose_work_does_not_count_reveals_a_newer_upload()
    {
        using var folder = Unpacked();
        Export(folder, OfBen, Later);
        // Unpacking has made the download look newer than the last run.
        File.SetLastWriteTimeUtc($"{folder.Path}/results/times.csv", DateTime.UtcNow.AddHours(1));

        var outcome = Run(folder, "batch", "results");

        Assert.That(outcome.Output, Does.Contain("the work of 2026-10-13 09:00 (an earlier worksheet)"), outcome.Error);
        Assert.That(Column(folder, "final_score"), Is.EqualTo(["", "", "29"]));
    }

    [Test]
    public void The_course_has_the_same_totals_after_the_scores_were_uploaded()
    {
        using var folder = Unpacked();
        Export(folder, ",,30.00,", ",30.00,30.00,");

        Assert.That(Total(folder), Is.Empty);
        Assert.That(SampleGradebook.Column(folder.Read("totals/totals.csv"), "total"), Is.EqualTo(["30", "30", "29"]));
    }

    [Test]
    public void The_course_notices_another_time_in_the_worksheet()
    {
        using var folder = Unpacked();
        Export(folder, OfBen, Later);

        Assert.That(Total(folder).WithSlashes(), Does.Contain("export.csv has changed since (results/inputs.csv, line 7)"));
    }

    [Test]
    public void After_a_resume_the_course_notices_another_extension_too()
    {
        using var folder = Unpacked();
        Run(folder, "batch", "results");
        Assert.That(Total(folder), Is.Empty);

        Export(folder, "Friday, 16 October", "Monday, 19 October");

        Assert.That(Total(folder), Does.Contain("export.csv has changed"));
    }

    private static void Export(ScratchFolder folder, string old, string now) =>
        folder.Write("export.csv", folder.Read("export.csv").Replace(old, now, StringComparison.Ordinal));

    private static string Total(ScratchFolder folder) => Run(folder, "course", "course.csv", "--out", "totals").Error;

    private static LabsProcess.Outcome Run(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, arguments);

    private static string[] Column(ScratchFolder folder, string name) => SampleGradebook.Column(folder.Read("results/gradebook.csv"), name);

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.17.0", "term.zip"), folder.Path);
        return folder;
    }
}
