using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.8.0 stored for the first time: due parts, coverage, stubs, shares, and the code of a trial.</summary>
/// <remarks><see cref="SavedPlanTests"/> runs its new step of a plan.</remarks>
public sealed class StoredPartsTests
{
    private const string Release = "1.8.0";

    [Test]
    public void The_due_parts_of_a_handout_are_read()
    {
        using var folder = new ScratchFolder();
        folder.Write(CourseSettings.FilePath, File.ReadAllText(Releases.PathOf(Release, "course.json")));
        folder.Write("labs/kv-server/lab.json", File.ReadAllText(Releases.PathOf("1.3.0", "kv-server.lab.json")));

        Assert.That(CourseSettings.Load(folder.Path).DueParts?["kv-server"], Is.EqualTo(["A", "B"]));
    }

    [Test]
    public void A_manifest_has_the_file_of_the_due_parts()
    {
        byte[] parts = File.ReadAllBytes(Releases.PathOf(Release, "due-parts.txt"));

        var manifest = ManifestFile.Read(File.ReadAllBytes(Releases.PathOf(Release, "handout.json")));

        var entry = manifest.Files.Single(file => file.Path == "course/suites/kv-server/due-parts.txt");
        Assert.That((entry.Owner, entry.Hash), Is.EqualTo((Owner.Course, Convert.ToHexStringLower(SHA256.HashData(parts)))));
    }

    [Test]
    public void A_result_keeps_its_coverage_when_it_is_written_again()
    {
        byte[] stored = File.ReadAllBytes(Releases.PathOf(Release, "result.json"));
        using var again = new MemoryStream();

        ResultFile.Write(again, ResultReader.Read(stored));

        var written = JsonNode.Parse(again.ToArray())!;
        Assert.That(written["coverage"]?.ToJsonString(), Is.EqualTo("""{"parts":["B"],"labMaxScore":100}"""));
        Assert.That(written["tests"]!.ToJsonString(), Is.EqualTo(JsonNode.Parse(stored)!["tests"]!.ToJsonString()));
    }

    [TestCase("whole-part", "It_comes_back_within_a_second")]
    [TestCase("one-subject", "It_says_back_what_it_hears")]
    public void A_stub_must_lose_the_same_scenario(string name, string scenario)
    {
        var (suite, stub) = Open($"stubs/{name}.variant");

        Assert.That(stub.Stub?.DemandsIn(suite).MustLose, Is.EquivalentTo([scenario]));
        Assert.That(stub.Warnings, Is.Empty);
    }

    [Test]
    public void A_mutant_keeps_its_share()
    {
        var mutant = Open("blunt.mutant").Mutant;

        Assert.That(mutant.Share, Is.EqualTo(new FailureShare(10, "It_comes_back_within_a_second")));
        Assert.That(mutant.Warnings, Is.Empty);
    }

    [Test]
    public void A_shown_trial_names_the_code_that_ran()
    {
        const string Scenario = "Commands_return_the_answers_of_the_machine";
        using var folder = new ScratchFolder();
        folder.Write($".labs/kv-raft/{Scenario}.trial.json", File.ReadAllText(Releases.PathOf(Release, "trial.json")));

        var trial = new ShownTrialStore(folder.Path).FindTrialToDebug("kv-raft", Scenario)?.Trial;

        Assert.That((trial?.Submission, trial?.References.Single()), Is.EqualTo(("ada", "raft")));
    }

    private static (Suite Suite, Mutant Mutant) Open(string file)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("echo").Suite;
        return (suite, MutantBank.Open(catalog, suite.Lab).Find(Releases.PathOf(Release, file)));
    }
}
