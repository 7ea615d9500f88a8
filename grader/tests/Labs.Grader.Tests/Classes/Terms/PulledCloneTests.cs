namespace Labs.Grader.Tests.Terms;

/// <summary>Tests a time beside the name of a clone, and a clone whose pull has failed.</summary>
[Parallelizable(ParallelScope.Children)]
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class PulledCloneTests
{
    private const string Punctual = "2026-11-05 23:50";

    [TestCase("work 99 06T00:10; work -1 11T12:00", "", Punctual, "30")]
    [TestCase("work 0 06T00:10; work 99 11T12:00", "", Punctual, "0")]
    [TestCase("work 99 06T00:10; work 2 06T09:00", "", Punctual, "30")]
    [TestCase("work 99 05T10:00; work 2 06T00:10", "", Punctual, "30")]
    [TestCase("work 99 05T10:00; work 2 11T12:00", "", "2026-11-06 10:00", "29")]
    [TestCase("work 99 06T00:10", "work 99 07T12:00", Punctual, "30")]
    public void The_instructor_is_asked_which_commit_a_time_is_for(string commits, string pulled, string time, string score)
    {
        using var ana = new OneStudent();
        ana.Git(commits);
        ana.Decide($"ana,,{time}");
        if (pulled != "") ana.Grade();
        ana.Git(pulled);

        Assert.That(ana.Grade(), Is.Empty);
        Assert.That(ana.Cell("note"), Does.Contain("which commit the time beside ana is for: ana~"));
        string first = ana.Rows[0];
        foreach (string answer in (string[])[$"{first},,{time}", $"{first},counts"])
        {
            ana.Decide($"ana,,{time}", answer);
            Assert.That(ana.Grade(), Is.EqualTo(score), ana.Output);
        }
    }

    [TestCase("work 2 05T23:00; work 99 06T00:10")]
    [TestCase("work 2 05T23:00; work 99 06T00:10; work 99 11T12:00")]
    public void A_time_raises_no_question_if_its_commit_does_not_matter(string commits)
    {
        using var ana = new OneStudent();
        ana.Git(commits);
        ana.Decide($"ana,,{Punctual}");

        Assert.That(ana.Grade(), Is.EqualTo("30"), ana.Output);
        Assert.That(ana.Cell("arithmetic"), Does.Contain("(decisions.csv, for ana~"));
    }

    [Test]
    public void A_question_about_a_commit_that_teammates_share_names_the_clone_of_its_row()
    {
        using var ana = new OneStudent();
        ana.Folder.Write("roster.csv", "login,team\nana,Team 1\nben,Team 1\n");
        ana.Git("work 99 07T10:00 --date=2026-11-05T10:00Z; work 2 08T10:00; git clone -q . ../ben");
        List<string> answers = [];

        while (ana.Grade("--teams", "yes") == "")
        {
            string row = ana.Rows.Single();
            Assert.That(ana.Cell("note"), Does.StartWith($"unresolved: {row.Split('~')[0]}'s submission time"));
            Assert.That(answers, Has.None.StartWith(row));
            answers.Add($"{row},,2026-11-06 10:00");
            ana.Decide([.. answers]);
        }

        Assert.That(answers, Is.Not.Empty);
        Assert.That(ana.Cell("final_score"), Is.EqualTo("29"));
    }

    [TestCase("work 99 05T10:00 --amend", true)]
    [TestCase("work 99 03T10:00 --amend", true)]
    [TestCase("work 99 05T10:00", true)]
    [TestCase("work 99 06T10:00; work -1 06T11:00; work 0 12T10:00", true)]
    [TestCase("work 2 05T10:00; work 2 06T10:00", false)]
    [TestCase("work 99 12T10:00", false)]
    [TestCase("touch README; work 2 04T10:00 --amend", false)]
    [TestCase("git checkout -qb next; work 99 05T10:00", false)]
    public void A_clone_is_out_of_date_if_its_upstream_branch_changes_the_score(string pushed, bool isOutOfDate)
    {
        using var ana = new OneStudent();
        ana.Git($"work 2 04T10:00; git clone -q . ../class/ana; {pushed}; git -C ../class/ana fetch -q", "origin");

        Assert.That(ana.Grade() == "", Is.EqualTo(isOutOfDate), ana.Output);
        if (!isOutOfDate) return;

        Assert.That(ana.Output, Does.Contain("its upstream branch origin/main"));
        Assert.That(ana.Folder.Read("out/index.html"), Does.Contain("git pull --ff-only").And.Not.Contain("delete the clone"));
        ana.Decide($"{ana.Rows[1]},counts");
        Assert.That(ana.Grade(), Is.Not.Empty);
        Assert.That(ana.Cell("score"), Is.EqualTo("30"));
    }

    [TestCase("best", "work 2 12T10:00 --amend", "30")]
    [TestCase("best", "work 2 06T10:00", "30")]
    [TestCase("best", "work 2 05T10:00", "")]
    [TestCase("latest", "work 2 06T10:00", "")]
    [TestCase("latest", "work 2 12T10:00", "30")]
    public void Worse_work_upstream_matters_only_if_it_replaces_the_checked_out_work_in_time(string policy, string pushed, string score)
    {
        using var ana = new OneStudent { Attempts = policy };
        ana.Git($"work 99 04T10:00; git clone -q . ../class/ana; {pushed}; git -C ../class/ana fetch -q", "origin");

        Assert.That(ana.Grade(), Is.EqualTo(score), ana.Output);
    }

    [TestCase("")]
    [TestCase("--amend")]
    public void A_graded_commit_that_no_longer_competes_is_named(string option)
    {
        using var ana = new OneStudent();
        ana.Git("work 99 04T10:00");
        ana.Grade();
        string commit = ana.Cell("commit")[..7];

        ana.Git($"work 2 05T10:00 {option}");

        Assert.That(ana.Grade(), Is.Not.Empty);
        Assert.That(ana.Output, Does.Match($@"Graded work would get more points .1.:\n.*ana~{commit} .*on time. would get 30 points"));
    }
}
