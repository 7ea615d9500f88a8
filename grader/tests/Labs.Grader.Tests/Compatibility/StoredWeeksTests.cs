using Labs.Grader.Authoring;
using Labs.Grader.Classes;
using Labs.Grader.Updating;
using static Labs.Grader.Tests.SampleGradebook;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.9.0 stored for the first time: a manifest's texts, repeated parts, gaps, and a stub's rules.</summary>
public sealed class StoredWeeksTests
{
    [Test]
    public void A_manifest_has_the_text_of_the_due_parts()
    {
        var manifest = ManifestFile.Read(File.ReadAllBytes(PathOf("handout.json")));

        Assert.That(manifest.Files.Single(file => file.Path == "course/suites/kv-server/due-parts.txt").Text, Is.EqualTo("A,B\n"));
    }

    [TestCase("yes", ExpectedResult = false)]
    [TestCase("", ExpectedResult = true)]
    public bool A_course_warns_of_a_repeated_part_unless_its_file_confirms_it(string repeat)
    {
        using var folder = new ScratchFolder();
        folder.Write("course.csv", File.ReadAllText(PathOf("course.csv")).Replace("yes", repeat, StringComparison.Ordinal));
        foreach (string week in (string[])["week-1", "week-2"])
        {
            folder.Write($"{week}/batch.txt", $"{new BatchSettings("one", "a", "1.9.0", "seed 0x1", "own", "3 a", "", "30", "a")}\n");
            folder.Write($"{week}/gradebook.csv", new SampleGradebook([], [Work("ana")]).Text);
        }

        var outcome = LabsProcess.RunIn(folder.Path, "course", "course.csv", "--out", "out");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        return outcome.Output.Contains("in both week 1 and week 2", StringComparison.Ordinal);
    }

    [Test]
    public void A_list_of_gaps_names_its_mutant()
    {
        const string Pause = "private const int FirstPauseMilliseconds";
        var mutant = new Mutant($"broadcast/src/BroadcastServer.cs: {Pause} = 250; => {Pause} = 0;", "", "", [], []);

        var lists = SurvivorList.All.Where(list => list.Find(PathOf(""), [mutant]).Count > 0);

        Assert.That(lists.Select(list => list.Judgment), Is.EqualTo(["known gaps"]));
    }

    [Test]
    public void A_stub_keeps_the_rule_that_it_breaks()
    {
        string path = PathOf("stubs/no-table.variant");

        Assert.That(Stub.Of(EditFile.Parse(path, File.ReadAllText(path))).Breaks, Is.EqualTo(["keys-stay"]));
    }

    private static string PathOf(string file) => Releases.PathOf("1.9.0", file);
}
