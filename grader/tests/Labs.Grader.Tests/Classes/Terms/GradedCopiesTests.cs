namespace Labs.Grader.Tests.Terms;

/// <summary>Checks that <c>labs copies</c> compares the work that counts in a results folder, whatever the download has now.</summary>
public sealed class GradedCopiesTests
{
    [Test]
    [Category("Thorough")]
    [Platform("Linux")]
    public void An_earlier_commit_that_counts_is_compared()
    {
        using var ana = new OneStudent();
        ana.Git("work 8 04T10:00:00 && work 0 06T10:00:00");
        ana.Grade();

        Assert.That(ComparedSource(ana, "ana"), Does.StartWith("// passes 8 "));
    }

    [Test]
    [Category("Thorough")]
    [Platform("Linux")]
    public void The_checkout_that_was_graded_is_compared_even_after_a_pull()
    {
        using var ana = new OneStudent();
        ana.Git("work 8 04T10:00:00");
        ana.Grade();
        ana.Git("work 0 06T10:00:00");

        Assert.That(ComparedSource(ana, "ana"), Does.StartWith("// passes 8 "));
    }

    [Test]
    public void A_replaced_attempt_that_counts_is_compared()
    {
        using var ana = new OneStudent();
        ana.Download(("rothana_11_501_KeyValueServer.cs", 8));
        ana.Grade();
        ana.Download(("rothana_11_502_KeyValueServer.cs", 1));
        ana.Grade();

        Assert.That(ComparedSource(ana, "rothana_11"), Does.StartWith("// passes 8 "));
        Assert.That(ana.Folder.Read("copies/index.html"), Does.Not.Contain("out of date").And.Not.Contain("Not compared"));
    }

    [Test]
    public void The_page_says_if_the_graded_files_are_lost_or_the_gradebook_is_out_of_date()
    {
        using var ana = new OneStudent();
        ana.Download(("rothana_11_501_KeyValueServer.cs", 8));
        ana.Grade();
        foreach (string file in Folders.FilesWithoutLinks(Path.Combine(ana.Folder.Path, "out", "submissions"))) File.AppendAllText(file, "?");
        ana.Decide("rothana_11,ignore,,");

        Copies(ana.Folder, "out");

        Assert.That(
            ana.Folder.Read("copies/index.html"),
            Does.Contain("<li>rothana_11 (Ana Roth): out has no intact copy").And.Contain("out of date: decisions.csv has changed"));
    }

    [TestCase("out", "--dry-run", "out has no gradebook")]
    [TestCase("kv-server out", "--dry-run", "out has no gradebook")]
    [TestCase("class", "--quiet", "'class' is not a results folder")]
    [TestCase("raft out", "--quiet", "out has the results of the lab kv-server, and not of raft")]
    [TestCase("out --teams yes", "--quiet", "--teams is for a download")]
    public void A_command_that_does_not_fit_the_results_is_refused(string arguments, string optionOfBatch, string problem)
    {
        using var ana = new OneStudent();
        ana.Download(("rothana_11_501_KeyValueServer.cs", 8));
        ana.Run(optionOfBatch);

        var outcome = Copies(ana.Folder, arguments.Split(' '));

        Assert.That(outcome.Error, Does.StartWith($"labs: {problem}"));
    }

    private static LabsProcess.Outcome Copies(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, ["copies", .. arguments, "--out", "copies"]);

    private static string ComparedSource(OneStudent ana, string submission)
    {
        var outcome = Copies(ana.Folder, "out", "--sources", "sources");
        Assert.That(outcome.Error, Is.Empty);
        return ana.Folder.Read($"sources/submissions/{submission}/{Term.Lab}/src/KeyValueServer.cs");
    }
}
