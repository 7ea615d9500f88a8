using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks the folders of release 1.5.0, the first with <c>options.csv</c>, <c>outputs.csv</c> and incomplete grades.</summary>
/// <remarks>Alice is two days late, and was graded twice. Bob's server throws. The course has one free late day.</remarks>
public sealed class StoredOptionsTests
{
    private VaultCourse _course = null!;

    [SetUp]
    public void Unpack()
    {
        _course = new VaultCourse();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.5.0", "term.zip"), _course.PathOf(""));
    }

    [TearDown]
    public void Delete() => _course.Dispose();

    [Test]
    public void A_resumed_batch_keeps_its_options_and_its_replaced_result()
    {
        var outcome = _course.Run("batch", "results");

        Assert.That(outcome.Output, Does.StartWith("Kept from the last run: --deadline "), outcome.Error);
        Assert.That(Column("results/gradebook.csv", "final_score"), Is.EqualTo(["60", "0"]));
        Assert.That(Column("results/gradebook.csv", "framework"), Is.All.EqualTo("1.5.0"));
        Assert.That(_course.PathOf("results/alice/result-1.5.0.json"), Does.Exist);
    }

    [Test]
    public void A_batch_knows_the_totals_that_were_made_from_it() =>
        Assert.That(_course.Run("batch", "results", "--forget", "deadline").Output, Does.Contain("totals.csv is out of date"));

    [TestCase("course.csv", "8", "0")]
    [TestCase("incomplete.csv", "", "")]
    public void The_course_keeps_its_late_day_and_counts_no_incomplete_grade(string labs, string alice, string bob)
    {
        // That release kept no list of its files, so only the instructor knows that the totals are unedited.
        File.Delete(_course.PathOf("course/totals.csv"));

        var outcome = _course.Run("course", labs, "--out", "course");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(Column("course/totals.csv", "total"), Is.EqualTo([alice, bob]));
    }

    private string[] Column(string file, string name) => SampleGradebook.Column(_course.Read(file), name);
}
