using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks a results folder of release 1.4.0, the first one with <c>times.csv</c> and <c>inputs.csv</c>.</summary>
/// <remarks>Bob fails a hidden scenario, Carol is excused, and the roster makes Dave two days late.</remarks>
public sealed class StoredRecordsTests
{
    private ScratchFolder _folder = null!;

    [SetUp]
    public void Unpack()
    {
        _folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.4.0", "term.zip"), _folder.Path);
    }

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void A_resumed_batch_keeps_the_scores_and_the_excuse()
    {
        var outcome = Resume();

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(Column("results/gradebook.csv", "final_score"), Is.EqualTo(["100", "85", "", "60"]));
        Assert.That(Column("results/gradebook.csv", "state"), Is.EqualTo(["graded", "graded", "excused", "graded"]));
        Assert.That(Column("results/gradebook.csv", "framework"), Is.All.EqualTo("1.4.0"));
    }

    [Test]
    public void A_recorded_time_does_not_count_for_other_sources()
    {
        const string Source = "class/alice/labs/vault/src/Theirs.cs";
        _folder.Write(Source, _folder.Read(Source) + "// Changed after the deadline.");

        var outcome = Resume("--dry-run");

        Assert.That(outcome.Output, Does.Match("(?m)^unresolved .*alice"), outcome.Error);
    }

    [Test]
    public void The_course_has_the_same_totals()
    {
        var outcome = Total();

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(Column("again/totals.csv", "total"), Is.EqualTo(["10", "8.5", "", "6"]));
    }

    [Test]
    public void The_course_notices_that_a_recorded_input_has_changed()
    {
        _folder.Write("roster.csv", _folder.Read("roster.csv").Replace("10-17", "10-16", StringComparison.Ordinal));

        Assert.That(Total().Error, Does.Contain("roster.csv has changed"));
    }

    private LabsProcess.Outcome Resume(params string[] options) => LabsProcess.RunIn(_folder.Path,
    [
        "batch", "vault", "class", "--out", "results", "--roster", "roster.csv", "--resume",
        "--deadline", "2026-10-15 23:59 UTC, 20% a day", .. options,
    ]);

    private LabsProcess.Outcome Total() => LabsProcess.RunIn(_folder.Path, "course", "course.csv", "--out", "again");

    private string[] Column(string file, string name) => SampleGradebook.Column(_folder.Read(file), name);
}
