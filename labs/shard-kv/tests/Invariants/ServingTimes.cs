namespace Labs.ShardKvLab.Tests;

/// <summary>Remembers since when each server has served each shard, so that the report about two owners can show how both got it.</summary>
internal sealed class ServingTimes
{
    // Each server's SnapshotEvent at its last update.
    private readonly Dictionary<Server, int> _snapshotEvents = [];

    // The last period in which each server served each shard.
    private readonly Dictionary<(Server Server, int Shard), Period> _periods = [];

    /// <summary>Notes the shards that a server serves after its code has run.</summary>
    public void Update(Server server, IReadOnlyList<int> served)
    {
        bool hasNewSnapshot = _snapshotEvents.GetValueOrDefault(server) != server.SnapshotEvent;
        _snapshotEvents[server] = server.SnapshotEvent;
        foreach (var ((_, shard), period) in _periods.Where(entry => entry.Key.Server == server))
            period.IsOver |= !served.Contains(shard);
        foreach (int shard in served)
        {
            if (_periods.GetValueOrDefault((server, shard)) is not { IsOver: false } period)
                _periods[(server, shard)] = period = new Period(server.Node.World.Now, server.AppliedIndex);
            if (hasNewSnapshot)
                period.SnapshotEvent = server.SnapshotEvent;
        }
    }

    /// <summary>Makes the failure report show when a server began to serve a shard, and its last snapshot that left the shard
    /// served.</summary>
    public void Show(Server server, int shard)
    {
        if (!_periods.TryGetValue((server, shard), out var period))
            return;
        server.Node.Remark(period.Start, $"begins to serve shard {shard}, having applied its log up to index {period.Index}");
        server.Node.Cite(period.SnapshotEvent);
    }

    private sealed record Period(TimeSpan Start, int Index)
    {
        public bool IsOver { get; set; }

        // The trace event of the last snapshot that began this period or came during it; 0 if there is none.
        public int SnapshotEvent { get; set; }
    }
}
