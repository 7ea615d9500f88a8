using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Checks what release 1.20.0 stored for the first time: a lock, the copy of a checkout, and the lists of <c>copies</c>.</summary>
/// <remarks>Bo is late despite an extension, and Cy has a clone. The roster has a row of units, which that release dropped.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class StoredCheckoutTests
{
    [Test]
    [Category("Thorough")]
    public void A_resume_asks_for_the_roster_to_be_mended_and_keeps_the_results_and_the_scores()
    {
        using var folder = Unpacked();
        string gradebook = folder.Read("results/gradebook.csv");

        var refused = Run(folder, "batch", "results");
        string afterRefusal = folder.Read("results/gradebook.csv");
        folder.Write("roster.csv", folder.Read("roster.csv").Replace(",,,(days)\n", ",,,\n", StringComparison.Ordinal));
        var resumed = Run(folder, "batch", "results");
        var totals = Run(folder, "course", "course.csv", "--out", "totals");

        Assert.That(refused.Error, Does.Contain("line 3: '(days)' in the column 'Extension'"));
        Assert.That(resumed.Error + totals.Error, Is.Empty);
        string afterResume = Classes.Gradebook.InFormerOrder(folder.Read("results/gradebook.csv"));
        Assert.That(new[] { afterRefusal, afterResume }, Is.All.EqualTo(gradebook));
        Assert.That(SampleGradebook.Column(gradebook, "framework"), Is.All.EqualTo("1.20.0"));
    }

    [Test]
    public void Copies_finds_the_checkout_and_replaces_only_the_files_in_its_lists()
    {
        using var folder = Unpacked();
        Folders.Delete(Path.Combine(folder.Path, "class", "cy"));
        folder.Write("copies/notes.txt", "Ask Bo.");

        var outcome = Run(folder, "copies", "results", "--out", "copies", "--sources", "sources");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(Directory.GetFiles($"{folder.Path}/sources", "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText),
            Has.One.Contains("// Cy"));
        Assert.That(folder.Read("copies/notes.txt"), Is.EqualTo("Ask Bo."));
    }

    private static LabsProcess.Outcome Run(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, arguments);

    private static ScratchFolder Unpacked()
    {
        var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.20.0", "term.zip"), folder.Path);
        return folder;
    }
}
