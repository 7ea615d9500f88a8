namespace Labs.RaftLab.Tests;

/// <summary>Says whether and when the services of a cluster create snapshots.</summary>
internal sealed class SnapshotPlan
{
    /// <summary>The number of commands between two snapshots; 0 for no snapshots.</summary>
    public int Every { get; set; }

    /// <summary>The size of a snapshot.</summary>
    public int Bytes { get; set; } = 64;

    /// <summary>The time that a service takes to create a snapshot, while commands continue; <see langword="null"/> for no time and 20 ms
    /// in turn.</summary>
    public TimeSpan? Time { get; set; }

    /// <summary>Whether a service also hands over a snapshot that a newer one has overtaken. Otherwise it drops it.</summary>
    public bool HandsOverOld { get; set; }

    /// <summary>Whether a restarted service must get the saved snapshot from its server, after the constructor. Otherwise it accepts the
    /// snapshot earlier, too, and reads it from the disk if it gets none.</summary>
    public bool DemandsRestore { get; set; }

    /// <summary>Returns the time that the snapshot at an index takes.</summary>
    public TimeSpan TimeAt(int index) => Time ?? (index / Every % 2 == 1 ? TimeSpan.Zero : 20.Milliseconds());
}
