namespace Labs.EventualLab.Tests;

/// <summary>A workload whose clients put and get until it is stopped, mostly on another server each time.</summary>
internal sealed class SessionWorkload(EventualCluster cluster) : Workload<SessionClient>(cluster)
{
    private int _values;

    protected override async Task StepAsync(SessionClient client, Random random)
    {
        var server = cluster.Servers[random.Next(cluster.Servers.Count)];
        var (key, isGet) = ($"key {random.Next(4)}", random.Next(3) > 0);
        var value = random.Next(6) switch { 0 => null, 1 => "", _ => $"{client.Id}.{++_values}" };
        var what = isGet ? $"gets \"{key}\" from {server}" : $"{EventualCluster.DescribePut(key, value)} on {server}";
        if (ShouldInclude(client, what, isNeeded: false))
            await (isGet ? client.GetAsync(server, key) : client.PutAsync(server, key, value));
        else
            cluster.History.LeaveOut();
        Done++;
    }

    protected override Task PauseAsync(Random random) => cluster.PassAsync(random.Between(0.Milliseconds(), 150.Milliseconds()));
}
