using System.IO.Compression;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.19.0 stored for the first time.</summary>
/// <remarks>Its class is from Gradescope, with submissions that are named by whole addresses. Ana and Di are a late team, and Jo is late
/// despite an extension. That release found the columns for the scores and the totals by their names.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredAddressesTests
{
    [Test]
    public void A_resume_asks_once_for_the_column_and_keeps_the_results_and_the_scores()
    {
        using var folder = Unpacked();
        string upload = folder.Read("results/canvas.csv");

        var refused = Run(folder, "batch", "results");
        Run(folder, "batch", "results", "--grade-column", "kv-server");
        var outcome = Run(folder, "batch", "results");

        Assert.That(new Terms.RefusedBatch(refused.Error).Problems.Single(), Does.Contain("The last run filled 'kv-server (7)'."));
        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        string gradebook = folder.Read("results/gradebook.csv");
        Assert.That(SampleGradebook.Column(gradebook, "student")[2..], Is.EqualTo(["jlee@north.example", "jlee@south.example"]));
        Assert.That(SampleGradebook.Column(gradebook, "final_score"), Is.EqualTo(["28", "28", "30", "28"]));
        Assert.That(SampleGradebook.Column(gradebook, "framework"), Is.All.EqualTo("1.19.0"));
        Assert.That(folder.Read("results/canvas.csv"), Is.EqualTo(upload));
        Assert.That(File.Exists($"{folder.Path}/results/.lock"), Is.False, "OneDrive refuses that name");
    }

    [Test]
    public void The_course_asks_once_for_the_column_and_has_the_same_totals()
    {
        using var folder = Unpacked();
        string totals = folder.Read("totals/totals.csv");

        Assert.That(Total(folder), Does.Contain("--grade-column"));
        Assert.That(Total(folder, "--grade-column", "Labs") + Total(folder), Is.Empty);
        Assert.That(folder.Read("totals/totals.csv"), Is.EqualTo(totals));
    }

    [Test]
    public void The_course_notices_a_new_unknown_column()
    {
        using var folder = Unpacked();
        folder.Write("export.csv", folder.Read("export.csv")
            .Replace("Notes", "Notes,Agreed", StringComparison.Ordinal).Replace("email", "email,2", StringComparison.Ordinal));

        Assert.That(Total(folder, "--grade-column", "Labs").WithSlashes(), Does.Contain("has changed since (results/inputs.csv, line 8)"));
    }

    [Test]
    public void A_pass_of_watch_keeps_its_points_after_an_edit()
    {
        using var folder = new ScratchFolder();
        foreach (string name in (string[])["watch-A.json", "watch-A.passed.json"])
            folder.Write($".labs/kv-server/{name}", File.ReadAllText(Releases.PathOf("1.19.0", name)));
        var records = new WatchRecords(new LabCatalog(folder.Path), "kv-server");

        Assert.That((records.Find("A")?.Outcome, records.FindEarlierPass("A")?.Points), Is.EqualTo((WatchOutcome.OneTrial, 30)));
    }

    [Test]
    public void A_course_remembers_the_secret_of_its_autograders()
    {
        using var folder = new ScratchFolder();
        folder.Write(".labs/gradescope-secret.txt", File.ReadAllText(Releases.PathOf("1.19.0", "gradescope-secret.txt")));

        var secret = new AutograderSecret(new LabCatalog(folder.Path), given: null);

        Assert.That(secret.Description.WithSlashes(), Does.Contain("/srv/course/secret.txt, and contains that secret"));
    }

    private static string Total(ScratchFolder folder, params string[] options) =>
        Run(folder, ["course", "course.csv", "--out", "totals", .. options]).Error;

    private static LabsProcess.Outcome Run(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, arguments);

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.19.0", "term.zip"), folder.Path);
        return folder;
    }
}
