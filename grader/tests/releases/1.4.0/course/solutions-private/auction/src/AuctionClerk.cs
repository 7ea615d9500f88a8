using Labs.Framework;

namespace Labs.AuctionLab;

/// <summary>The client's library. Each operation involves a majority of the servers, and any two majorities share a server.</summary>
public sealed class AuctionClerk : IAuctionClerk
{
    private static readonly TimeSpan Timeout = 300.Milliseconds();
    private static readonly TimeSpan Pause = 50.Milliseconds();

    private readonly INode _node;
    private readonly IPeer[] _servers;

    /// <summary>Creates the clerk on the client's node.</summary>
    public AuctionClerk(INode node, IReadOnlyList<string> serverAddresses) =>
        (_node, _servers) = (node, [.. serverAddresses.Select(node.Connect)]);

    /// <inheritdoc/>
    public Task BidAsync(string item, int amount) => AskMajorityAsync(new Raise(item, amount));

    /// <inheritdoc/>
    public async Task<int> HighestAsync(string item)
    {
        var amounts = await AskMajorityAsync(new Raise(item, 0));
        var highest = amounts.Max();
        // The bid may have reached only one server so far. No later call may miss it.
        if (amounts.Min() < highest)
            await AskMajorityAsync(new Raise(item, highest));
        return highest;
    }

    private Task<int[]> AskMajorityAsync(Raise request)
    {
        var needed = (_servers.Length / 2) + 1;
        var (amounts, done) = (new List<int>(), new TaskCompletionSource<int[]>());
        foreach (var server in _servers)
            _node.Start(() => AskAsync(server));
        return done.Task;

        async Task AskAsync(IPeer server)
        {
            while (!done.Task.IsCompleted)
            {
                if (await server.CallAsync(request, Timeout) is { } reply)
                {
                    amounts.Add(reply.Amount);
                    if (amounts.Count == needed)
                        done.SetResult([.. amounts]);
                    return;
                }

                await _node.Delay(Pause);
            }
        }
    }
}
