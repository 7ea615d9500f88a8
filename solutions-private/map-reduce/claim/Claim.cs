using Labs.MapReduceLab.Tests;

namespace Labs.MapReduceLab.MyTests;

// The handout's claim is false. To run this scenario, copy the file to labs/map-reduce/my-tests.
// The coordinator can't tell a slow worker from a dead one.
public sealed class Claim
{
    [Scenario(Part = "B")]
    public async Task Without_faults_each_map_is_run_once(JobCluster cluster)
    {
        var plan = JobPlan.Draw(cluster.RandomFor(0), Functions.WordCount, files: 2, reduces: 2);
        cluster.Start(plan with { MapTime = file => 15.Seconds() });
        await cluster.FinishAsync(Rules.JobWithFaults.Limit);
        Expect.Safety(cluster.Watch.Maps.Values.All(starts => starts == 1), "a map was started twice");
    }
}
