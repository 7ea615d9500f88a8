namespace Labs.Grader.Tests;

/// <summary>Checks that the gate leaves out no case forever.</summary>
public sealed class QuarterTests
{
    [Test]
    public void Each_quarter_has_a_case_and_the_four_have_all_cases([Values(1, 3, 4, 9)] int count)
    {
        int[] cases = [.. Enumerable.Range(0, count)];

        int[][] quarters = [.. Enumerable.Range(1, 4).Select(quarter => Quarter.Of(cases, $"{quarter}"))];

        Assert.That(quarters, Has.All.Length.InRange(1, (count + 3) / 4));
        Assert.That(quarters.SelectMany(quarter => quarter).Distinct(), Is.EquivalentTo(cases));
        Assert.That(Quarter.Of(cases, quarter: null), Is.EqualTo(cases));
    }
}
