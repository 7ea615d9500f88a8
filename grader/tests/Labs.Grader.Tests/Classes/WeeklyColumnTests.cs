namespace Labs.Grader.Tests;

/// <summary>Tests gradebooks that have a column for each week.</summary>
public sealed class WeeklyColumnTests
{
    [TestCase("--roster", "Echo A", "(?s)^(?!.*excused).*no trial was run")]
    [TestCase("--roster", "Echo reading quiz", "(?s)^(?!.*excused).*no trial was run")]
    [TestCase("--roster", "Echo", "Ana may be excused")]
    [TestCase("--roster", "Echo B", "Ana may be excused, because .*\n.*add --grade-column .Echo B. if that is the lab's assignment")]
    [TestCase("--grade-file", "Echo A", "Which assignment is part B of echo")]
    [TestCase("--grade-file", "Echo B", "Which assignment is part B of echo")]
    [TestCase("--grade-file", "Echo", "Which assignment is part B of echo")]
    public void A_batch_takes_nothing_from_another_week(string option, string column, string pattern)
    {
        using var echo = new EchoClass();
        echo.Add("ana", "return text;");
        File.WriteAllText(echo.PathOf("export.csv"), $"Student,ID,SIS Login ID,Quiz (6),{column} (7)\nAna,1,ana,,EX\n");

        var outcome = echo.Grade("out", "--part", "B", option, "export.csv", "--dry-run");

        Assert.That(outcome.Output + outcome.Error, Does.Match(pattern));
    }
}
