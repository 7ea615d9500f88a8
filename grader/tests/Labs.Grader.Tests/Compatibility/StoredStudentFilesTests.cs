using System.IO.Compression;
using Labs.Grader.Grading;
using Labs.Grader.Questions;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the files that release 1.3.0 left in a student's folder <c>.labs</c> still open.</summary>
/// <remarks>The commands ignore a file that they can't read, so each test asks for its content. The student of <c>student.zip</c> ran two
/// hunts, broke the solution, and then ran <c>grade</c>, <c>watch</c>, <c>shrink</c> and <c>debug --event 3</c>.</remarks>
public sealed class StoredStudentFilesTests
{
    private const string Scenario = "A_written_value_survives_a_crash";
    private const ulong Seed = 0x8e151885ab5c6140;
    private const ulong TraceHash = 0x6d2284724d4bc41e;

    private KeeperCourse _course = null!;

    [SetUp]
    public void Unpack()
    {
        _course = new KeeperCourse();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.3.0", "student.zip"), _course.Root, overwriteFiles: true);
    }

    [TearDown]
    public void Delete() => _course.Dispose();

    [Test]
    public void The_record_of_watch_is_read()
    {
        var record = new WatchRecords(new LabCatalog(_course.Root), "keeper").Find("A");

        Assert.That((record?.Release, record?.Outcome, record?.Scenario), Is.EqualTo(("1.3.0", WatchOutcome.Failed, Scenario)));
    }

    [Test]
    public void The_status_shows_the_last_grade() =>
        Assert.That(_course.Run("status", "keeper").Output, Does.StartWith("keeper: 10 of 100 points,").And.Contain("lab updated since"));

    [Test]
    public void A_debugger_starts_in_the_shrunk_run_at_its_event()
    {
        var shown = new ShownTrialStore(_course.Root);

        var (trial, stop) = shown.FindTrialToDebug("keeper", Scenario)!.Value;

        Assert.That((shown.Last()?.Scenario, stop), Is.EqualTo((Scenario, 3)));
        Assert.That((trial.Attempt.Seed, trial.TraceHash, trial.ShrunkFrom), Is.EqualTo((Seed, TraceHash, TraceHash)));
        Assert.That(trial.Attempt.Schedule.Keys, Is.EqualTo(["crash keeper/0 #1"]));
        Assert.That(_course.Run("debug", "--event", "4").Output, Does.Contain("before event 4, in keeper/0 at"));
    }

    [Test]
    public void A_trial_that_was_not_shrunk_is_read()
    {
        File.Delete(_course.PathOf($".labs/keeper/{Scenario}.shrunk.trial.json"));

        var trial = new ShownTrialStore(_course.Root).FindTrialToDebug("keeper", Scenario)?.Trial;

        Assert.That((trial?.Attempt.Seed, trial?.TraceHash, trial?.LastEvent), Is.EqualTo((Seed, TraceHash, 10)));
    }

    [Test]
    public void The_last_hunts_are_read()
    {
        // The second hunt found no new line, which makes later hunts forget the first one.
        string path = _course.PathOf(".labs/keeper/hunts.txt");
        var hunts = new LastHunts(new LabCatalog(_course.Root), "keeper");
        var afterBoth = hunts.Avoided(seed: null);
        File.WriteAllLines(path, File.ReadAllLines(path)[..1]);

        Assert.That(afterBoth, Is.Empty);
        Assert.That(hunts.Avoided(seed: null), Is.EqualTo(["e51aec8f"]));
    }

    [Test]
    public void The_failed_seeds_are_read() => Assert.That(new RememberedSeeds(_course.Root).Of("keeper", Scenario), Has.Member(Seed));

    [Test]
    public void The_schedule_gives_the_same_run()
    {
        var outcome = _course.Run("replay", "keeper", "--schedule", $".labs/keeper-{Scenario}-{Seeds.Format(Seed)}.json");

        Assert.That(outcome.Output, Does.EndWith("The run is the same as that of the file, event by event.\n"), outcome.Error);
    }
}
