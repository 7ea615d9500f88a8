namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that an unknown column is asked about if any of a student's work may be late, even if the checked-out commit seems to
/// be on time. Ana's extension is for another lab, which only the unknown column says.</summary>
[Platform(Exclude = "Win")]
[Category("Thorough")]
[Parallelizable(ParallelScope.Children)]
public sealed class HiddenLateWorkTests
{
    private const string Clone = "git clone -q . ../class/ana";

    [TestCase($"work 2 06T10:00; work 99 01T10:00; {Clone}", "", Description = "A commit is dated before its late parent.")]
    [TestCase($"work 99 06T10:00; {Clone}", "2026-11-04 10:00", Description = "The roster's time is earlier than the late commit.")]
    [TestCase($"work 2 04T10:00; {Clone}; work 99 06T10:00", "", Description = "The late commit is fetched, but not pulled.")]
    public void An_unknown_column_is_asked_about(string commits, string submitted)
    {
        using var ana = WithExtensionOfOtherLab(commits, submitted);

        var refusal = RefusedBatch.Of(() => ana.Run());

        Assert.That(refusal?.Problems ?? [], Has.One.Contains("'Task' in roster.csv has 'raft' (ana*)"), ana.Output);
    }

    [TestCase($"work 2 04T10:00; work 99 01T10:00; {Clone}", "")]
    [TestCase($"work 99 05T10:00; {Clone}", "2026-11-04 10:00")]
    [TestCase($"work 2 04T10:00; {Clone}; work 99 05T10:00", "")]
    public void An_unknown_column_costs_no_step_if_all_times_are_punctual(string commits, string submitted)
    {
        using var ana = WithExtensionOfOtherLab(commits, submitted);

        Assert.That(RefusedBatch.Of(() => ana.Run()), Is.Null);
    }

    private static OneStudent WithExtensionOfOtherLab(string commits, string submitted)
    {
        var ana = new OneStudent();
        ana.Folder.Write("roster.csv", $"login,name,submitted,Task,extension\nana,Ana Roth,{submitted},raft,3\n");
        ana.Git($"{commits}; git -C ../class/ana fetch -q", "origin");
        return ana;
    }
}
