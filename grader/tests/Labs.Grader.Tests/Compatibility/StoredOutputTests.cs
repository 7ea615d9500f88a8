using System.IO.Compression;
using Labs.Grader.Files;
using Labs.Grader.Tests.Terms;

namespace Labs.Grader.Tests;

/// <summary>Checks the output folders of release 1.20.0, in which only <c>copies</c> kept lists of its files.</summary>
/// <remarks>Neither Ana's nor Ben's work compiles. The batch had <c>--canvas</c>, <c>--canvas-column</c>, <c>--feedback</c>, a secret and
/// <c>--show-seeds</c>. The course has one free late day.</remarks>
public sealed class StoredOutputTests
{
    private const string AnasReport = "feedback/rothana_11/report.md";

    private ScratchFolder _folder = null!;

    [SetUp]
    public void Unpack()
    {
        _folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.20.0", "handed-back.zip"), _folder.Path);
    }

    [TearDown]
    public void Delete() => _folder.Dispose();

    [Test]
    public void A_batch_keeps_the_options_that_were_given_under_their_former_names()
    {
        File.Delete($"{_folder.Path}/results/canvas.csv");

        Assert.That(Batch(), Does.Contain("--grade-column Lab --grade-file export.csv"));
        Assert.That(SampleGradebook.Column(_folder.Read("results/canvas.csv"), "Lab (7)")[1..], Is.EqualTo(["0", "0"]));
        Assert.That(Run("batch", "results", "--canvas", "export.csv").Status, Is.EqualTo(2));
    }

    [Test]
    public void Untouched_feedback_is_replaced([Values] bool regrades)
    {
        string before = _folder.Read(AnasReport);

        Assert.That(Batch(regrades ? ["--regrade"] : []), Does.Not.Contain("were not replaced"));
        Assert.That(_folder.Read(AnasReport), Is.Not.EqualTo(before));
    }

    [Test]
    public void Only_the_edited_report_is_kept()
    {
        string edited = _folder.Read(AnasReport) + "Please see me.";
        _folder.Write(AnasReport, edited);

        Assert.That(Batch(), Does.Contain("may be out of date: rothana_11/report.md. ").And.Contain("Move or delete them"));
        Assert.That(_folder.Read(AnasReport), Is.EqualTo(edited));
    }

    [Test]
    public void Totals_are_taken_over_while_they_are_current_and_can_then_change()
    {
        Assert.That(Course().Error, Is.Empty);
        Assert.That(Course("--late-days", "3").Error, Is.Empty);
        Assert.That(SampleGradebook.Column(_folder.Read("course/totals.csv"), "late_days_left"), Is.All.EqualTo("3"));
    }

    [Test]
    public void Other_totals_may_have_been_edited_and_are_refused_with_advice()
    {
        string before = _folder.Read("course/totals.csv") + _folder.Read("course/options.csv");

        var outcome = Course("--late-days", "3");

        Assert.That(outcome.Error.WithSlashes(), Does.StartWith("labs: course/totals.csv would be overwritten").And.Contain("delete"));
        Assert.That(_folder.Read("course/totals.csv") + _folder.Read("course/options.csv"), Is.EqualTo(before));
    }

    [Test]
    public void The_lists_of_copies_still_name_all_its_files()
    {
        foreach (string option in (string[])["--out", "--sources"]) new OwnedFolder($"{_folder.Path}/copies", option).Replace([]);

        Assert.That(
            Directory.GetFileSystemEntries($"{_folder.Path}/copies").Select(Path.GetFileName),
            Is.EquivalentTo([".labs-out", ".labs-sources"]));
    }

    private string Batch(params string[] options) => TermRun.Run(_folder, ["batch", "results", .. options], graded: []);

    private LabsProcess.Outcome Course(params string[] options) => Run(["course", "course.csv", "--out", "course", .. options]);

    private LabsProcess.Outcome Run(params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], _folder.Path, arguments);
}
