using System.IO.Compression;
using System.Text.Json.Nodes;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.14.0 stored for the first time: copies of attempts, their decisions, and a failure's story.</summary>
/// <remarks>A new download has replaced the attempt of Ana that counts. Ben has a time beside his current attempt's hash.</remarks>
public sealed class StoredCopiesTests
{
    private const string Release = "1.14.0";

    [Test]
    public void A_regrade_finds_the_copy_of_a_replaced_attempt_and_the_time_of_a_current_one()
    {
        using var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf(Release, "term.zip"), folder.Path);

        var outcome = LabsProcess.RunIn(folder.Path, "batch", "results", "--regrade");

        string gradebook = folder.Read("results/gradebook.csv");
        Assert.That(outcome.Output + outcome.Error, Does.Not.Contain("has no effect").And.Not.Contain("lacks"));
        Assert.That(SampleGradebook.Column(gradebook, "final_score"), Is.EqualTo(["5", "4"]));
        Assert.That(SampleGradebook.Column(gradebook, "framework"), Is.All.EqualTo(Testing.Release.Current));
    }

    [Test]
    public void A_result_keeps_the_story_and_the_line_of_its_test()
    {
        byte[] stored = File.ReadAllBytes(Releases.PathOf(Release, "result.json"));
        using var again = new MemoryStream();

        ResultFile.Write(again, ResultReader.Read(stored));

        Assert.That(TestsIn(again.ToArray()), Does.Contain("\"during\"").And.Contain("\"test\"").And.EqualTo(TestsIn(stored)));

        static string TestsIn(byte[] json) => JsonNode.Parse(json)!["tests"]!.ToJsonString();
    }
}
