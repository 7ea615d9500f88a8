namespace Labs.RaftLab.Tests;

/// <summary>The snapshot settings that a scenario chooses for the <i>services</i>, the state machines that the tests run on top of each
/// Raft server.</summary>
/// <remarks>All services of a cluster share one instance, so a change takes effect at once and survives restarts.</remarks>
internal sealed class SnapshotPlan
{
    /// <summary>A service creates a snapshot at each log index that is a multiple of this number; 0 for no snapshots.</summary>
    public int Every { get; set; }

    /// <summary>The size of a snapshot in bytes.</summary>
    public int Bytes { get; set; } = 64;

    /// <summary>The time that a service takes to create a snapshot, while it keeps applying commands. With <see langword="null"/>,
    /// snapshots alternate between taking no time and taking 20 ms.</summary>
    public TimeSpan? Time { get; set; }

    /// <summary>Whether a service passes a finished snapshot to its server even if the server already has a newer one. Otherwise the
    /// service drops the outdated snapshot.</summary>
    public bool PassesOutdated { get; set; }

    /// <summary>Whether a restarted server must pass its saved snapshot to the service, and only after its constructor has
    /// returned.</summary>
    /// <remarks>If not, the service is lenient: it also accepts the snapshot during the constructor, and reads it from the disk if the
    /// server never passes it.</remarks>
    public bool DemandsRestore { get; set; }

    /// <summary>Returns the time that creating the snapshot at an index takes. <see cref="Every"/> must not be 0.</summary>
    public TimeSpan CreationTimeAt(int index) => Time ?? (index / Every % 2 == 1 ? TimeSpan.Zero : 20.Milliseconds());
}
