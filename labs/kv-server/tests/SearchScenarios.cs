namespace Labs.KvServerLab.Tests;

/// <summary>The <i>searches</i>: scenarios that choose their operations and faults at random, to find bugs that no scripted scenario was
/// written for.</summary>
/// <remarks>
/// <para>Each scenario starts the server and three clients, checks that they work without faults, and then runs a search. The base class
/// <see cref="ClientSearch"/> generates the faults, and its two subclasses generate the operations and the final checks.</para>
/// <para><c>LimitSeconds</c> caps a trial's virtual time. <c>AddedIn</c> is the release of Labs that introduced the scenario.</para>
/// </remarks>
public sealed class SearchScenarios
{
    /// <summary>All results are linearizable, whatever the keys and values are, and however operations overlap. Messages can be slow, but
    /// none is lost.</summary>
    [Scenario(Part = "A", AddedIn = "1.2.0")]
    public async Task Search_in_gets_and_puts(KvCluster cluster)
    {
        await cluster.StartAsync(3);
        await new ClerkSearch(cluster, isReliable: true).RunAsync();
    }

    /// <summary>The result of a put claims neither more nor less than the clerk (the client library) can know, whichever messages are lost
    /// or late, and whenever clients crash.</summary>
    [Scenario(Part = "B", LimitSeconds = 1200, AddedIn = "1.2.0")]
    public async Task Search_in_resends(KvCluster cluster)
    {
        await cluster.StartAsync(3);
        await new ClerkSearch(cluster, isReliable: false).RunAsync();
    }

    /// <summary>Under the faults of part B, a lock has only one holder at a time. Once the faults end, every waiting client gets its lock,
    /// unless a client may have crashed while holding it.</summary>
    [Scenario(Part = "C", LimitSeconds = 1200, AddedIn = "1.2.0")]
    public async Task Search_in_locks(KvCluster cluster)
    {
        await cluster.StartWithLocksAsync(3);
        await new LockSearch(cluster).RunAsync();
    }
}
