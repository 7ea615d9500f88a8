using Labs.Testing;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests which commit counts without <c>--attempts</c>. Ana finishes on time, and commits again two days late.</summary>
[Platform(Exclude = "Win")]
[Category("Thorough")]
[Parallelizable(ParallelScope.Children)]
public sealed class CloneDefaultTests
{
    private const string Notice = "which has changed the scores of: ana. To count the latest commits again, add --attempts latest.";

    [Test]
    public void A_commit_after_the_deadline_does_not_make_punctual_work_late()
    {
        using var ana = Committed();

        Assert.That(ana.Grade(), Is.EqualTo("30"));
        Assert.That(ana.Output, Does.Not.Contain("--attempts latest"));
    }

    [Test]
    public void A_folder_of_an_earlier_release_lists_the_changed_score_and_names_the_option_that_restores_it()
    {
        using var ana = Committed();
        Assert.That(ana.Grade("--attempts", "latest"), Is.EqualTo("28"));
        foreach (string file in (string[])["out/batch.txt", "out/ana/result.json"])
            ana.Folder.Write(file, ana.Folder.Read(file).Replace(Release.Current, "1.18.0", StringComparison.Ordinal));

        Assert.That(ana.Grade("--forget", "attempts"), Is.EqualTo("30"));
        Assert.That(ana.Output, Does.Contain("ana had 28 points").And.Contain(Notice));
        Assert.That(ana.Grade(), Is.EqualTo("30"));
        Assert.That(ana.Output, Does.Not.Contain(Notice));
        Assert.That(ana.Grade("--attempts", "latest"), Is.EqualTo("28"));
    }

    private static OneStudent Committed()
    {
        var ana = new OneStudent { Attempts = null };
        ana.Git("work 99 04T10:00 && work 99 07T10:00");
        return ana;
    }
}
