using Labs.MapReduceLab.Tests;

namespace Labs.MapReduceLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade map-reduce --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A", Servers = 3)]
    public async Task Quick_maps_are_run_once(JobCluster cluster)
    {
        var plan = JobPlan.Draw(cluster.RandomFor(0), Functions.WordCount, files: 4, reduces: 2);
        cluster.Start(plan with { MapTime = file => 1.Seconds() });
        await cluster.FinishAsync(Limits.Job);
        foreach (var (file, starts) in cluster.Watch.Maps)
            Expect.Safety(starts == 1, $"the map of {file} was started {starts} times");
    }
}
