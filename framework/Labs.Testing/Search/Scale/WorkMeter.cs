using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Counts the work of a trial: its events, the bytes that it sends, and, once it is large, the bytes that it saves.</summary>
/// <remarks>Unlike processor time, these are the same on every machine.</remarks>
internal sealed class WorkMeter(World world)
{
    // Encoding this many bytes costs about as much as an event.
    private const int BytesPerEvent = 200;

    private readonly Dictionary<SimulatedNode, long> _countedSaves = [];
    private readonly Dictionary<SimulatedNode, long> _snapshotSizes = [];
    private long _savedBytes;

    public long Work => UnitsOf(world.Kernel.Events, world.Network.Recorder.BytesSent + _savedBytes);

    public static long UnitsOf(long events, long bytes) => events + (bytes / BytesPerEvent);

    public void IgnoreEarlierSaves()
    {
        foreach (var node in world.Nodes)
            _countedSaves[node] = node.Saves;
    }

    /// <summary>Adds what a node has saved since the last call.</summary>
    public void CountSaves(SimulatedNode node)
    {
        _savedBytes += (node.Saves - _countedSaves.GetValueOrDefault(node)) * node.PersistedSize;
        _countedSaves[node] = node.Saves;
        // A snapshot that grows with each repetition can cost more than all messages.
        if (node.SnapshotSize != _snapshotSizes.GetValueOrDefault(node))
        {
            _snapshotSizes[node] = node.SnapshotSize;
            _savedBytes += node.SnapshotSize;
        }
    }
}
