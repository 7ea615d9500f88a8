namespace Labs.EventualLab.Tests;

/// <summary>Runs the servers of part D for a scenario, and checks that they keep the values of concurrent writes side by side, as
/// <i>siblings</i>.</summary>
/// <remarks>
/// <para>A write replaces only the values that its client has read. For example, if two clients write "book" and "lamp" without reading
/// first, the key has both values. A client that then reads both and writes "book, lamp" replaces them.</para>
/// <para>The cluster records the writes of each key in a <see cref="SiblingHistory"/>, which knows the values that must remain. So all
/// writes must go through this class: any other value counts as invented by the server.</para>
/// <para>An invented value fails the trial at once. So does a server that doesn't show its own write. Other missing or outdated values fail
/// it only in <see cref="AgreeAsync"/>, because the servers need time to exchange their writes.</para>
/// </remarks>
public sealed class SiblingCluster : Cluster<SiblingServer>
{
    // Part A's rule, but its failures link to the hints about siblings.
    private static readonly Rule NothingInvented = Rules.NothingInvented.WithHints("different-siblings");

    private readonly Dictionary<string, SiblingHistory> _histories = [];

    // What the last poll of AgreeAsync found wrong, for the message of a timeout; null if nothing.
    private string? _problem;

    /// <summary>Starts the servers.</summary>
    public SiblingCluster(Trial trial)
        : base(trial)
    {
        // Each start or restart of a node creates a new instance of the student's store.
        var nodes = World.AddGroup("server", trial.Servers, (node, _) => Subject.Create<ISiblingStore>(node));
        Servers = [.. nodes.Select(node => new SiblingServer(node))];
        // Traces and failure reports show each server's values of each key.
        World.ShowState(node => _histories.Keys.Select(key =>
            new StateValue($"\"{key}\"", string.Join(", ", Servers[node.Id].ValuesOf(key).Order(StringComparer.Ordinal)))));
    }

    /// <summary>Reads a key on a server, and checks that each of its values was written by some client.</summary>
    /// <returns>What the client has seen, to pass to its next write; <see langword="null"/> if the server is down or crashed.</returns>
    public async Task<SeenValues?> ReadAsync(SiblingServer server, string key)
    {
        var what = $"{server} is asked for \"{key}\"";
        var found = await TryCallAsync(server, key, what, store => store.Read(key), read => string.Join(", ", read?.Values ?? []));
        if (found is null)
            return null;
        var history = HistoryOf(key);
        Check(history, server, found.Values);
        // A value that a server shows proves that its write happened, even if that write never returned.
        history.RecordShownValues(found.Values);
        return history.InferSeenValues(server.Id, found.Values, found.Context);
    }

    /// <summary>Writes a key on a server, and checks that this server shows the value immediately.</summary>
    /// <remarks>The write replaces the values in <paramref name="seen"/>, which is the client's last read of this key, or
    /// <see cref="SeenValues.None"/>. If the server crashes, the write may or may not have happened.</remarks>
    public async Task WriteAsync(SiblingServer server, string key, string value, SeenValues seen)
    {
        var what = $"{server} writes \"{value}\" in \"{key}\"";
        // Shrinking reruns a failed trial without some writes, to simplify it. The checks stay valid without this write.
        if (!World.ShouldInclude(server.Node.Address, () => what, isNeeded: false))
            return;
        // Until recordReturn is called, the history allows for both outcomes of the write.
        var recordReturn = HistoryOf(key).Begin(server.Id, value, seen);
        var readBack = await TryCallAsync(server, key, what, store => Write(store, key, value, seen.Context), _ => "done");
        if (readBack is null)
            return;
        recordReturn();
        Rules.Alone.Check(readBack.Values.Contains(value), $"{what}, but a read on that server doesn't show the value");
    }

    /// <summary>Reads a key on <paramref name="from"/>, and replaces the values that were read by a write on
    /// <paramref name="to"/>.</summary>
    public async Task ReplaceAsync(SiblingServer from, SiblingServer to, string key, string value)
    {
        if (await ReadAsync(from, key) is { } seen)
            await WriteAsync(to, key, value, seen);
    }

    /// <summary>Waits until all servers have exactly the values that no write has replaced.</summary>
    /// <param name="within">The time limit; by default, that of the lab's rule.</param>
    public Task AgreeAsync(TimeSpan? within = null) => UntilAsync(
        EventualCluster.With(Rules.SameSiblings, within),
        "all servers to have the values that no write has replaced",
        Name(Servers),
        () => (_problem = FindProblem()) is null);

    // The base class adds this text to the message of a wait that times out.
    public override string Describe() => _problem ?? "";

    // Each server answers from its own data, so progress doesn't depend on a connected majority.
    protected override bool NeedsMajority => false;

    // Describes the first server that lacks a value or has one too many; null if all are right. An invented value fails the trial at once.
    private string? FindProblem()
    {
        foreach (var (key, history) in _histories)
        {
            // A value on any server proves that its write happened. Record this for all servers before judging any of them.
            var found = Servers.Select(server => (Server: server, Values: server.ValuesOf(key))).ToList();
            foreach (var (server, values) in found)
            {
                Check(history, server, values);
                history.RecordShownValues(values);
            }

            var problems = found.ToDictionary(one => one.Server, one => history.FindMismatch(one.Values));
            // AllHave works like All, but also notes for the failure report which servers lag behind on this key.
            if (!AllHave(Servers, server => problems[server] is null, $"\"{key}\""))
                return Servers.Where(server => problems[server] is not null).Select(one => $"\"{key}\": {one} {problems[one]}").First();
        }

        return null;
    }

    private SiblingHistory HistoryOf(string key)
    {
        if (!_histories.TryGetValue(key, out var history))
            _histories.Add(key, history = new SiblingHistory());
        return history;
    }

    // Fails the trial if the server shows a value that no client wrote.
    private static void Check(SiblingHistory history, SiblingServer server, IReadOnlyList<string> values)
    {
        var invented = history.FindInventedValue(values);
        NothingInvented.Check(invented is null, $"{server} has \"{invented}\", which no client wrote");
    }

    // Reads the key back within the same call, so that no change from another server can come in between.
    private static Siblings Write(ISiblingStore store, string key, string value, string context)
    {
        store.Write(key, value, context);
        return store.Read(key);
    }

    // Calls the student's store, and adds the call and its return to the trace. Returns null if the server is down or crashes first.
    private async Task<Siblings?> TryCallAsync(
        SiblingServer server, string key, string what, Func<ISiblingStore, Siblings> call, Func<Siblings, string> describe)
    {
        // Only a traced run (IsLogging) records operations. The number of the call's event links the return to the call.
        var invokeEvent = World.Tester.IsLogging ? World.NoteOperation(server.Node, "invoke", what, key) : 0;
        try
        {
            var answer = await server.Node.InvokeAsync(call);
            if (answer is not { Values: not null, Context: not null })
                throw NothingInvented.Fail(World, $"{what}, and the answer is null or contains null");
            if (World.Tester.IsLogging)
                World.NoteOperation(server.Node, "return", describe(answer), key, invokeEvent);
            return answer;
        }
        catch (NodeDownException)
        {
            return null;
        }
    }
}
