using Labs.RaftLab.Tests;

namespace Labs.RaftLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade raft --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A", Servers = 3)]
    public async Task A_new_leader_has_a_higher_term(RaftCluster cluster)
    {
        var first = await cluster.LeaderAsync(Rules.Election);
        int term = first.Term;
        first.Crash();
        var second = await cluster.LeaderAsync(Rules.Election, cluster.Except(first));
        Expect.Safety(second.Term > term, $"{second} leads in term {second.Term}, after {first} in term {term}");
    }
}
