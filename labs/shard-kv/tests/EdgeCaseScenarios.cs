namespace Labs.ShardKvLab.Tests;

/// <summary>Tests of edge cases in part A: a client that starts before any group has joined, and unusual keys and values.</summary>
/// <remarks><c>PutsAsync</c> fails the trial unless the put succeeds, and <c>GetsAsync</c> unless it finds the given value and version. A
/// put with version 0 creates its key, with version 1. <c>PatienceRule</c> limits the time of each later get and put. <c>ConcludeAsync</c>
/// crashes each group's leader, gets keys of all shards, and checks that all operations are linearizable.</remarks>
public sealed class EdgeCaseScenarios
{
    /// <summary>A get that begins before there is a configuration waits, and is answered once the first group has joined.</summary>
    /// <remarks>Usual bug: the clerk (client library) gives up, or reports a missing key, if it finds no configuration.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task A_client_waits_until_the_first_group_has_joined(ShardCluster cluster)
    {
        var controller = cluster.AddController();
        cluster.AddClients(2);
        cluster.Patience = null; // No time limit for the get.
        var earlyGet = cluster.Clients[1].GetAsync(ShardCluster.Keys[0]);
        await cluster.PassAsync(45.Seconds()); // Long enough to expose a clerk that gives up, or that backs off without a bound.
        Rules.RightAnswer.Check(!earlyGet.IsCompleted, "a get returned, but no group has joined");

        await cluster.JoinAsync(controller, cluster.AddGroup());
        await cluster.FinishAsync("one client", earlyGet); // The get must now return within Rules.AfterFaults.
        cluster.PatienceRule = Rules.FirstOperation;
        await cluster.Clients[0].PutsAsync(ShardCluster.Keys[0], "first", 0);
        await cluster.ConcludeAsync();
    }

    /// <summary>Keys and values survive a move to another group, even if they are empty or contain punctuation and white space.</summary>
    /// <remarks>Usual bug: a shard's content is serialized as text with separators, which can also occur in a key or a value.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0", ChangedIn = "1.8.0")]
    public async Task Keys_and_values_can_be_any_strings(ShardCluster cluster)
    {
        const string Odd = " a|b,c:d;e=f\n\"g\"\th\\i ";
        var controller = await cluster.StartAsync(1, 1); // One group and one client.
        await cluster.Clients[0].PutsAsync(Odd, Odd, 0);
        await cluster.Clients[0].PutsAsync("", "", 0);
        // Move all shards to a second group, and shut down the first, so that only the moved copies can answer.
        await cluster.JoinAsync(controller, cluster.AddGroup());
        await cluster.LeaveAsync(controller, cluster.Groups[0]);
        cluster.Groups[0].CrashAll();
        cluster.PatienceRule = Rules.Rerouted; // A longer limit, because the clerk may first ask the group that is down.
        await cluster.Clients[0].GetsAsync(Odd, Odd, 1);
        await cluster.Clients[0].GetsAsync("", "", 1);
        await cluster.ConcludeAsync();
    }
}
