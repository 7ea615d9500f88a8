namespace Labs.Grader.Tests;

/// <summary>Tests the output of the command <c>check</c>, and checks that refused code never runs.</summary>
public sealed class CheckTests
{
    private const string Broken = "Thread.Sleep(20); Console.WriteLine(new Random().Next()); return text;";

    [Test]
    public void A_submission_that_breaks_no_rule_is_confirmed_in_one_line()
    {
        var outcome = LabsProcess.Run("check", "echo");

        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(0, "echo, labs: 3 files compile and break no rule.\n", "")));
    }

    [Test]
    [Category("Approved")]
    public void Check_grade_and_replay_show_each_violation_with_its_code_and_its_fix()
    {
        using var submission = EchoSubmission.Saying(Broken);

        var check = LabsProcess.RunIn(submission.Folder, "check", "echo", "--submission", EchoSubmission.Name);

        Assert.That((check.Status, check.Error), Is.EqualTo((2, "")));
        Approved.Check(check.Output, "Submissions/BrokenRules");
        var refusal = new LabsProcess.Outcome(2, "", $"labs: the submission breaks the rules, so no trial is run:\n{check.Output}");
        Assert.That((LabsProcess.Outcome[])[submission.Grade(), submission.Run("replay")], Is.All.EqualTo(refusal));
    }
}
