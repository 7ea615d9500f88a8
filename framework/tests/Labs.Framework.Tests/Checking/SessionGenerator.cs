namespace Labs.Checking.Tests;

/// <summary>Generates histories of a replicated store that keeps all session guarantees: a replica serves a session only if it has
/// everything that the session has seen.</summary>
/// <remarks>It stores whole sets of puts, and the checker only counts, so they can't share a mistake.</remarks>
internal sealed class SessionGenerator(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<(Operation Put, HashSet<int> Past)> _puts = [];
    private readonly List<(Operation Get, HashSet<int> Seen)> _gets = [];

    public int Sessions { get; init; } = 4;

    public int Count { get; init; } = 40;

    public int Keys { get; init; } = 3;

    public List<Operation> Make()
    {
        HashSet<int>[] replicas = [[], [], []];
        HashSet<int>[] sessions = [.. Enumerable.Range(0, Sessions).Select(_ => new HashSet<int>())];
        var free = new long[Sessions];
        var history = new List<Operation>();
        for (long instant = 10; history.Count < Count; instant += 2)
        {
            int client = _random.Next(Sessions);
            if (free[client] >= instant) continue;
            int replica = _random.Next(replicas.Length);
            if (!replicas[replica].IsSupersetOf(sessions[client]) || _random.Next(4) == 0)
                replicas[replica].UnionWith(replicas[_random.Next(replicas.Length)]);
            if (!replicas[replica].IsSupersetOf(sessions[client])) continue;
            long call = free[client] + 1 + _random.NextInt64(instant - free[client]);
            free[client] = instant + _random.Next(3 * Sessions);
            var request = new Operation(client, OperationKind.Get, $"{(char)('a' + _random.Next(Keys))}", call, free[client]);
            history.Add(_random.Next(2) == 0
                ? Get(request, replicas[replica], sessions[client])
                : Put(request with { Kind = OperationKind.Put }, replica, replicas[replica], sessions[client]));
        }

        return history;
    }

    /// <summary>Changes a get so that it shows less than its session has seen.</summary>
    /// <returns>Whether there was a suitable get.</returns>
    public bool PlantFault(List<Operation> history)
    {
        var candidates = _gets.Where(get => Newest(get.Seen, get.Get.Key) is not null).ToList();
        if (candidates.Count == 0) return false;
        var (get, seen) = candidates[_random.Next(candidates.Count)];
        long least = Newest(seen, get.Key)!.Version;
        var older = _puts.Select(put => put.Put).Where(put => put.Key == get.Key && put.Version < least && put.Call < get.Call).ToList();
        var shown = older.Count > 0 && _random.Next(3) > 0 ? older[_random.Next(older.Count)] : null;
        int index = history.FindIndex(operation => ReferenceEquals(operation, get));
        history[index] = get with { Value = shown?.Value, Version = shown?.Version ?? 0 };
        return true;
    }

    private Operation Get(Operation request, HashSet<int> replica, HashSet<int> session)
    {
        var shown = Newest(replica, request.Key);
        var get = request with { Value = shown?.Value, Version = shown?.Version ?? 0 };
        _gets.Add((get, [.. session]));
        if (shown is null) return get;
        int number = _puts.FindIndex(put => ReferenceEquals(put.Put, shown));
        session.UnionWith(_puts[number].Past);
        session.Add(number);
        return get;
    }

    private Operation Put(Operation request, int id, HashSet<int> replica, HashSet<int> session)
    {
        bool isLost = _random.Next(10) == 0;
        long stamp = (((Newest(replica, request.Key)?.Version ?? 0) / 10) + _random.Next(1, 3)) * 10;
        // Only certain puts may delete a key, because two lost deletions would be equal.
        string? value = !isLost && _random.Next(8) == 0 ? null : $"{_puts.Count}";
        var put = request with { Value = value, Version = stamp + id };
        _puts.Add((put, [.. session]));
        if (!isLost || _random.Next(2) == 0) replica.Add(_puts.Count - 1);
        if (isLost) return put with { Return = null, Version = 0 };
        session.Add(_puts.Count - 1);
        return put;
    }

    private Operation? Newest(HashSet<int> puts, string key) =>
        puts.Select(number => _puts[number].Put).Where(put => put.Key == key).MaxBy(put => put.Version);
}
