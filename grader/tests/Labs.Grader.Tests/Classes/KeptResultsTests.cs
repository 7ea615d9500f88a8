using System.IO.Compression;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests results folders that earlier releases wrote.</summary>
/// <remarks>Each <c>batch.zip</c> has a class, its finished results, and those of a batch that was killed during the second student. Alice
/// has all points and the line ends of Windows, Bob fails, and Carol's code does not compile.</remarks>
public sealed class KeptResultsTests
{
    private EchoClass _class = null!;

    [SetUp]
    public void MakeClass() => _class = new EchoClass();

    [TearDown]
    public void DeleteClass() => _class.Dispose();

    [TestCase("1.0.0")]
    [TestCase("1.1.0")]
    [TestCase("1.2.0")]
    [TestCase("1.3.0")]
    public void The_results_of_an_earlier_release_are_kept_and_all_files_are_written_from_them(string release)
    {
        Unpack(release);
        string[] before = Results("finished");
        File.WriteAllText(_class.PathOf("finished/adjustments.csv"), "scenario,set,reason\nIt says back what it hears,6,It was hard.\n");

        var outcome = _class.Grade("finished", "--resume", "--feedback", "back");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(Results("finished"), Is.EqualTo(before));
        Assert.That(outcome.Output, Does.StartWith("finished can't remember its options, "));
        string notice = $"All results are from release {release}, and this is release {Release.Current}; --regrade grades them again.";
        Assert.That(outcome.Output, Does.Contain(notice).And.Not.Contain("resubmitted, and"));
        Assert.That(_class.Read("finished/index.html"), Does.Contain(notice));
        Assert.That(Column("finished", "framework"), Is.EqualTo(new[] { release, release, release }));
        Assert.That(Column("finished", "final_score"), Is.EqualTo(new[] { "8", "0", "0" }));
        Assert.That(_class.Read("finished/bob/failures.html"), Does.Contain($"Release {release} graded this submission."));
        Assert.That(_class.Read("back/alice/report.html"), Does.Contain("<h1>echo: 8 of 8 points</h1>").And.Contain($"graded with release {release}"));
    }

    [TestCase("1.0.0")]
    [TestCase("1.1.0")]
    [TestCase("1.2.0")]
    public void A_half_finished_batch_is_completed_with_a_warning_and_can_be_graded_again(string release)
    {
        Unpack(release);
        string alice = _class.Read("killed/alice/result.json");

        var resumed = _class.Grade("killed", "--resume", "--quiet");
        string page = _class.Read("killed/index.html");
        string[] mixed = Column("killed", "framework");
        var again = _class.Grade("killed", "--regrade");

        string notice = $"so the students were not all graded in the same way: release {release} graded alice, and release {Release.Current} graded bob; carol.";
        Assert.That(resumed.Output, Does.Contain(notice), resumed.Error);
        Assert.That(page, Does.Contain(notice));
        Assert.That(mixed, Is.EqualTo(new[] { release, Release.Current, Release.Current }));
        Assert.That(again.Output, Does.Not.Contain("mixed"), again.Error);
        Assert.That(Column("killed", "framework"), Is.All.EqualTo(Release.Current));
        Assert.That(_class.Read($"killed/alice/result-{release}.json"), Is.EqualTo(alice));
    }

    [Test]
    public void A_kept_version_begins_to_count_although_this_release_would_not_compile_it()
    {
        // Carol's sources get Alice's result, as that of a version which has not counted so far.
        Unpack("1.3.0");
        string[] hashes = Column("finished", "submission_hash");
        string result = _class.Read("finished/alice/result.json").Replace(hashes[0], hashes[2], StringComparison.Ordinal);
        File.WriteAllText(_class.PathOf($"finished/carol/candidate-{hashes[2][..16]}.json"), result);
        File.Delete(_class.PathOf("finished/carol/result.json"));

        var outcome = _class.Grade("finished", "--resume");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(Column("finished", "final_score"), Is.EqualTo(new[] { "5", "0", "5" }));
    }

    [TestCase("--part", "A", "other scenarios (--part A,B)")]
    [TestCase("--seed", "0x7", "other seeds (--seed, --seed-secret)")]
    public void Another_option_is_refused_by_name_and_changes_nothing(string option, string value, string cause)
    {
        Unpack("1.0.0");
        var before = _class.Files("killed");

        var outcome = _class.Grade("killed", "--resume", option, value);

        Assert.That(outcome.Error, Does.StartWith($"labs: killed contains the results of another batch, with {cause}; "));
        Assert.That(_class.Files("killed"), Is.EqualTo(before));
    }

    [Test]
    public void Other_points_in_the_lab_need_no_new_trials_but_other_code_does()
    {
        _class.Add("alice", "return text;");
        _class.Grade("out");
        // This is the folder that an earlier lab.json, with 1 point for the first scenario, would have left.
        string suite = _class.Read("out/batch.txt").Split(' ')[2];
        foreach (string file in (string[])["out/batch.txt", "out/alice/result.json"]) Replace(file, suite, "abc");
        Replace("out/alice/result.json", "\"points\": 3", "\"points\": 1");
        Replace("out/alice/result.json", "\"score\": 3", "\"score\": 1");
        string stored = _class.Read("out/alice/result.json");
        string batch = _class.Read("out/batch.txt");

        var resumed = _class.Grade("out", "--resume");
        string kept = _class.Read("out/alice/result.json");
        File.WriteAllText(_class.PathOf("out/batch.txt"), batch.Replace(" code ", " code 0", StringComparison.Ordinal));
        var refused = _class.Grade("out", "--resume");

        Assert.That((resumed.Status, kept), Is.EqualTo((0, stored)), resumed.Error);
        Assert.That(stored, Does.Contain("\"points\": 1"));
        Assert.That(Column("out", "final_score"), Is.EqualTo(new[] { "5" }));
        Assert.That(refused.Error, Is.EqualTo("labs: the suite of echo has changed since out was graded; add --regrade to grade all submissions again\n"));
    }

    private void Unpack(string release) =>
        ZipFile.ExtractToDirectory(Path.Combine(LabsProcess.Root, "releases", release, "batch.zip"), _class.Folder);

    private void Replace(string file, string old, string text) =>
        File.WriteAllText(_class.PathOf(file), _class.Read(file).Replace(old, text, StringComparison.Ordinal));

    private string[] Results(string folder) =>
    [
        .. from file in _class.Files(folder).Keys
           where file.EndsWith(".json", StringComparison.Ordinal) && !file.StartsWith("submissions/", StringComparison.Ordinal)
           select _class.Read($"{folder}/{file}"),
    ];

    private string[] Column(string folder, string name) => SampleGradebook.Column(_class.Read($"{folder}/gradebook.csv"), name);
}
