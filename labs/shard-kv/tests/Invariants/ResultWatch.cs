using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Fails a trial at its end if the submission has returned null, or an incomplete result, from a get or from a query for the
/// configuration.</summary>
/// <remarks>A scenario can't go on with such a result, and the report must then blame the submission and not the scenario. Awaiting each
/// call to check it at once would add an event to the trial, and so change the run. This class therefore only keeps the calls' tasks, and
/// examines them when the trial is over.</remarks>
internal sealed class ResultWatch
{
    private readonly List<(Controller Controller, Task<Configuration> Query)> _queries = [];

    // A scenario uses the result of a get at once or never, so only a client's last get can have made the scenario fail.
    private readonly Dictionary<Client, (string Key, Task<GetReply> Get)> _lastGets = [];

    /// <summary>Records that a controller is asked for the configuration.</summary>
    public void NoteQuery(Controller controller, Task<Configuration> query) => _queries.Add((controller, query));

    /// <summary>Records that a client gets a key.</summary>
    public void NoteGet(Client client, string key, Task<GetReply> get) => _lastGets[client] = (key, get);

    /// <summary>Checks the results of the calls that have returned.</summary>
    public void Check()
    {
        // The tasks are complete, so these checks finish synchronously. Discarding their tasks is safe, because they report a failure
        // directly to the world and not by throwing.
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
