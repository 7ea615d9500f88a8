using System.Text;
using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>The disk of a node, as one <see cref="Incarnation"/> of that node uses it.</summary>
/// <remarks>
/// <para>A save takes no virtual time, is atomic, and is durable when it returns. So a student needs no await between a change and its
/// save, and a crash falls either before the save or after it. The disk holds bytes, so later changes of the saved object don't reach
/// it.</para>
/// <para>After a crash, the node's code still runs on until its next await. That code must see its own saves, so that it stays consistent,
/// but the next life must not. So this class reads from its own version of the disk, and passes a save on to the node only if the node is
/// still alive.</para>
/// </remarks>
internal sealed class Persister(Incarnation owner) : IPersister
{
    private Disk _disk = owner.Node.Disk;

    public ReadOnlyMemory<byte> Snapshot => (byte[])_disk.Snapshot.Clone();

    public long Size => _disk.State?.Size ?? 0;

    public T? Load<T>()
        where T : class
    {
        // Reads are counted, so that an endless loop around one is stopped early.
        owner.Kernel.LoopLimits.CountRead();
        return SavedState.Load<T>(_disk.State);
    }

    public void Save<T>(T state)
        where T : class => Save(state, null);

    public void Save<T>(T state, ReadOnlyMemory<byte> snapshot)
        where T : class => Save(state, snapshot.ToArray());

    private void Save<T>(T state, byte[]? snapshot)
        where T : class
    {
        var encoded = SavedState.Of(state);
        byte[] earlier = _disk.Snapshot;
        var saved = new Disk(encoded, snapshot ?? _disk.Snapshot);
        bool happens = owner.BeginEffect(EffectKind.Save);
        // If the incarnation has just crashed, this changes only its own version of the disk.
        _disk = saved;
        if (!happens)
            return;
        owner.Node.Disk = saved;
        owner.Node.Saves++;
        var content = MessageCodec.Hash(snapshot, MessageCodec.Hash(encoded.Bytes));
        owner.Kernel.Trace.AddToHash(HashedAction.Save, owner.Node.Index, content);
        if (owner.Kernel.IsTraced)
            Record(state, snapshot, hasNewSnapshot: !saved.Snapshot.AsSpan().SequenceEqual(earlier));
        owner.EndEffect(EffectKind.Save);
    }

    private void Record<T>(T state, byte[]? snapshot, bool hasNewSnapshot)
        where T : class
    {
        var text = new StringBuilder();
        Shape.Of<T>().Describe(state, text);
        string value = text.ToString();
        string whole = snapshot is null ? value : $"{value} and a snapshot of {snapshot.Length} bytes";
        int number = owner.Record(EventKind.Save, whole, owner.Kernel.Lines?.Sources.TakeActing(), save => save with
        {
            Value = value,
            Type = typeof(T).Name.Split('`')[0],
            Variant = snapshot is null ? EventVariant.None : EventVariant.WithSnapshot,
        });
        var node = owner.Node;
        node.SaveSizes.Add(new SaveSize(number, node.World.Now, node.PersistedSize, node.SnapshotSize, hasNewSnapshot));
    }
}

/// <summary>The sizes in bytes of the state and the snapshot on a node's disk, after one save.</summary>
internal sealed record SaveSize(int Event, TimeSpan At, long State, long Snapshot, bool HasNewSnapshot);

/// <summary>The saved data of a node, which survives crashes.</summary>
/// <param name="State">The saved state; null if nothing was saved.</param>
internal sealed record Disk(SavedState? State, byte[] Snapshot)
{
    public static Disk Empty { get; } = new(null, []);
}
