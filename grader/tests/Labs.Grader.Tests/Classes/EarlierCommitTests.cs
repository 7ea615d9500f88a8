namespace Labs.Grader.Tests;

/// <summary>Tests clones whose students kept working after the deadline.</summary>
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class EarlierCommitTests
{
    private const string Due = "2026-10-15 23:59 UTC, 1 point a day, 4 days";

    [TestCase("right 14; right 15; right 18", "latest", "2", @"work in commit \w{7} \(15 Oct 08:00, on time\), .*'counts' beside ana~")]
    [TestCase("right 15; broken 18", "latest", "0", "earlier work in commit")]
    [TestCase("skeleton 01; right 18", "latest", "2", @"no extension\)$")]
    [TestCase("right 15; broken 18", "best", "5", @"commit \w{7} counts")]
    [TestCase("right 15; right 25", "best", "5", @"commit \w{7} counts")]
    [TestCase("broken 15; right 16; right 18", "best", "4", "1 day late")]
    [TestCase("broken 15; right 18", "best", "2", @"earlier work in commit \w{7} \(15 Oct 08:00, on time\), which gets 0 points")]
    [TestCase("right 17; right 15; right 18", "best", "", "unresolved")]
    [TestCase("right 15; lose; right 18", "best", "", "unresolved")]
    [TestCase("skeleton 01; lose; right 18", "best", "2", @"no extension\)$")]
    [TestCase("right 14; right 15; git mv ../src ../../../src; broken 18", "best", "5", @"commit \w{7} counts")]
    [TestCase("right 14; broken 15; git rev-parse HEAD > ../../../.git/shallow", "best", "", "unresolved")]
    [TestCase("broken 12; broken 13; broken 14", "best", "0", @"also tried 2 earlier commits, back to commit \w{7} \(12 Oct 08:00")]
    [TestCase("rm ./*.cs; echo notes > README; save 01", "best", "0", "the clone lacks this lab")]
    [TestCase("right 14; rm ./*.cs; echo notes > README; save 15", "best", "", "unresolved")]
    [TestCase("right 14; echo { >> Theirs.cs", "best", "", "unresolved")]
    [TestCase("right 14; echo { >> Theirs.cs", "latest", "0", "doesn't compile")]
    public void An_earlier_commit_with_work_is_named_and_can_be_the_best(string commits, string policy, string score, string line)
    {
        using var echo = ClassOf(commits);

        var outcome = echo.Grade("out", "--deadline", Due, "--attempts", policy);

        Assert.That(echo.Column("final_score"), Is.EqualTo(new[] { score }), outcome.Output + outcome.Error);
        Assert.That(echo.Column("arithmetic")[0], Does.Match(line));
        Assert.That(outcome.Output, Does.Contain($"ana: {echo.Column("arithmetic")[0]}"));
    }

    [Test]
    public void The_result_of_an_earlier_commit_is_kept_and_verified_and_late_days_can_still_beat_it()
    {
        using var echo = ClassOf("half 15; right 18");
        echo.Grade("out", "--deadline", Due, "--attempts", "best");
        var files = echo.Files("out");
        string copy = $"out/submissions/ana~{echo.Column("commit")[0][..7]}";

        echo.Grade("out", "--resume");
        var verified = LabsProcess.RunIn(echo.Folder, "grade", "echo", "--submission", copy, "--verify", "out/ana/result.json");

        Assert.That(echo.Files("out"), Is.EqualTo(files));
        Assert.That(verified.Output, Does.Contain("Verified"), verified.Error);
        Assert.That((echo.Column("final_score")[0], echo.Column("with_late_days")[0]), Is.EqualTo(("3", "3 | 4 | 5")));
    }

    [Test]
    public void Late_days_can_save_work_that_was_too_late_for_any_points()
    {
        using var echo = ClassOf("half 15; right 18");

        echo.Grade("out", "--deadline", "2026-10-15 23:59 UTC, 50% a day", "--attempts", "best");

        Assert.That((echo.Column("final_score")[0], echo.Column("with_late_days")[0]), Is.EqualTo(("3", "3 | 3 | 5")));
    }

    [Test]
    public void A_decision_can_name_any_commit_and_a_wrong_name_is_refused()
    {
        using var echo = ClassOf("half 14; git rev-parse HEAD > ../../../../../id; right 15");
        Directory.CreateDirectory(echo.PathOf("out"));
        string right = $"submission,student\nana~{echo.Read("id").Trim()},counts";
        File.WriteAllText(echo.PathOf("out/decisions.csv"), $"{right}\nana~main,counts");

        Assert.That(echo.Grade("out", "--deadline", Due).Error, Does.Contain("line 3: no submission").And.Not.Contain("line 2"));

        File.WriteAllText(echo.PathOf("out/decisions.csv"), right);
        echo.Grade("out", "--deadline", Due);

        Assert.That(echo.Column("final_score"), Is.EqualTo(new[] { "3" }));
    }

    [Test]
    public void The_end_of_a_run_names_the_cases_that_the_results_have_settled()
    {
        using var echo = ClassOf("broken 15; echo // >> Theirs.cs");

        var outcome = echo.Grade("out", "--deadline", Due);

        Assert.That(outcome.Output, Does.Contain("1 case is unresolved").And.Contain("would change no score: ana."));
        Assert.That(echo.Column("final_score"), Is.EqualTo(new[] { "0" }));
    }

    private static EchoClass ClassOf(string commits)
    {
        var echo = new EchoClass();
        echo.Add("ana", "BODY");
        CloneTests.Run(echo.PathOf("class/ana/labs/echo/src"), $$"""
            git init -q ../../.. && code=$(cat Theirs.cs)
            save() { export GIT_{COMMITTER,AUTHOR}_DATE=2026-10-$1T08:00Z; git add . && git -c user.name=a -c user.email=a commit -qm a; }
            work() { rm ./*.cs && echo "${code/BODY/$2} // $1" > Theirs.cs && save $1; }
            right() { work $1 'return text;'; }
            half() { work $1 'return $"{node.Id}".EndsWith("0", StringComparison.Ordinal) ? text : "no";'; }
            broken() { work $1 'return'; }
            skeleton() { rm ./*.cs && cp '{{LabsProcess.Root}}'/labs/echo/src/*.cs . && save $1; }
            lose() { for id in $(git hash-object ./*.cs); do rm -f "../../../.git/objects/${id:0:2}/${id:2}"; done; }
            {{commits}}
            """);
        return echo;
    }
}
