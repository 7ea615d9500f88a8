using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Clusters;

/// <summary>Tests that a reply with a null value is not taken for a missing reply.</summary>
public sealed class NullValueTests
{
    [TestCase(false, "", "is told null; a reply must have")]
    [TestCase(false, "a reply", "is told NoKey with the value null; the value must be empty")]
    [TestCase(true, "a reply", "is told Ok with the value null")]
    public void The_message_says_what_is_null(bool isFound, string reply, string expected)
    {
        string text = "";

        SmallCluster.Run(1, cluster =>
        {
            var history = new VersionedHistory(cluster.World, AnyRule.For);
            try
            {
                history.EndGet(history.BeginGet(cluster.Client, "k"), isFound, null, isFound ? 1 : 0, reply);
            }
            catch (FailureException failure)
            {
                text = failure.Message;
            }

            return Task.CompletedTask;
        });

        Assert.That(text, Does.Contain(expected));
    }
}
