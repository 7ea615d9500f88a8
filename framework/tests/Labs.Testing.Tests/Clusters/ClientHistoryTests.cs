using Labs.Checking;
using NUnit.Framework;

namespace Labs.Testing.Tests.Clusters;

/// <summary>Tests the history of the clients' operations.</summary>
public sealed class ClientHistoryTests
{
    [Test]
    public void Operations_without_an_answer_are_named()
    {
        string waiting = "";

        SmallCluster.Run(1, cluster =>
        {
            var history = new ClientHistory(cluster.World, model: null, AnyRule.For);
            history.End(history.Begin(cluster.Client, OperationKind.Put, "k", "new"), value: null);
            history.Begin(cluster.Client, OperationKind.Get, "k");
            waiting = history.DescribeWaiting();
            return Task.CompletedTask;
        });

        Assert.That(waiting, Is.EqualTo("client/0 gets \"k\" and has no answer"));
    }

    [Test]
    public void An_operation_that_begins_when_another_returns_comes_after_it()
    {
        bool? isLinearizable = null;

        SmallCluster.Run(1, cluster =>
        {
            var history = new ClientHistory(cluster.World, model: null, AnyRule.For);
            history.End(history.Begin(cluster.Client, OperationKind.Put, "k", "new"), value: null);
            history.End(history.Begin(cluster.Servers[0], OperationKind.Get, "k"), value: "");
            isLinearizable = history.IsLinearizable(SequentialModel.Kv);
            return Task.CompletedTask;
        });

        Assert.That(isLinearizable, Is.False);
    }

    [Test]
    public void The_last_answer_of_a_client_is_described()
    {
        string last = "";

        SmallCluster.Run(1, cluster =>
        {
            var history = new ClientHistory(cluster.World, model: null, AnyRule.For);
            history.End(history.Begin(cluster.Client, OperationKind.Get, "k"), value: "first");
            history.End(history.Begin(cluster.Client, OperationKind.Get, "k"), value: "last");
            history.End(history.Begin(cluster.Servers[0], OperationKind.Get, "k"), value: "other");
            last = history.LastAnswer(cluster.Client);
            return Task.CompletedTask;
        });

        Assert.That(last, Is.EqualTo("client/0 gets \"k\" and is told \"last\""));
    }

    [Test]
    public void A_failure_names_the_client_even_if_it_has_several_operations_at_once()
    {
        var run = SmallCluster.Run(1, cluster =>
        {
            var history = new ClientHistory(cluster.World, model: null, AnyRule.For);
            history.Begin(cluster.Client, OperationKind.Put, "k", "new");
            history.End(history.Begin(cluster.Client, OperationKind.Get, "k"), value: "other");
            history.Check(SequentialModel.Kv);
            return Task.CompletedTask;
        });

        Assert.That(run.Failure?.Reason, Does.Contain("client 0 got \"other\""));
    }
}
