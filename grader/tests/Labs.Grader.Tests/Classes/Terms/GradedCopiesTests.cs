namespace Labs.Grader.Tests.Terms;

/// <summary>Checks that <c>labs copies</c> compares all work that a results folder has graded, whatever the download has now.</summary>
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
    [Category("Thorough")]
    [Platform("Linux")]
    public void A_late_commit_that_only_late_days_would_count_is_compared_even_if_it_is_gone()
    {
        using var ana = new OneStudent();
        ana.Folder.Write("roster.csv", "login\nana\nbo\n");
        ana.Folder.Write("Z.cs", CopiesTests.Loop);
        string copy = $"cp ../../Z.cs labs/{Term.Lab}/src";
        ana.Git($"{copy} && work 8 04T10:00:00", "class/bo");
        ana.Git($"work 7 04T10:00:00 && {copy} && work 8 06T10:00:00 && git rev-parse --short=7 HEAD > ../../late.txt");
        string[] batch = ["batch", Term.Lab, "class", "--out", "out", "--part", "A", "--roster", "roster.csv"];
        TermRun.Run(ana.Folder, [.. batch, "--deadline", "2026-11-05 23:59 UTC, 100% a day"], graded: []);
        Assert.That(ana.Cell("days_late"), Is.EqualTo("0"));
        Assert.That(ana.Cell("with_late_days"), Does.EndWith("30"));
        ana.Git("git reset -q --hard HEAD~");
        TermRun.Run(ana.Folder, ["batch", "out"], graded: []);

        var outcome = Copies(ana.Folder, "out");

        string late = $"commit {ana.Folder.Read("late.txt").Trim()}";
        Assert.That(outcome.Output, Does.StartWith("Submissions compared: 2. Pairs to look at: 1,"), outcome.Error);
        Assert.That(ana.Folder.Read("copies/index.html"), Does.Match($@">ana and bo</a><td>{late} and commit \w+ \(in the gradebook\)"));
        Assert.That(ana.Folder.Read("copies/pair-1.html"), Does.Contain($"Version: {late}<"));
    }

    [Test]
    public void A_pair_appears_once_however_many_versions_were_graded()
    {
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login\nana\nbo\n");
        foreach (int passes in (int[])[1, 2, 3])
        {
            ana.Download(("ana/KeyValueServer.cs", passes), ("bo/KeyValueServer.cs", passes));
            if (passes < 3) foreach (string name in (string[])["ana", "bo"]) ana.Folder.Write($"class/{name}/Z.cs", CopiesTests.Loop);
            ana.Grade();
        }

        var outcome = Copies(ana.Folder, "out");

        Assert.That(outcome.Output, Does.Contain("Pairs to look at: 1,"), outcome.Error);
        Assert.That(ana.Folder.Read("copies/index.html"), Does.Match(@">ana and bo</a><td>ana~\w{7} and bo~\w{7}\n"));
    }

    [Test]
    [Platform("Linux")]
    public void Files_whose_names_some_systems_refuse_are_compared_and_exported()
    {
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login\nana\nbo\n");
        ana.Download(("ana/KeyValueServer.cs", 8), ("bo/KeyValueServer.cs", 8));
        ana.Folder.Write("class/ana/Why?.cs", CopiesTests.Loop);
        ana.Folder.Write("class/ana/Why\".cs", "class Quoted;");
        ana.Folder.Write("class/bo/Z.cs", CopiesTests.Loop);
        ana.Grade();

        var outcome = Copies(ana.Folder, "out", "--sources", "sources");

        Assert.That(outcome.Output, Does.StartWith("Submissions compared: 2. Pairs to look at: 1,"), outcome.Error);
        Assert.That(Folders.FilesWithoutLinks(Path.Combine(ana.Folder.Path, "sources", "submissions", "ana")).Count(), Is.EqualTo(3));
    }

    [Test]
    public void A_resumed_batch_saves_the_sources_that_are_missing()
    {
        using var ana = new OneStudent();
        ana.Download(("rothana_11_501_KeyValueServer.cs", 8));
        ana.Grade();
        string stored = Directory.GetFiles(Path.Combine(ana.Folder.Path, "out", "submissions"), "*.json").Single();
        string intact = File.ReadAllText(stored);
        File.WriteAllText(stored, intact[..^9]);

        ana.Grade();

        Assert.That(File.ReadAllText(stored), Is.EqualTo(intact));
    }

    [Test]
    public void The_folders_with_sources_that_earlier_releases_kept_are_compared()
    {
        using var ana = new OneStudent();
        ana.Download(("rothana_11_501_KeyValueServer.cs", 8));
        ana.Grade();
        foreach (string file in Directory.GetFiles(Path.Combine(ana.Folder.Path, "out", "submissions"), "*.json")) File.Delete(file);

        Assert.That(ComparedSource(ana, "rothana_11"), Does.StartWith("// passes 8 "));
    }

    [TestCase("second-try", "Pairs to look at: 1,", "")]
    [TestCase(null, "Pairs to look at: 0,", "not compared: ana: it was graded earlier, but no longer belongs")]
    public void Results_under_a_former_name_are_compared_if_their_author_is_known(string? newName, string pairs, string unread)
    {
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login\nana\nbo\n");
        ana.Download(("ana/KeyValueServer.cs", 1), ("bo/KeyValueServer.cs", 8));
        foreach (string name in (string[])["ana", "bo"]) ana.Folder.Write($"class/{name}/Z.cs", CopiesTests.Loop);
        ana.Grade();
        Folders.Delete(Path.Combine(ana.Folder.Path, "class", "ana"));
        if (newName is not null)
        {
            ana.Folder.Write($"class/{newName}/KeyValueServer.cs", MadeUpGrader.SourceOf(new Work(8, Id: 2)));
            ana.Decide($"{newName},ana,,");
        }

        ana.Grade();

        var outcome = Copies(ana.Folder, "out");

        Assert.That(outcome.Output, Does.Contain(pairs), outcome.Error);
        Assert.That(outcome.Error, unread.Length == 0 ? Is.Empty : Does.Contain(unread));
    }

    [Test]
    public void The_overview_names_identical_files_unless_they_are_starter_code_or_of_one_team()
    {
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login,team\nana,Team 1\nbo,Team 1\ncy,Team 2\ndi,Team 2\ned,\nfay,\ngil,\n");
        (string Login, int Passes)[] work = [("ana", 1), ("bo", 1), ("cy", 2), ("di", 2), ("ed", 2)];
        ana.Download([.. work.Select(one => ($"{one.Login}/KeyValueServer.cs", one.Passes))]);
        foreach (string login in (string[])["fay", "gil"])
            ana.Folder.Write($"class/{login}/KeyValueServer.cs", MadeUpGrader.SourceOf(Work.Skeleton));

        ana.Grade("--teams", "yes");

        Assert.That(ana.Folder.Read("out/index.html"), Does.Contain("Identical files</h2>\n<ul>\n<li>3 submissions: cy · di · ed\n</ul>"));
    }

    [Test]
    public void The_overview_names_identical_files_that_do_not_compile_and_orders_numbers_in_names()
    {
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login,section\ns1,10\ns10,2\ns2,1\ns3,1\ns4,1\n");
        ana.Download(("s1/KeyValueServer.cs", -1), ("s2/KeyValueServer.cs", -1), ("s10/KeyValueServer.cs", 1));
        foreach (string login in (string[])["s3", "s4"]) ana.Folder.Write($"class/{login}.zip", "not an archive");

        ana.Grade();

        string page = ana.Folder.Read("out/index.html");
        Assert.That(page, Does.Contain("Identical files</h2>\n<ul>\n<li>2 submissions: s1 · s2\n</ul>"));
        Assert.That(page, Does.Contain("""<option value="1">1<option value="2">2<option value="10">10"""));
        Assert.That(page, Does.Match("""(?s)data-names="s2".*data-names="s10" """));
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
