using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Estimates how expensive a trial has been to simulate, so that <see cref="WorkCap"/> can limit the size of a stress
/// test.</summary>
/// <remarks>Processor time would make the size depend on the machine. So work is counted in events, and bytes are converted to events. Sent
/// bytes always count. Bytes saved to disk count only once the trial has become a stress test: call <see cref="IgnoreEarlierSaves"/> at
/// that moment, and from then on <see cref="CountSaves"/> after each event of a node.</remarks>
internal sealed class WorkMeter(World world)
{
    // Encoding this many bytes costs about as much as simulating one event.
    private const int BytesPerEvent = 200;

    // Each node's number of saves and size of snapshot when CountSaves last looked.
    private readonly Dictionary<SimulatedNode, long> _countedSaves = [];
    private readonly Dictionary<SimulatedNode, long> _snapshotSizes = [];
    private long _savedBytes;

    public long Work => UnitsOf(world.Kernel.Events, world.Network.Recorder.BytesSent + _savedBytes);

    public static long UnitsOf(long events, long bytes) => events + (bytes / BytesPerEvent);

    /// <summary>Keeps the saves so far from being charged by the next <see cref="CountSaves"/>.</summary>
    public void IgnoreEarlierSaves()
    {
        foreach (var node in world.Nodes)
            _countedSaves[node] = node.Saves;
    }

    /// <summary>Adds the bytes that a node has saved since the last call, assuming that each save had the size of its current
    /// state.</summary>
    public void CountSaves(SimulatedNode node)
    {
        _savedBytes += (node.Saves - _countedSaves.GetValueOrDefault(node)) * node.PersistedSize;
        _countedSaves[node] = node.Saves;
        // Snapshots count too, because one that grows with each repeated operation can cost more than all messages. A change in size is
        // taken as the sign of a new snapshot.
        if (node.SnapshotSize != _snapshotSizes.GetValueOrDefault(node))
        {
            _snapshotSizes[node] = node.SnapshotSize;
            _savedBytes += node.SnapshotSize;
        }
    }
}
