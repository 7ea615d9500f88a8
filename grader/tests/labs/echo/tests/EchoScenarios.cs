namespace Labs.Echo.Tests;

/// <summary>Scenarios for the grader's tests, whose results depend on the submission.</summary>
public sealed class EchoScenarios
{
    /// <summary>Fails for safety, or is inconclusive if the server returns 'perhaps'.</summary>
    [Scenario(Part = "A")]
    public async Task It_says_back_what_it_hears(EchoCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        await cluster.PassAsync();
        string answer = await cluster.SayAsync(0, "hello");
        if (answer == "perhaps") throw new InconclusiveException("the server said perhaps");
        Expect.Safety(answer == "hello", $"server 0 heard 'hello' and said '{answer}'");
    }

    /// <summary>Fails for liveness.</summary>
    [Scenario(Part = "B", Servers = 2)]
    public async Task It_comes_back_within_a_second(EchoCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        await cluster.PassAsync();
        await Polling.WithinAsync(
            cluster.World,
            1000.Milliseconds(),
            "an echo",
            async () => await cluster.SayAsync(1, "hello") is "hello" and var answer ? answer : null);
        await cluster.PassAsync();
    }
}
