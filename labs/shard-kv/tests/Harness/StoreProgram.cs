using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>The server of the configuration store: an in-memory key/value map with versioned puts, in which controllers keep the assignment
/// of shards to groups.</summary>
/// <remarks>The store never crashes, so it saves nothing. Other nodes reach it through a <see cref="StoreClerk"/>. In a run with real
/// processes, the controller shares the store's node, and calls the <see cref="IClerk"/> methods directly. Both paths must follow the same
/// rules: a missing key has version 0, and a put succeeds only if it names the current version.</remarks>
internal sealed class StoreProgram : IClerk
{
    private readonly Dictionary<string, (string Value, long Version)> _entries = new(StringComparer.Ordinal);

    // The reply to each put by its ID (Sending), so that a duplicate made by the network gets the same reply as the original.
    private readonly Dictionary<long, StoreReply> _putReplies = [];

    // Null in a run with real processes.
    private readonly SimulatedNode? _simulated;

    // The number of the trace event in which each key got its value; 0 if unknown. NoteRead takes it, so that a failure's report can link a
    // read to the write that it saw. Neither affects the replies.
    private readonly Dictionary<string, int> _writeEvents = new(StringComparer.Ordinal);

    public StoreProgram(INode node, SimulatedNode? simulated = null)
    {
        _simulated = simulated;
        node.Handle((StoreRequest request) => Answer(request));
    }

    public Task<GetReply> GetAsync(string key)
    {
        var (value, version) = _entries.GetValueOrDefault(key, ("", 0));
        return Task.FromResult(new GetReply(version > 0 ? GetStatus.Ok : GetStatus.NoKey, value, version));
    }

    public Task<PutResult> PutAsync(string key, string value, long version)
    {
        long currentVersion = _entries.GetValueOrDefault(key).Version;
        if (currentVersion != version)
            return Task.FromResult(currentVersion == 0 ? PutResult.NoKey : PutResult.VersionMismatch);
        _entries[key] = (value, version + 1);
        return Task.FromResult(PutResult.Ok);
    }

    private StoreReply Answer(StoreRequest request)
    {
        var (value, version) = _entries.GetValueOrDefault(request.Key, ("", 0));
        // Gets and refused puts count as reads for the report. A successful put doesn't, because its sender already knew the old value.
        if (request.Value is null || request.Version != version)
            _simulated?.NoteRead(_writeEvents.GetValueOrDefault(request.Key));
        if (request.Value is null)
            return new StoreReply(value, version, IsDone: false);
        if (_putReplies.TryGetValue(request.Sending, out var earlierReply))
            return earlierReply;

        var isDone = version == request.Version;
        if (isDone)
        {
            _entries[request.Key] = (request.Value, version + 1);
            _writeEvents[request.Key] = _simulated?.CurrentEvent ?? 0;
        }

        return _putReplies[request.Sending] = new StoreReply(value, version, isDone);
    }
}
