using System.Text;
using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>The simulated disk on which a student's server saves the state and the snapshot that must survive a crash.</summary>
/// <remarks>
/// <para>A save takes no virtual time, is atomic, and is durable when it returns. So a student needs no await between a change and its
/// save, and a crash comes either before the save or after it. The disk holds bytes, so later changes to the saved object don't affect
/// it.</para>
/// <para>After a crash, the node's code still runs until its next await. That code must see its own saves to stay consistent, but the
/// restarted node must not. So each <see cref="Incarnation"/> (one life of the node) has its own persister, which reads from a private
/// version of the disk, and passes a save on to the node's real disk only while the incarnation is alive.</para>
/// </remarks>
internal sealed class Persister(Incarnation owner) : IPersister
{
    private Disk _disk = owner.Node.Disk;

    // Returns a copy, because the array is shared with the node's real disk, and must never change.
    public ReadOnlyMemory<byte> Snapshot => (byte[])_disk.Snapshot.Clone();

    // The nominal size on which the labs set limits, which is not the length of the encoded bytes.
    public long Size => _disk.State?.Size ?? 0;

    public T? Load<T>()
        where T : class
    {
        // Reads are counted, so that an endless loop around one is stopped early.
        owner.Kernel.LoopLimits.CountRead();
        return SavedState.Load<T>(_disk.State);
    }

    public void Save<T>(T state)
        where T : class => Save(state, snapshot: null);

    public void Save<T>(T state, ReadOnlyMemory<byte> snapshot)
        where T : class => Save(state, snapshot.ToArray());

    // A null snapshot keeps the snapshot that is already on the disk.
    private void Save<T>(T state, byte[]? snapshot)
        where T : class
    {
        var encoded = SavedState.Of(state);
        byte[] previousSnapshot = _disk.Snapshot;
        var saved = new Disk(encoded, snapshot ?? _disk.Snapshot);
        // The scenario may crash the node in BeginEffect, which loses the save, or in EndEffect, which keeps it.
        bool reachesNodeDisk = owner.BeginEffect(EffectKind.Save);
        // Even a crashed incarnation updates its private version of the disk.
        _disk = saved;
        if (!reachesNodeDisk)
        {
            owner.RecordPreventedSave();
            return;
        }

        owner.Node.Disk = saved;
        owner.Node.Saves++;
        // The saved bytes enter the run's hash, by which Labs checks that a seed repeats exactly.
        var contentHash = MessageCodec.Hash(snapshot, MessageCodec.Hash(encoded.Bytes));
        owner.Kernel.Trace.AddToHash(HashedAction.Save, owner.Node.Index, contentHash);
        if (owner.Kernel.IsTraced)
            Record(state, snapshot, hasNewSnapshot: !saved.Snapshot.AsSpan().SequenceEqual(previousSnapshot));
        owner.EndEffect(EffectKind.Save);
    }

    // Describes a save for the failure report. Only a traced run, which repeats a failed seed, needs that. hasNewSnapshot is false if the
    // save has no snapshot, or the same snapshot bytes as before.
    private void Record<T>(T state, byte[]? snapshot, bool hasNewSnapshot)
        where T : class
    {
        var text = new StringBuilder();
        // The type's serializer formats the state, as in 'State { Term = 3 }', without calling the student's ToString.
        Shape.Of<T>().Describe(state, text);
        string value = text.ToString();
        string description = snapshot is null ? value : $"{value} and a snapshot of {snapshot.Length} bytes";
        // TakeEffectOrigin gives the student's line that called Save.
        int saveEvent = owner.Record(EventKind.Save, description, owner.Kernel.LineRecorders?.Sources.TakeEffectOrigin(), save => save with
        {
            Value = value,
            // The name of a generic type ends in its arity, as in List`1.
            Type = typeof(T).Name.Split('`')[0],
            Variant = snapshot is null ? EventVariant.None : EventVariant.WithSnapshot,
        });
        var node = owner.Node;
        node.SaveSizes.Add(new SaveSize(saveEvent, node.World.Now, node.PersistedSize, node.SnapshotSize, hasNewSnapshot));
    }
}

/// <summary>The sizes in bytes of a node's state and snapshot after one save, for reports on exceeded size limits.</summary>
/// <param name="Event">The number of the save's trace event.</param>
internal sealed record SaveSize(int Event, TimeSpan At, long State, long Snapshot, bool HasNewSnapshot);

/// <summary>The contents of a node's disk, which survive crashes. A save replaces the whole record.</summary>
/// <param name="State">The saved state; null if nothing was saved.</param>
/// <param name="Snapshot">The saved snapshot; empty if there is none.</param>
internal sealed record Disk(SavedState? State, byte[] Snapshot)
{
    public static Disk Empty { get; } = new(null, []);
}
