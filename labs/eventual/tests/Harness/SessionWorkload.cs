namespace Labs.EventualLab.Tests;

/// <summary>Background traffic for testing the session guarantees: each client gets and puts a few shared keys until it is
/// stopped.</summary>
/// <remarks>Each operation goes to a random server, so the sessions keep moving. The clients record their results in the cluster's history,
/// which the scenario checks afterwards.</remarks>
internal sealed class SessionWorkload(EventualCluster cluster) : Workload<SessionClient>(cluster)
{
    private int _lastValueNumber;

    // Each client alternates between StepAsync and PauseAsync, with its own random numbers.
    protected override async Task StepAsync(SessionClient client, Random random)
    {
        var server = cluster.Servers[random.Next(cluster.Servers.Count)];
        var (key, isGet) = ($"key {random.Next(4)}", random.Next(3) > 0);
        // Most puts have a unique value. The others delete the key (null), or put the empty string, which must not count as a deletion.
        var value = random.Next(6) switch { 0 => null, 1 => "", _ => $"{client.Id}.{++_lastValueNumber}" };
        var what = isGet ? $"gets \"{key}\" from {server}" : $"{EventualCluster.DescribePut(key, value)} on {server}";
        // ShouldInclude is false only during shrinking, which reruns a failed trial without some operations to simplify it. No check relies
        // on this particular operation. But scenarios demand a minimum number of gets, so a skipped operation must count toward that
        // minimum.
        if (ShouldInclude(client, what, isNeeded: false))
            await (isGet ? client.GetAsync(server, key) : client.PutAsync(server, key, value));
        else
            cluster.History.RecordSkippedOperation();
        Done++;
    }

    protected override Task PauseAsync(Random random) => cluster.PassAsync(random.Between(0.Milliseconds(), 150.Milliseconds()));
}
