using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Fails a trial at its end if the submission has returned null, or an incomplete result, from a get or from a query for the
/// configuration.</summary>
/// <remarks>
/// <para>Such a result usually makes the scenario throw, and the report must then blame the submission and not the scenario. So the cluster
/// runs <see cref="Check"/> however the trial ends, and a failure found here replaces any outcome that hasn't proven a bug.</para>
/// <para>Awaiting each call to check it at once would add an event to the trial, and so change the trials of stored seeds. This class
/// therefore only keeps the calls' tasks until the end.</para>
/// </remarks>
internal sealed class ResultWatch
{
    private readonly List<(Controller Controller, Task<Configuration> Query)> _queries = [];

    // Only each client's last get is checked. A scenario that trips over a null result does so before that client's next get.
    private readonly Dictionary<Client, (string Key, Task<GetReply> Get)> _lastGets = [];

    /// <summary>Records that a controller is asked for the configuration.</summary>
    public void RecordQuery(Controller controller, Task<Configuration> query) => _queries.Add((controller, query));

    /// <summary>Records that a client has begun a get.</summary>
    public void RecordGet(Client client, string key, Task<GetReply> get) => _lastGets[client] = (key, get);

    /// <summary>Checks the results of the calls that have returned.</summary>
    public void Check()
    {
        // The calls have returned, so the awaits in these checks only unwrap results, and the checks finish synchronously. Discarding
        // their tasks loses nothing, because Fail records the failure in the world, and doesn't throw.
        foreach (var (controller, query) in _queries.Where(one => one.Query.IsCompletedSuccessfully))
            _ = CheckQueryAsync(controller, query);
        foreach (var (client, (key, get)) in _lastGets.Where(last => last.Value.Get.IsCompletedSuccessfully))
            _ = CheckGetAsync(client, key, get);
    }

    private static async Task CheckQueryAsync(Controller controller, Task<Configuration> query)
    {
        var (found, world) = (await query, controller.Node.World);
        if (found is not { Owners: not null, Groups: not null } || found.Groups.Any(group => group is null))
        {
            Rules.RightConfiguration.Fail(world, $"{controller} returns null, or a configuration that contains null");
        }
        else if (found.Owners.Count != Shards.Count)
        {
            Rules.RightConfiguration.Fail(
                world, $"{controller} returns a configuration with the owners of {found.Owners.Count} shards instead of {Shards.Count}");
        }
    }

    private static async Task CheckGetAsync(Client client, string key, Task<GetReply> get)
    {
        if (await get is { Value: not null })
            return;
        Rules.RightAnswer.Fail(
            client.Node.World, $"{client} gets \"{key}\" and is told null; the value of a missing key is the empty string");
    }
}
