using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the suite of <c>kv-server</c> blames the right call if the release of a lock returns too early.</summary>
[Category("Thorough")]
public sealed class EarlyReleaseTests
{
    // With this seed, another client acquires and releases the lock while the wrong release is under way.
    private const ulong Seed = 0x29a0922491cc62aa;

    [Test]
    public void The_message_has_the_time_of_the_wrong_release_even_if_another_one_began_later()
    {
        var catalog = new LabCatalog(BuiltLab.RootFolder);
        var built = catalog.LoadSuite("kv-server");
        var bank = MutantBank.Open(catalog, built.Suite.Lab);
        var mutant = bank.Find(Path.GetFullPath("../checks/release-without-a-get-gives-up.mutant", bank.Folder));
        var subject = new MutantCompiler(built, catalog, checksBans: false).Load(mutant);

        var failure = TrialRunner.Run(built.Suite.Find("Search_in_locks")!, subject, Seed).Run.Failure!;

        Assert.That(failure.Violation.Text, Does.Contain($"returned at {TraceText.Time(failure.At)}, before any reply"));
    }
}
