using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests the summary of changes after a class was graded again.</summary>
public sealed class ClassChangesTests
{
    private const string Head = "student,login,submission_hash,final_score,arithmetic\n";

    [TestCase("s,,a,3,3", "s,,a,3,3", "")]
    [TestCase("s,,a,2,2", "s,,b,3,3", "s resubmitted, and previously had 2 points. Now: 3.")]
    [TestCase("s,,a,1,1", "s,,b,1,1", "s resubmitted, and previously had 1 point. Now: 1.")]
    [TestCase("s,ana,a,3,3", "s,ana,a,2,2 = 3 - 1 (1 day late)", "ana had 3 points. Now: 2 = 3 - 1 (1 day late).")]
    [TestCase("s,,a,,\n,ana,,,unresolved", "s,ana,a,3,3", "ana had no final score. Now: 3.")]
    [TestCase("s,ana,,,grader failed", "s,ana,,,grader failed", "")]
    [TestCase("s,,a,3,3", "t,,a,3,3", "t is new. Now: 3.|s had 3 points, and is no longer in the gradebook.")]
    public void Each_changed_score_is_listed_with_its_arithmetic(string before, string now, string changes) =>
        Assert.That(string.Join('|', ClassChanges.Between(Head + before, Head + now)), Is.EqualTo(changes));

    [TestCase("")]
    [TestCase("\"student\0")]
    public void A_damaged_gradebook_is_no_error(string before) =>
        Assert.That(ClassChanges.Between(before, Head + "s,,a,3,3"), Is.EqualTo(["s is new. Now: 3."]));
}
