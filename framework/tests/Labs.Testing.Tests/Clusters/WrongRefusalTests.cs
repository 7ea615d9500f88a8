using Labs.Checking;
using NUnit.Framework;

namespace Labs.Testing.Tests.Clusters;

/// <summary>Tests that a wrong value is explained by the put that should have changed it.</summary>
public sealed class WrongRefusalTests
{
    [TestCase(1, true)]
    [TestCase(2, false)]
    public void A_put_that_was_refused_although_its_version_was_right_is_named(long found, bool isNamed)
    {
        string text = "";

        SmallCluster.Run(1, cluster =>
        {
            var history = new VersionedHistory(cluster.World, AnyRule.For);
            history.EndPut(history.BeginPut(cluster.Client, "k", "first", 0), OperationResult.Ok, "Ok");
            history.EndPut(history.BeginPut(cluster.Client, "k", "second", 1), OperationResult.Maybe, "Maybe");
            text = history.WrongRefusal("k", found);
            return Task.CompletedTask;
        });

        const string Refused = "puts \"second\" in \"k\" with version 1 and is told Maybe";
        Assert.That(text.Contains(Refused, StringComparison.Ordinal), Is.EqualTo(isNamed));
    }
}
