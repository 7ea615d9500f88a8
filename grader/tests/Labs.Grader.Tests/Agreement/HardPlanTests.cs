using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a reference solution passes plans that are hard for a suite's checks, and that the checks come to an end.</summary>
public sealed class HardPlanTests
{
    [TestCase("Search_in_moves")]
    [TestCase("Search_in_transactions")]
    public void Many_puts_that_never_arrive_are_no_reason_to_try_each_subset_of_them(string search)
    {
        var run = Run(
            "shard-kv",
            search,
            servers: 1,
            "controller-1/0 lets group 1 join",
            "wait 1 s",
            "cut off client/1 forever",
            "client/1 puts a new key in shard 3",
            "repeat the last step 60 times, with new clients",
            "crash client/1 for a moment");

        Assert.That((run.Failure, run.Inconclusive, run.Search!.EarlyEnd), Is.EqualTo(((Failure?)null, (string?)null, EarlyEnd.None)));
    }

    // The server can't know what the client has seen, so its put may get a lower stamp. Each restart gives the server a new session.
    [Test]
    [Category("Thorough")]
    public void A_server_does_not_share_the_session_of_a_client_however_often_it_restarts()
    {
        var steps = Enumerable.Range(1, 12).SelectMany(life => new[]
        {
            "crash server/0 for a moment",
            "wait 20 ms",
            $"client/0 puts \"older\" in \"key {life}\" on server/1",
            "wait 20 ms",
            $"client/0 puts \"newer\" in \"key {life}\" on server/1",
            "wait 20 ms",
            $"server/0 puts \"direct\" in \"key {life}\"",
            "wait 20 ms",
        });

        var run = Run("eventual", "Search_in_sessions", servers: 2, ["separate server/0 from server/1 forever", .. steps]);

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
    }

    private static RunResult Run(string name, string search, int servers, params string[] steps)
    {
        var lab = BuiltLab.All.Single(lab => lab.Name == name);
        var plan = new Schedule([.. steps.Select((text, i) => new PlanStep(i + 1, text).Key)]);
        return TrialRunner.Run(lab.Suite.Find(search)!, lab.Subject, 1, new TrialOptions { Schedule = plan, Servers = servers }).Run;
    }
}
