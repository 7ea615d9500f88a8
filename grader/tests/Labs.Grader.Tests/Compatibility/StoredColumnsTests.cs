using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.18.0 stored for the first time: a row in <c>inputs.csv</c> for each column of a grade file.</summary>
/// <remarks>The class is from Gradescope. Ana and Di are a team, which the second export lists in another order, and a decision chooses
/// their first attempt. Jin and Jo have the same address at different servers. A decision gives Jo's time, and she is one day late despite
/// an extension in Canvas's gradebook.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredColumnsTests
{
    [Test]
    public void A_resume_keeps_the_results_and_the_scores()
    {
        using var folder = Unpacked();

        var outcome = Run(folder, "batch", "results");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        AssertNothingHasChanged(folder);
    }

    [Test]
    public void The_submissions_keep_their_names_if_the_next_export_has_another_order()
    {
        const string Index = "class/submission_metadata.yml";
        using var folder = Unpacked();
        var submissions = folder.Read(Index).Split("submission_")[1..].Reverse();
        folder.Write(Index, string.Concat(submissions.Select(text => $"submission_{text}")));

        var outcome = Run(folder, "batch", "results");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        AssertNothingHasChanged(folder);
    }

    [Test]
    public void A_result_is_joined_with_the_attempt_that_was_logged_under_the_teams_former_name()
    {
        using var folder = Unpacked();
        Replace(folder, "results/decisions.csv", "\"counts\"", "\"\"");

        var outcome = Run(folder, "batch", "results");

        Assert.That(outcome.Output, Does.Contain("gets 29 points").And.Not.Contain("gets 30 points"), outcome.Error);
    }

    [Test]
    public void The_course_has_the_same_totals_after_the_scores_were_uploaded()
    {
        using var folder = Unpacked();
        Replace(folder, "export.csv", "jlee@north.example,Systems,,", "jlee@north.example,Systems,30,");

        Assert.That(Total(folder), Is.Empty);
        Assert.That(SampleGradebook.Column(folder.Read("totals/totals.csv"), "total"), Is.EqualTo(["30", "29", "29", "29"]));
    }

    [Test]
    public void The_course_notices_a_change_in_a_column_that_the_batch_has_read()
    {
        using var folder = Unpacked();
        Replace(folder, "export.csv", "1 day", "2 days");

        Assert.That(Total(folder).WithSlashes(), Does.Contain("export.csv has changed since (results/inputs.csv, line 6)"));
    }

    [Test]
    public void A_column_that_the_batch_has_passed_over_may_change()
    {
        using var folder = Unpacked();
        Replace(folder, "export.csv", "3 days", "4 days");

        Assert.That(Total(folder), Is.Empty);
    }

    [Test]
    public void The_course_notices_a_new_column_of_extensions()
    {
        using var folder = Unpacked();
        Replace(folder, "export.csv", "Extension (raft)", "Extension (raft),Extension (kv-server)");
        Replace(folder, "export.csv", "3 days", "3 days,1 day");

        Assert.That(Total(folder).WithSlashes(), Does.Contain("export.csv has changed since (results/inputs.csv, line 8)"));
    }

    private static void AssertNothingHasChanged(ScratchFolder folder)
    {
        Assert.That(Column(folder, "student"), Is.EqualTo(["di", "di", "jlee (1 of 2)", "jlee (2 of 2)"]));
        Assert.That(Column(folder, "login")[2..], Is.EqualTo(["jlee@north.example", "jlee@south.example"]));
        Assert.That(Column(folder, "final_score"), Is.EqualTo(["29", "29", "30", "29"]));
        Assert.That(Column(folder, "framework"), Is.All.EqualTo("1.18.0"));
    }

    private static void Replace(ScratchFolder folder, string file, string old, string now)
    {
        Assert.That(folder.Read(file), Does.Contain(old));
        folder.Write(file, folder.Read(file).Replace(old, now, StringComparison.Ordinal));
    }

    private static string Total(ScratchFolder folder) => Run(folder, "course", "course.csv", "--out", "totals").Error;

    private static LabsProcess.Outcome Run(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, arguments);

    private static string[] Column(ScratchFolder folder, string name) => SampleGradebook.Column(folder.Read("results/gradebook.csv"), name);

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.18.0", "term.zip"), folder.Path);
        return folder;
    }
}
