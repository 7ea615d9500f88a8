namespace Labs.EventualLab.Tests;

/// <summary>Servers that keep the values of concurrent writes side by side. The cluster records every write, and knows which values must be
/// left.</summary>
public sealed class SiblingCluster : Cluster<SiblingServer>
{
    private static readonly Rule NothingInvented = Rules.NothingInvented.WithHints("different-siblings");

    private readonly Dictionary<string, SiblingHistory> _keys = [];
    private string? _problem;

    /// <summary>Starts the servers.</summary>
    public SiblingCluster(Trial trial)
        : base(trial)
    {
        var nodes = World.AddGroup("server", trial.Servers, (node, _) => Subject.Create<ISiblingStore>(node));
        Servers = [.. nodes.Select(node => new SiblingServer(node))];
        World.ShowState(node => _keys.Keys.Select(key =>
            new StateValue($"\"{key}\"", string.Join(", ", Servers[node.Id].ValuesOf(key).Order(StringComparer.Ordinal)))));
    }

    /// <summary>Reads a key on a server.</summary>
    /// <returns>What the client has seen now; <see langword="null"/> if the server went down.</returns>
    public async Task<SeenValues?> ReadAsync(SiblingServer server, string key)
    {
        var what = $"{server} is asked for \"{key}\"";
        var found = await TryAsync(server, key, what, store => store.Read(key), read => string.Join(", ", read?.Values ?? []));
        if (found is null)
            return null;
        var history = HistoryOf(key);
        Check(history, server, found.Values);
        history.Happened(found.Values);
        return history.Seen(server.Id, found.Values, found.Context);
    }

    /// <summary>Writes a key on a server. A shrunk run may leave that out.</summary>
    /// <param name="server">The server.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="seen">What the client has seen of this key.</param>
    public async Task WriteAsync(SiblingServer server, string key, string value, SeenValues seen)
    {
        var what = $"{server} writes \"{value}\" in \"{key}\"";
        if (!World.ShouldInclude(server.Node.Address, () => what, isNeeded: false))
            return;
        var returned = HistoryOf(key).Begin(server.Id, value, seen);
        var written = await TryAsync(server, key, what, store => Write(store, key, value, seen.Context), _ => "done");
        if (written is null)
            return;
        returned();
        Rules.Alone.Check(written.Values.Contains(value), $"{what}, but a read on that server doesn't show the value");
    }

    /// <summary>Reads a key on one server, and replaces what was found on another one.</summary>
    public async Task ReplaceAsync(SiblingServer from, SiblingServer to, string key, string value)
    {
        if (await ReadAsync(from, key) is { } seen)
            await WriteAsync(to, key, value, seen);
    }

    /// <summary>Waits until all servers have exactly the values that no write has replaced.</summary>
    public Task AgreeAsync(TimeSpan? within = null) => UntilAsync(
        EventualCluster.With(Rules.SameSiblings, within),
        "all servers to have the values that no write has replaced",
        Name(Servers),
        () => (_problem = Problem()) is null);

    public override string Describe() => _problem ?? "";

    protected override bool NeedsMajority => false;

    private string? Problem()
    {
        foreach (var (key, history) in _keys)
        {
            var found = Servers.Select(server => (Server: server, Values: server.ValuesOf(key))).ToList();
            foreach (var (server, values) in found)
            {
                Check(history, server, values);
                history.Happened(values);
            }

            var problems = found.ToDictionary(one => one.Server, one => history.ProblemOf(one.Values));
            if (!AllHave(Servers, server => problems[server] is null, $"\"{key}\""))
                return Servers.Where(server => problems[server] is not null).Select(one => $"\"{key}\": {one} {problems[one]}").First();
        }

        return null;
    }

    private SiblingHistory HistoryOf(string key)
    {
        if (!_keys.TryGetValue(key, out var history))
            _keys.Add(key, history = new SiblingHistory());
        return history;
    }

    private static void Check(SiblingHistory history, SiblingServer server, IReadOnlyList<string> values)
    {
        var invented = history.InventedIn(values);
        NothingInvented.Check(invented is null, $"{server} has \"{invented}\", which no client wrote");
    }

    private static Siblings Write(ISiblingStore store, string key, string value, string context)
    {
        store.Write(key, value, context);
        return store.Read(key);
    }

    // Returns null if the server went down before it answered.
    private async Task<Siblings?> TryAsync(
        SiblingServer server, string key, string what, Func<ISiblingStore, Siblings> call, Func<Siblings, string> describe)
    {
        var begun = World.Tester.IsLogging ? World.NoteOperation(server.Node, "invoke", what, key) : 0;
        try
        {
            var answer = await server.Node.InvokeAsync(call);
            if (answer is not { Values: not null, Context: not null })
                throw NothingInvented.Fail(World, $"{what}, and the answer is null or contains null");
            if (World.Tester.IsLogging)
                World.NoteOperation(server.Node, "return", describe(answer), key, begun);
            return answer;
        }
        catch (NodeDownException)
        {
            return null;
        }
    }
}
