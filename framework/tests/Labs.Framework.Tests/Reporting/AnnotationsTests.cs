namespace Labs.Reporting.Tests;

/// <summary>Tests the rules of GitHub's workflow commands.</summary>
public sealed class AnnotationsTests
{
    [Test]
    public void Only_the_ten_scenarios_that_lose_the_most_points_are_annotated()
    {
        var tests = Enumerable.Range(1, 15).Select(points => Samples.Test($"Worth_{points}", "A", points, 0, $"{points} were lost"));

        string[] lines = Lines(Output.Annotations(Samples.Report([.. tests, Samples.Test("Passed", "A", 50, 50)])));

        Assert.That(
            lines.Select(line => line.Split("::")[1]),
            Is.EqualTo(Enumerable.Range(6, 10).Reverse().Select(points => $"error title=Worth {points} (A%2C 0/{points})")));
    }

    [Test]
    public void Scenarios_that_fail_alike_share_an_annotation_and_leave_room_for_others()
    {
        var alike = Enumerable.Range(2, 12).Select(points => Samples.Test($"Worth_{points}", "A", points, 0));

        string[] lines = Lines(Output.Annotations(Samples.Report([.. alike, Samples.Test("Other", "A", 1, 0, "it was late")])));

        Assert.That(lines, Has.Length.EqualTo(2));
        Assert.That(lines[0], Does.Contain("title=Worth 13").And.Contain("the same in 11 other scenarios"));
    }

    [Test]
    public void A_students_text_cannot_begin_a_command_or_end_a_property()
    {
        string text = Output.Annotations(Samples.Hostile());

        Assert.That(Lines(text), Has.Exactly(1).Items);
        Assert.That(text, Does.StartWith("::error title=Nothing is lost (A%2C 0/3)::3 failed in 23 trials%0Asafety: "));
        Assert.That(text, Does.Contain("%250A::notice::"), "text that looks like an escape must be escaped");
    }

    [Test]
    public void An_annotation_points_to_the_students_line_in_the_stack_trace()
    {
        const string Details = "System.Exception: x\n   at Theirs.Say() in raft/src/Raft.cs:line 42";

        var report = Samples.Report(Samples.Test("Nothing_is_lost", "A", 3, 0, "x", Details));

        Assert.That(Output.Annotations(report), Does.StartWith("::error file=labs/raft/src/Raft.cs,line=42,title=Nothing"));
        Assert.That(Output.Annotations(report, ""), Does.StartWith("::error file=raft/src/Raft.cs,line=42,title=Nothing"));
        Assert.That(Output.Annotations(report, null), Does.StartWith("::error title=Nothing"));
    }

    [TestCase("in ../../etc/x.cs:line 1")]
    [TestCase("in /etc/x.cs:line 1")]
    [TestCase("in a,title=y/x.cs:line 1")]
    public void An_annotation_never_points_outside_the_submission(string details)
    {
        var report = Samples.Report(Samples.Test("Nothing_is_lost", "A", 3, 0, "x", details));

        Assert.That(Output.Annotations(report), Does.StartWith("::error title=Nothing"));
    }

    [Test]
    public void Each_compile_error_is_annotated_at_its_line()
    {
        var report = Samples.Refused("the submission does not compile:\nraft/src/A.cs:12:5: error CS1: 100 % wrong\nraft/src/B.cs:3:1: error CS2: y\n... and more");

        Assert.That(Output.Annotations(report), Is.EqualTo(
            "::error file=labs/raft/src/A.cs,line=12,title=raft%3A the submission was not run::error CS1: 100 %25 wrong\n"
            + "::error file=labs/raft/src/B.cs,line=3,title=raft%3A the submission was not run::error CS2: y\n"));
        Assert.That(Output.Annotations(Samples.Refused("there is no\nsuch folder")), Is.EqualTo(
            "::error title=raft%3A the submission was not run::there is no%0Asuch folder\n"));
    }

    [Test]
    public void A_scenario_with_full_points_has_no_annotation()
    {
        Assert.That(Output.Annotations(Samples.Report(Samples.Test("Passed", "A", 5, 5))), Is.Empty);
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
