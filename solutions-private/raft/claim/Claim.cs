using Labs.RaftLab.Tests;

namespace Labs.RaftLab.MyTests;

// The handout's claim is false. To run this scenario, copy the file to labs/raft/my-tests.
// A leader that is cut off hears of no higher term, so it goes on believing that it leads.
public sealed class Claim
{
    [Scenario(Part = "A")]
    public async Task At_most_one_server_believes_that_it_leads(RaftCluster cluster)
    {
        var old = await cluster.LeaderAsync(Rules.Election);
        cluster.Isolate(old);
        await cluster.LeaderAsync(Rules.Election, cluster.Except(old));
        Expect.Safety(cluster.Servers.Count(server => server.Leads) <= 1, $"two servers lead: {cluster.Describe()}");
    }
}
