using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>The server of the configuration store, which never fails. Code on its own node can use it directly.</summary>
internal sealed class StoreProgram : IClerk
{
    private readonly Dictionary<string, (string Value, long Version)> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<long, StoreReply> _puts = [];
    private readonly SimulatedNode? _simulated;

    // The event in which each key has got its value, for reports.
    private readonly Dictionary<string, int> _writes = new(StringComparer.Ordinal);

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
        long present = _entries.GetValueOrDefault(key).Version;
        if (present != version)
            return Task.FromResult(present == 0 ? PutResult.NoKey : PutResult.VersionMismatch);
        _entries[key] = (value, version + 1);
        return Task.FromResult(PutResult.Ok);
    }

    private StoreReply Answer(StoreRequest request)
    {
        var (value, version) = _entries.GetValueOrDefault(request.Key, ("", 0));
        // A put that succeeds has already seen the value that it replaces.
        if (request.Value is null || request.Version != version)
            _simulated?.NoteRead(_writes.GetValueOrDefault(request.Key));
        if (request.Value is null)
            return new StoreReply(value, version, IsDone: false);
        if (_puts.TryGetValue(request.Sending, out var known))
            return known;

        var isDone = version == request.Version;
        if (isDone)
        {
            _entries[request.Key] = (request.Value, version + 1);
            _writes[request.Key] = _simulated?.CurrentEvent ?? 0;
        }

        return _puts[request.Sending] = new StoreReply(value, version, isDone);
    }
}
