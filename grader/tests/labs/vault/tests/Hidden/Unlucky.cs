namespace Labs.Vault.Tests;

/// <summary>The scenarios that students don't get.</summary>
public sealed class Unlucky
{
    /// <summary>A larger number is doubled.</summary>
    [Scenario(Part = "A", Servers = 1)]
    public async Task Thirteen_is_doubled_too(VaultCluster cluster)
    {
        await cluster.Servers[0].CheckAsync(13);
        Expect.Safety(cluster.Servers.Count == 1, "a sentence in a hidden scenario");
    }
}
