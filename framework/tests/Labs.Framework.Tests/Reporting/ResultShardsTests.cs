namespace Labs.Reporting.Tests;

public sealed class ResultShardsTests
{
    private static readonly LabResult Complete = Samples.Partial().Result;

    [Test]
    public void Merging_shares_in_any_order_restores_the_result()
    {
        var merged = ResultShards.Merge([Share(3, 3), Share(1, 3), Share(2, 3)]);

        Assert.That(Output.Text(stream => ResultFile.Write(stream, merged with { WallTime = Complete.WallTime })),
            Is.EqualTo(Output.Text(stream => ResultFile.Write(stream, Complete))));
    }

    [Test]
    public void There_can_be_more_shares_than_scenarios() =>
        Assert.That(ResultShards.Merge([.. Enumerable.Range(1, 7).Select(number => Share(number, 7))]).Score, Is.EqualTo(Complete.Score));

    [Test]
    public void A_missing_share_is_named() => AssertRefused("share 2/3 is missing", Share(3, 3), Share(1, 3));

    [Test]
    public void A_duplicate_share_is_named() => AssertRefused("share 1/2 was given twice", Share(1, 2), Share(2, 2), Share(1, 2));

    [Test]
    public void Shares_with_different_counts_are_refused() =>
        AssertRefused("shares 2/3 and 1/2 have different totals", Share(1, 2), Share(2, 3));

    [Test]
    public void A_complete_result_is_refused_as_a_share() =>
        AssertRefused("a result already has all scenarios", Share(1, 2), Complete);

    [Test]
    public void Shares_of_different_gradings_are_refused_with_their_difference()
    {
        var other = Share(2, 2);
        AssertRefused("shares 2/2 and 1/2 belong to different gradings: the submission differs", Share(1, 2), other with { Submission = "bob" });
        AssertRefused("shares 2/2 and 1/2 belong to different gradings: the seed differs", Share(1, 2), other with { BaseSeed = 1 });
        AssertRefused("shares 2/2 and 1/2 belong to different gradings: the suite differs", Share(1, 2), other with { SuiteHash = "cc" });
        AssertRefused(
            "shares 2/2 and 1/2 belong to different gradings: the selection of scenarios or trials differs",
            Share(1, 2),
            other with { ShardOf = "other" });
    }

    private static LabResult Share(int number, int count) => Complete with
    {
        Tests = [.. Complete.Tests.Where((_, index) => index % count == number - 1)],
        Shard = $"{number}/{count}",
        ShardOf = "all",
    };

    private static void AssertRefused(string reason, params LabResult[] shards) =>
        Assert.That(Assert.Throws<FormatException>(() => ResultShards.Merge(shards))!.Message, Is.EqualTo(reason));
}
